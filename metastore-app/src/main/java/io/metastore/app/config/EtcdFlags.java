package io.metastore.app.config;

import io.metastore.app.config.value.Names;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Table of etcd's flags (3.4 to 3.7) that are not {@link Settings}, because existing start scripts
 * contain them. A value is accepted if the operator does not depend on its effect. Any other value
 * prevents the start: if it were ignored, the server might be less secure than the operator
 * expects, or use other files and ports. {@code docs/reference/compatibility.md} contains this
 * table, and a test compares them.
 */
public final class EtcdFlags {
  /** Stands for all values in {@link Row#accepted}. */
  static final String ANY = "any";

  /**
   * Flags with the same rule.
   *
   * @param names names without the leading dashes, with or without {@code experimental-}
   * @param isBoolean true if the flag needs no value and then means {@code true}
   * @param accepted values that are accepted, besides an empty one. Each item of a list must be one
   * @param remark warning about an accepted value; empty for none
   * @param refusal reason for refusing other values, with the remedy; empty if none is refused
   */
  record Row(
      List<String> names, boolean isBoolean, List<String> accepted, String remark, String refusal) {
    Row {
      names = List.copyOf(names);
      accepted = List.copyOf(accepted);
    }

    boolean accepts(String value) {
      return accepted.contains(ANY)
          || value.isBlank()
          || Arrays.stream(value.split(",", -1)).map(String::strip).allMatch(accepted::contains);
    }
  }

  /** Flags that etcd reads only if the member has no data. */
  private static final List<String> FOR_FIRST_START =
      List.of("discovery", "discovery-endpoints", "discovery-token");

  private static final List<Row> TABLE =
      List.of(
          // Internals of etcd.
          any("", "snapshot-count", "max-snapshots", "max-wals", "snapshot-catchup-entries"),
          any("", "backend-batch-interval", "backend-batch-limit", "backend-bbolt-freelist-type"),
          any("", "compaction-batch-limit", "compaction-sleep-interval"),
          any("", "bootstrap-defrag-threshold-megabytes", "downgrade-check-time"),
          any("", "raft-read-timeout", "raft-write-timeout", "v2-deprecation"),
          anyBool("", "initial-election-tick-advance", "socket-reuse-address"),
          anyBool("", "stop-grpc-service-on-defrag", "txn-mode-write-with-shared-buffer"),
          anyBool("", "enable-lease-checkpoint-persist"),
          any("", "logger"),
          anyBool("", "cluster-active-size", "cluster-remove-delay", "cluster-sync-interval"),
          anyBool("", "max-result-buffer", "max-retry-attempts", "retry-interval", "snapshot"),
          anyBool("", "peer-heartbeat-interval", "peer-election-timeout", "force", "v", "vv"),
          any("", "proxy-failure-wait", "proxy-refresh-interval", "proxy-dial-timeout"),
          any("", "proxy-write-timeout", "proxy-read-timeout"),
          any("", "discovery-fallback", "discovery-proxy"),
          any("", "discovery-dial-timeout", "discovery-request-timeout"),
          any("", "discovery-keepalive-time", "discovery-keepalive-timeout"),
          anyBool("", "discovery-insecure-transport", "discovery-insecure-skip-tls-verify"),
          any("", "discovery-cert", "discovery-key", "discovery-cacert"),
          any("", "discovery-user", "discovery-password"),
          any("", "distributed-tracing-address", "distributed-tracing-service-name"),
          any("", "distributed-tracing-instance-id", "distributed-tracing-sampling-rate"),
          // Features that an operator may miss, but does not depend on for safety.
          bool("there is no /debug/pprof; use JFR or runtime/bin/jcmd", "enable-pprof"),
          bool("the process is not locked in memory", "memory-mlock"),
          bool(
              "it sends no traces; add OpenTelemetry's Java agent: docs/monitoring.md#traces",
              "enable-distributed-tracing"),
          any("", "compact-hash-check-time"),
          bool("two servers cannot share a port", "socket-reuse-port"),
          bool("there is no v2 API, and its clients fail; use v3", "enable-v2"),
          any("there is no v2 API, and its clients fail; use v3", "enable-v2v3"),
          bool("use --log-level=debug", "debug"),
          any("all packages have the same log level; use --log-level", "log-package-levels"),
          any("use --log-outputs", "log-output"),
          // Flags that must not be ignored.
          none("has a new name; use --trusted-ca-file", "ca-file"),
          none("must be a mapping in the configuration file", "client-transport-security"),
          none("has a new name; use --peer-trusted-ca-file", "peer-ca-file"),
          none("must be a mapping in the configuration file", "peer-transport-security"),
          none(
              "there is no discovery service; name the members in --initial-cluster, or use"
                  + " --discovery-srv",
              FOR_FIRST_START.toArray(String[]::new)),
          only(
              "there is no proxy; give clients the URLs of the members",
              List.of("off", "false", "False"),
              "proxy"));

  private static final Set<String> OFF = Set.of("false", "0", "0s", "off", "no");

  private static final Map<String, Row> BY_NAME = byName();

  private EtcdFlags() {}

  private static Row any(String remark, String... names) {
    return new Row(List.of(names), false, List.of(ANY), remark, "");
  }

  private static Row anyBool(String remark, String... names) {
    return new Row(List.of(names), true, List.of(ANY), remark, "");
  }

  /** Returns a row of boolean flags, with a warning if one is {@code true}. */
  private static Row bool(String remark, String... names) {
    return new Row(List.of(names), true, List.of("true", "false"), remark, "must be true or false");
  }

  private static Row none(String refusal, String... names) {
    return new Row(List.of(names), false, List.of(), "", refusal);
  }

  private static Row only(String refusal, List<String> accepted, String... names) {
    return new Row(List.of(names), false, accepted, "", refusal);
  }

  private static Map<String, Row> byName() {
    Map<String, Row> rows = new TreeMap<>();
    for (Row row : TABLE) {
      for (String name : row.names()) {
        if (rows.put(name, row) != null) {
          throw new IllegalStateException("twice in the table: " + name);
        }
      }
    }
    return Map.copyOf(rows);
  }

  static List<Row> table() {
    return TABLE;
  }

  /** Returns the name of a flag as it is in the table; empty if it is not there. */
  static Optional<String> canonical(String name) {
    return BY_NAME.containsKey(name)
        ? Optional.of(name)
        : Optional.of(Names.alias(name)).filter(BY_NAME::containsKey);
  }

  /** Returns the row of a name that is in the table. */
  static Optional<Row> row(String name) {
    return Optional.ofNullable(BY_NAME.get(name));
  }

  /** Returns true if the value turns the feature off, so that no warning is needed. */
  static boolean isOff(String value) {
    return value.isBlank() || OFF.contains(value.toLowerCase(Locale.ROOT));
  }

  /** Returns true if a flag has no meaning for a member that has its data. */
  static boolean isForFirstStart(String name) {
    return FOR_FIRST_START.contains(name);
  }

  /** Returns all names without the leading dashes. */
  public static List<String> names() {
    return BY_NAME.keySet().stream().sorted().toList();
  }

  /** Returns true if a flag needs no value and then means {@code true}. */
  public static boolean isBoolean(String name) {
    return row(name).map(Row::isBoolean).orElse(false);
  }
}
