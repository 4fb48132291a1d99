package io.metastore.api.net;

import java.net.InetAddress;
import java.net.URI;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Host and port of a URL. Use it in place of {@link URI#getHost} and {@link URI#getPort}, which
 * know neither if the name has an underscore or its last label begins with a digit. Docker makes
 * such names: {@code app_store_1}, {@code store.1.8f3kq}.
 *
 * @param host name or IP address, without brackets
 */
public record HostPort(String host, int port) {
  private static final int PORT_MAX = 65_535;

  // A name has a letter or an underscore, so that a mistyped IP address does not pass for one.
  private static final Pattern NAME_AND_PORT =
      Pattern.compile("((?=[0-9.-]*[A-Za-z_])[\\w-]+(?:\\.[\\w-]+)*\\.?):(\\d{1,5})");

  private static final Pattern IP_ADDRESS = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}|.*:.*");

  /** Returns the host and port of a URL; empty if it lacks one of them. */
  public static Optional<HostPort> in(URI url) {
    if (url.getHost() != null) {
      // RFC 6874 writes the zone of an IPv6 address after an encoded percent sign.
      String host = url.getHost().replaceAll("[\\[\\]]", "").replaceFirst("%25(?=.)", "%");
      return valid(host, url.getPort());
    }
    Matcher parts = NAME_AND_PORT.matcher(String.valueOf(url.getRawAuthority()));
    return parts.matches()
        ? valid(parts.group(1), Integer.parseInt(parts.group(2)))
        : Optional.empty();
  }

  private static Optional<HostPort> valid(String host, int port) {
    return port < 0 || port > PORT_MAX ? Optional.empty() : Optional.of(new HostPort(host, port));
  }

  /**
   * Returns the host and port of a URL that has both.
   *
   * @throws IllegalArgumentException if it lacks one
   */
  public static HostPort of(URI url) {
    return in(url).orElseThrow(() -> new IllegalArgumentException(url + " lacks a host or a port"));
  }

  /** Returns the addresses of the host. Only a name is looked up. */
  public List<InetAddress> addresses(Resolver resolver) {
    return (isIpAddress() ? Resolver.SYSTEM : resolver).addresses(host);
  }

  /** Returns true if the host is no name. */
  public boolean isIpAddress() {
    return IP_ADDRESS.matcher(host).matches();
  }

  /** Returns true if the host stands for all addresses of a machine, as {@code 0.0.0.0} does. */
  public boolean isWildcard() {
    return literal().filter(InetAddress::isAnyLocalAddress).isPresent();
  }

  /** Returns true if the host is {@code localhost} or a loopback address. Looks up nothing. */
  public boolean isLoopback() {
    return name().equals("localhost")
        || literal().filter(InetAddress::isLoopbackAddress).isPresent();
  }

  /**
   * Returns true if both are the same but for their spelling: the case and the last dot of a name,
   * or the notation of an IP address. Looks up nothing.
   */
  public boolean isSpellingOf(HostPort other) {
    return port == other.port
        && (name().equals(other.name())
            || (literal().isPresent() && literal().equals(other.literal())));
  }

  /** Returns true if both are the same but for their spelling, or have an address in common. */
  public boolean isSameAs(HostPort other, Resolver resolver) {
    return isSpellingOf(other)
        || (port == other.port
            && !Collections.disjoint(addresses(resolver), other.addresses(resolver)));
  }

  private String name() {
    return host.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
  }

  private Optional<InetAddress> literal() {
    return addresses(name -> List.of()).stream().findFirst();
  }

  /** Returns the URL with a scheme. */
  public URI url(String scheme) {
    return URI.create(scheme + "://" + this);
  }

  /** Returns host and port as in a URL. */
  @Override
  public String toString() {
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }
}
