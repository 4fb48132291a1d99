package io.metastore.s3;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The variables {@code HTTPS_PROXY}, {@code HTTP_PROXY} and {@code NO_PROXY}, as curl and Go
 * programs read them. The SDK reads only the last two, and knows no domains. Immutable.
 */
record ProxyVariables(Map<String, String> environment) {
  private static final Pattern HOST_AND_PORT = Pattern.compile("(\\[.*]|[^:]*):(\\d+)");
  private static final Pattern NETWORK = Pattern.compile("(.*)/(\\d{1,3})");
  private static final Pattern IPV4 =
      Pattern.compile("((25[0-5]|(2[0-4]|1\\d|[1-9]?)\\d)(\\.(?!$)|$)){4}");

  /**
   * Returns the proxy for a request, with a host and a port; empty for a direct connection.
   *
   * @throws IllegalArgumentException if the variable is malformed. The message lacks its value,
   *     which may contain a password
   */
  Optional<URI> proxyFor(URI request) {
    String variable = request.getScheme().toUpperCase(Locale.ROOT) + "_PROXY";
    String value = value(variable);
    if (value.isEmpty() || isExempt(request)) {
      return Optional.empty();
    }
    URI proxy;
    try {
      proxy = new URI(value.contains("://") ? value : "http://" + value);
    } catch (URISyntaxException e) {
      proxy = URI.create("");
    }
    if (!"http".equalsIgnoreCase(proxy.getScheme())
        || proxy.getHost() == null
        || proxy.getPort() > 0xFFFF) {
      throw new IllegalArgumentException(
          variable + " must have the form http://host:port or http://user:password@host:port");
    }
    return Optional.of(proxy);
  }

  /** Returns the port of an address, or the default of its scheme. */
  static int port(URI address) {
    if (address.getPort() >= 0) {
      return address.getPort();
    }
    return address.getScheme().equalsIgnoreCase("https") ? 443 : 80;
  }

  private String value(String variable) {
    String lower = environment.getOrDefault(variable.toLowerCase(Locale.ROOT), "").strip();
    return lower.isEmpty() ? environment.getOrDefault(variable, "").strip() : lower;
  }

  private boolean isExempt(URI request) {
    String host = String.valueOf(request.getHost()).toLowerCase(Locale.ROOT);
    return host.equals("localhost")
        || address(host).filter(InetAddress::isLoopbackAddress).isPresent()
        || Stream.of(value("NO_PROXY").toLowerCase(Locale.ROOT).split("[,|\\s]+", -1))
            .anyMatch(entry -> matches(entry, host, port(request)));
  }

  private static boolean matches(String entry, String host, int port) {
    Matcher withPort = HOST_AND_PORT.matcher(entry);
    if (withPort.matches()) {
      return withPort.group(2).equals(Integer.toString(port))
          && matches(withPort.group(1), host, port);
    }
    Matcher network = NETWORK.matcher(entry);
    if (network.matches()) {
      return isInNetwork(host, network.group(1), Integer.parseInt(network.group(2)));
    }
    if (address(entry).isPresent()) {
      return address(entry).equals(address(host));
    }
    // A star stands for any text, as in Java's http.nonProxyHosts.
    String domain = Pattern.quote(entry.replaceFirst("^\\.", "")).replace("*", "\\E.*\\Q");
    return !entry.isEmpty() && host.matches("(.*\\.)?" + domain + "\\.?");
  }

  private static boolean isInNetwork(String host, String network, int prefixBits) {
    byte[] own = address(host).map(InetAddress::getAddress).orElse(new byte[0]);
    byte[] first = address(network).map(InetAddress::getAddress).orElse(new byte[0]);
    return own.length > 0
        && own.length == first.length
        && new BigInteger(1, own).xor(new BigInteger(1, first)).bitLength()
            <= own.length * Byte.SIZE - prefixBits;
  }

  /** Reads an IP address. A host name gives none, and is not looked up. */
  private static Optional<InetAddress> address(String text) {
    try {
      if (text.contains(":")) {
        return Optional.of(InetAddress.getByName(text.startsWith("[") ? text : "[" + text + "]"));
      }
      return IPV4.matcher(text).matches()
          ? Optional.of(InetAddress.getByName(text))
          : Optional.empty();
    } catch (UnknownHostException e) {
      return Optional.empty();
    }
  }

  /** The environment has secrets. */
  @Override
  public String toString() {
    return "proxy variables";
  }
}
