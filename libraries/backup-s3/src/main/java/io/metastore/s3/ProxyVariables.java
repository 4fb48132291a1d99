package io.metastore.s3;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The variables {@code HTTPS_PROXY}, {@code HTTP_PROXY} and {@code NO_PROXY}, as curl and Go
 * programs read them. The SDK reads only the last two, and knows no domains. Immutable.
 */
record ProxyVariables(Map<String, String> environment) {
  private static final Pattern HOST_AND_PORT = Pattern.compile("(\\[.*]|[^:]*):(\\d+)");
  private static final Pattern NETWORK = Pattern.compile("(.*)/(\\d{1,3})");

  /** Unlike {@link URI}, it takes a host with an underscore, and a password as it was typed. */
  private static final Pattern PROXY =
      Pattern.compile(
          "(?i)(?:http://|(?!.*://))(?:(?<login>\\S*)@)?"
              + "(?<host>[\\w.-]+|\\[[\\p{XDigit}:.]+])(?::(?<port>\\d{1,5})?)?(?:/[^@\\s]*)?");

  /**
   * Address of a proxy.
   *
   * @param login user and password, with a colon between them
   */
  record WebProxy(String host, int port, @Nullable String login) {
    /** The login is a secret. */
    @Override
    public String toString() {
      return host + ":" + port;
    }
  }

  /**
   * Returns the proxy for a request; empty for a direct connection.
   *
   * @throws IllegalArgumentException if the variable is malformed. The message lacks its value,
   *     which may contain a password
   */
  Optional<WebProxy> proxyFor(URI request) {
    String variable = request.getScheme().toUpperCase(Locale.ROOT) + "_PROXY";
    String value = value(variable);
    if (value.isEmpty() || isExempt(request)) {
      return Optional.empty();
    }
    Matcher parts = PROXY.matcher(value);
    int port =
        !parts.matches() ? -1 : Integer.parseInt(Objects.toString(parts.group("port"), "80"));
    if (port < 0 || port > 0xFFFF) {
      throw new IllegalArgumentException(
          variable + " must have the form http://host:port or http://user:password@host:port");
    }
    String login = parts.group("login");
    return Optional.of(
        new WebProxy(parts.group("host"), port, login == null ? null : decoded(login)));
  }

  /** A plus sign, and a percent sign that begins no escape, stand for themselves. */
  private static String decoded(String login) {
    String escaped = login.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B");
    return URLDecoder.decode(escaped, StandardCharsets.UTF_8);
  }

  /** Returns the port of an address, or the default of its scheme. */
  private static int port(URI address) {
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
      return Optional.of(InetAddress.ofLiteral(text));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /** The environment has secrets. */
  @Override
  public String toString() {
    return "proxy variables";
  }
}
