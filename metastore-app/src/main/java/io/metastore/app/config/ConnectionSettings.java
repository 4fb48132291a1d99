package io.metastore.app.config;

import static io.metastore.app.config.value.Setting.Group.LIMITS;

import io.metastore.app.config.value.Parsers;
import io.metastore.app.config.value.Setting;
import java.time.Duration;
import java.util.List;

/** Table of the settings for connections of clients. {@link Settings#all} contains them. */
final class ConnectionSettings {
  static final Setting<Integer> MAX_CONCURRENT_STREAMS =
      new Setting<>(
          "max-concurrent-streams",
          LIMITS,
          "count",
          "4294967295",
          Parsers.unsigned(),
          "Maximum number of concurrent calls per connection.");
  static final Setting<Duration> GRPC_KEEPALIVE_MIN_TIME =
      new Setting<>(
          "grpc-keepalive-min-time",
          LIMITS,
          "duration",
          "5s",
          Parsers.duration(Duration.ZERO),
          "Shortest interval between pings of a client; more frequent pings end its connection.");
  static final Setting<Duration> GRPC_KEEPALIVE_INTERVAL =
      new Setting<>(
          "grpc-keepalive-interval",
          LIMITS,
          "duration",
          "2h",
          Parsers.duration(Duration.ZERO),
          "Idle time after which the server pings a client; 0 disables pings.");
  static final Setting<Duration> GRPC_KEEPALIVE_TIMEOUT =
      new Setting<>(
          "grpc-keepalive-timeout",
          LIMITS,
          "duration",
          "20s",
          Parsers.duration(Duration.ofMillis(1)),
          "Time for the response to a ping, after which the client is disconnected.");
  static final Setting<Integer> CLIENT_CONNECTIONS_MAX =
      new Setting<>(
          "client-connections-max",
          LIMITS,
          "count",
          "",
          Parsers.number(1, Integer.MAX_VALUE),
          "Maximum number of connections of clients. Default and upper limit: half of ulimit -n");
  static final Setting<Integer> CLIENT_ADDRESS_CONNECTIONS_MAX =
      new Setting<>(
          "client-address-connections-max",
          LIMITS,
          "count",
          "",
          Parsers.number(1, Integer.MAX_VALUE),
          "Maximum number of connections from one IP address. Default: no limit of its own");
  static final Setting<Duration> CLIENT_CONNECTION_AGE_MAX =
      new Setting<>(
          "client-connection-age-max",
          LIMITS,
          "duration",
          "0s",
          Parsers.duration(Duration.ZERO),
          "Ask each gRPC client to reconnect before its connection is this old; 0 disables that.");
  static final Setting<Boolean> REBALANCE_CLIENT_CONNECTIONS =
      Setting.offByDefault(
          "rebalance-client-connections",
          LIMITS,
          "Ask gRPC clients to reconnect while this member has far more connections than others.");

  static final List<Setting<?>> ALL =
      List.of(
          MAX_CONCURRENT_STREAMS,
          GRPC_KEEPALIVE_MIN_TIME,
          GRPC_KEEPALIVE_INTERVAL,
          GRPC_KEEPALIVE_TIMEOUT,
          CLIENT_CONNECTIONS_MAX,
          CLIENT_ADDRESS_CONNECTIONS_MAX,
          CLIENT_CONNECTION_AGE_MAX,
          REBALANCE_CLIENT_CONNECTIONS);

  private ConnectionSettings() {}

  /** Returns the limits of clients' connections. */
  static ConnectionLimits limits(Resolution found) throws ConfigException {
    return new ConnectionLimits(
        new ConnectionLimits.Pings(
            found.get(GRPC_KEEPALIVE_MIN_TIME),
            found.get(GRPC_KEEPALIVE_INTERVAL),
            found.get(GRPC_KEEPALIVE_TIMEOUT)),
        ConnectionLimits.HANDSHAKE_MAX,
        found.get(MAX_CONCURRENT_STREAMS),
        found.optional(CLIENT_CONNECTIONS_MAX).orElse(Integer.MAX_VALUE),
        found.optional(CLIENT_ADDRESS_CONNECTIONS_MAX).orElse(Integer.MAX_VALUE),
        new ConnectionLimits.Spreading(
            found.get(CLIENT_CONNECTION_AGE_MAX), found.get(REBALANCE_CLIENT_CONNECTIONS)));
  }
}
