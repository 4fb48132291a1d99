package io.metastore.app.config;

import java.time.Duration;

/**
 * Limits of clients' connections.
 *
 * @param handshakeMax time in which a new client must have begun TLS and its protocol
 * @param callsMax maximum number of concurrent calls
 * @param connectionsMax maximum number of connections of all clients, unless the process can open
 *     fewer
 * @param addressConnectionsMax maximum number of connections from one IP address
 */
public record ConnectionLimits(
    Pings pings,
    Duration handshakeMax,
    int callsMax,
    int connectionsMax,
    int addressConnectionsMax,
    Spreading spreading) {
  /**
   * Pings of HTTP/2.
   *
   * @param clientMin shortest interval between a client's pings; a client that pings more often is
   *     disconnected
   * @param interval idle time after which the server pings the client; zero for never
   * @param timeout time for the response to a ping
   */
  public record Pings(Duration clientMin, Duration interval, Duration timeout) {}

  /**
   * Reasons for which a member asks clients to reconnect.
   *
   * @param ageMax a client is asked before its connection is this old; zero for never
   * @param rebalances true to ask clients while the member has far more than its share of them
   */
  public record Spreading(Duration ageMax, boolean rebalances) {}

  /** Longer than a handshake takes on a busy machine, and than the limit of TLS alone. */
  static final Duration HANDSHAKE_MAX = Duration.ofSeconds(30);

  /** Returns etcd's defaults. */
  public static ConnectionLimits defaults() {
    return new ConnectionLimits(
        new Pings(Duration.ofSeconds(5), Duration.ofHours(2), Duration.ofSeconds(20)),
        HANDSHAKE_MAX,
        Integer.MAX_VALUE,
        Integer.MAX_VALUE,
        Integer.MAX_VALUE,
        new Spreading(Duration.ZERO, false));
  }
}
