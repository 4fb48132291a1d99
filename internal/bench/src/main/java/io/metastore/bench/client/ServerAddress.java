package io.metastore.bench.client;

/**
 * Address of a server for clients, as on the command line.
 *
 * @param secure true for a connection by TLS
 */
public record ServerAddress(String host, int port, boolean secure) {
  private static final String SECURE = "https://";

  /**
   * Parses {@code host:port}, with or without {@code http://} or {@code https://} before it, as
   * etcd's tools do.
   *
   * @param secureByDefault true if a text without a scheme means TLS
   * @throws IllegalArgumentException if the text has another form; the message is for the user
   */
  public static ServerAddress of(String text, boolean secureByDefault) {
    boolean secure = text.contains("://") ? text.startsWith(SECURE) : secureByDefault;
    String address = text.replaceFirst("^https?://", "").replaceFirst("/$", "");
    int colon = address.lastIndexOf(':');
    String digits = address.substring(colon + 1);
    if (colon < 1 || !digits.matches("\\d{1,5}") || address.contains("/")) {
      throw new IllegalArgumentException("'" + text + "' is not host:port");
    }
    int port = Integer.parseInt(digits);
    if (port < 1 || port > 65_535) {
      throw new IllegalArgumentException("'" + text + "' has no port between 1 and 65535");
    }
    String host = address.substring(0, colon);
    boolean bracketed = host.startsWith("[") && host.endsWith("]");
    return new ServerAddress(bracketed ? host.substring(1, host.length() - 1) : host, port, secure);
  }

  /** Returns host and port, without a scheme. */
  @Override
  public String toString() {
    return host.indexOf(':') < 0 ? host + ":" + port : "[" + host + "]:" + port;
  }
}
