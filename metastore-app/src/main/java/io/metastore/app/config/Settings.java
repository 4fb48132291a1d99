package io.metastore.app.config;

import static io.metastore.app.config.value.Setting.Group.CLUSTER;
import static io.metastore.app.config.value.Setting.Group.FILE;
import static io.metastore.app.config.value.Setting.Group.LIMITS;
import static io.metastore.app.config.value.Setting.Group.MEMBER;
import static io.metastore.app.config.value.Setting.Group.STORAGE;

import io.metastore.app.config.value.ClusterState;
import io.metastore.app.config.value.CompactionMode;
import io.metastore.app.config.value.MetricsDetail;
import io.metastore.app.config.value.Names;
import io.metastore.app.config.value.Parsers;
import io.metastore.app.config.value.Setting;
import io.metastore.app.config.value.UrlParser;
import io.metastore.raft.options.TuningOptions;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Table of all settings of {@code metastore serve}, in the order of its help page. Settings of one
 * concern have a table of their own, which is part of this one.
 */
public final class Settings {
  private static final TuningOptions DEFAULTS = TuningOptions.DEFAULTS;

  static final int LEARNERS_MAX = 100;
  static final int REQUEST_BYTES_MAX = 256 << 20;
  static final int TXN_OPS_MAX = 1_000_000;

  static final Setting<String> NAME =
      new Setting<>(
          "name", MEMBER, "name", "default", Parsers.memberName(), "Name of this member.");
  static final Setting<Path> DATA_DIR =
      new Setting<>(
          "data-dir",
          MEMBER,
          "path",
          "",
          Parsers.path(),
          "Directory for the log and the store; created if missing. Default: <name>.metastore");
  static final Setting<List<URI>> LISTEN_CLIENT_URLS =
      new Setting<>(
          "listen-client-urls",
          MEMBER,
          "urls",
          "http://127.0.0.1:2379",
          UrlParser.OWN,
          "URLs for clients, with gRPC and HTTP on the same port.");
  static final Setting<List<URI>> ADVERTISE_CLIENT_URLS =
      new Setting<>(
          "advertise-client-urls",
          MEMBER,
          "urls",
          "",
          UrlParser.OWN,
          "URLs that clients find in the member list. Default: the listen URLs");
  static final Setting<List<URI>> LISTEN_PEER_URLS =
      new Setting<>(
          "listen-peer-urls",
          MEMBER,
          "urls",
          "http://127.0.0.1:2380",
          UrlParser.OWN,
          "URLs for the other members.");
  static final Setting<List<URI>> LISTEN_METRICS_URLS =
      new Setting<>(
          "listen-metrics-urls",
          MEMBER,
          "urls",
          "",
          UrlParser.OWN,
          "Additional URLs for health and metrics, which the client port has too. Default: none");
  static final Setting<MetricsDetail> METRICS =
      new Setting<>(
          "metrics",
          MEMBER,
          "detail",
          "basic",
          Parsers.oneOf(MetricsDetail.class),
          "What /metrics shows: basic, or extensive, which adds the time that gRPC calls take.");
  static final Setting<List<URI>> INITIAL_ADVERTISE_PEER_URLS =
      new Setting<>(
          "initial-advertise-peer-urls",
          CLUSTER,
          "urls",
          "",
          UrlParser.OWN,
          "URLs of this member for the other members. Default: the listen URLs");
  static final Setting<Map<String, List<URI>>> INITIAL_CLUSTER =
      new Setting<>(
          "initial-cluster",
          CLUSTER,
          "name=url,...",
          "",
          UrlParser.members(),
          "All members of a new cluster, including this one."
              + " Default: this member only, with its advertised peer URL");
  static final Setting<ClusterState> INITIAL_CLUSTER_STATE =
      new Setting<>(
          "initial-cluster-state",
          CLUSTER,
          "new|existing|auto",
          "new",
          Parsers.oneOf(ClusterState.class),
          "What a member with an empty data directory does: new creates a cluster with the"
              + " listed members, and existing joins one. auto joins a running cluster, or else"
              + " creates one. With auto, other members may add themselves.");
  static final Setting<String> INITIAL_CLUSTER_TOKEN =
      new Setting<>(
          "initial-cluster-token",
          CLUSTER,
          "text",
          "etcd-cluster",
          text -> text,
          "Text that distinguishes clusters with the same members.");
  static final Setting<Boolean> REPLICA =
      Setting.offByDefault(
          "replica",
          CLUSTER,
          "Join as a read replica, which serves clients and never votes. Name one or more voters"
              + " in --initial-cluster.");
  static final Setting<Boolean> FORCE_NEW_CLUSTER =
      Setting.offByDefault(
          "force-new-cluster",
          CLUSTER,
          "Continue alone, because the majority of this member's cluster is lost for good.");
  static final Setting<Boolean> KEEP_REVISION =
      Setting.offByDefault(
          "keep-revision",
          CLUSTER,
          "Go on from the old revision after a restore or --force-new-cluster, instead of jumping"
              + " ahead. The revisions of lost writes are then given out again.");
  static final Setting<Duration> FINALIZE_UPGRADES_AFTER =
      new Setting<>(
          "finalize-upgrades-after",
          CLUSTER,
          "duration",
          "0s",
          Parsers.duration(Duration.ZERO),
          "Finalize an upgrade when all members have run the new release for this time. They cannot"
              + " go back afterwards. 0 means never.");
  static final Setting<Duration> HEARTBEAT_INTERVAL =
      new Setting<>(
          "heartbeat-interval",
          CLUSTER,
          "ms",
          Long.toString(DEFAULTS.heartbeatInterval().toMillis()),
          Parsers.millis(1, 10_000),
          "Interval between heartbeats of the leader, in milliseconds.");
  static final Setting<Duration> ELECTION_TIMEOUT =
      new Setting<>(
          "election-timeout",
          CLUSTER,
          "ms",
          Long.toString(DEFAULTS.electionTimeout().toMillis()),
          Parsers.millis(10, 50_000),
          "Time without a leader before an election, in milliseconds; at least 5 heartbeat"
              + " intervals.");
  static final Setting<Boolean> PRE_VOTE =
      Setting.onByDefault(
          "pre-vote",
          CLUSTER,
          "Ask the other members before an election, so that a member that returns does not disturb"
              + " the cluster.");
  static final Setting<Boolean> STRICT_RECONFIG_CHECK =
      Setting.onByDefault(
          "strict-reconfig-check",
          CLUSTER,
          "Refuse membership changes that could cost the cluster its majority.");
  static final Setting<Integer> MAX_LEARNERS =
      new Setting<>(
          "max-learners",
          CLUSTER,
          "count",
          "1",
          Parsers.number(0, LEARNERS_MAX),
          "Maximum number of learners, which are members without a vote. Replicas do not count.");
  static final Setting<Boolean> LEASE_CHECKPOINT =
      Setting.offByDefault(
          "experimental-enable-lease-checkpoint",
          CLUSTER,
          "Record the remaining time of long leases in the log, so that a new leader does not"
              + " restart them with their full TTL.");
  static final Setting<String> STORAGE_ENGINE =
      new Setting<>(
          "storage",
          STORAGE,
          "engine",
          "rocksdb",
          Parsers.text(),
          "Storage engine: rocksdb, memory, or the engine of a plug-in.");
  static final Setting<Map<String, String>> STORAGE_OPTION =
      new Setting<>(
          "storage-option",
          STORAGE,
          "key=value",
          "",
          true,
          Parsers.pairs(),
          "Setting of the storage engine; may be repeated.");
  static final Setting<Path> PLUGINS_DIR =
      new Setting<>(
          "plugins-dir",
          STORAGE,
          "path",
          "",
          Parsers.path(),
          "Directory with one folder per plug-in. Default: plugins/ of the distribution");
  static final Setting<Integer> MAX_REQUEST_BYTES =
      new Setting<>(
          "max-request-bytes",
          LIMITS,
          "bytes",
          Integer.toString(DEFAULTS.limits().requestBytesMax()),
          Parsers.number(1024, REQUEST_BYTES_MAX),
          "Size of the largest request, in bytes.");
  static final Setting<Integer> MAX_KEY_BYTES =
      new Setting<>(
          "max-key-bytes",
          LIMITS,
          "bytes",
          Integer.toString(DEFAULTS.limits().keyBytesMax()),
          Parsers.number(0, REQUEST_BYTES_MAX),
          "Length of the longest key that a put may have, in bytes; 0 for no limit.");
  static final Setting<Integer> MAX_TXN_OPS =
      new Setting<>(
          "max-txn-ops",
          LIMITS,
          "count",
          Integer.toString(DEFAULTS.limits().txnOpsMax()),
          Parsers.number(1, TXN_OPS_MAX),
          "Maximum number of compares, and of operations per branch, in a transaction.");
  static final Setting<Duration> WATCH_PROGRESS_NOTIFY_INTERVAL =
      new Setting<>(
          "watch-progress-notify-interval",
          LIMITS,
          "duration",
          DEFAULTS.watchProgressInterval().toMinutes() + "m",
          Parsers.duration(Duration.ofMillis(100)),
          "Interval between progress notifications for watches that request them; at least 100ms.");
  static final Setting<Long> QUOTA_BACKEND_BYTES =
      new Setting<>(
          "quota-backend-bytes",
          LIMITS,
          "bytes",
          "-1",
          Parsers.bytes(),
          "Size of the store, in bytes, at which writes are refused and the NOSPACE alarm is"
              + " raised; 0 means 2 GiB, a negative number no quota.");
  static final Setting<Boolean> QUOTA_AUTO_DISARM =
      Setting.offByDefault(
          "quota-auto-disarm",
          LIMITS,
          "Disarm the NOSPACE alarm of a member when its store is below 90 % of the quota.");
  static final Setting<CompactionMode> AUTO_COMPACTION_MODE =
      new Setting<>(
          "auto-compaction-mode",
          LIMITS,
          "mode",
          "periodic",
          Parsers.oneOf(CompactionMode.class),
          "Unit of the retention: periodic for time, revision for revisions.");
  static final Setting<String> AUTO_COMPACTION_RETENTION =
      new Setting<>(
          "auto-compaction-retention",
          LIMITS,
          "retention",
          "0",
          Parsers.text(),
          "History that automatic compaction keeps: a duration such as 30m or 1h30m, or a number of"
              + " hours; in mode revision, a number of revisions. 0 disables it.");
  static final Setting<Integer> PROPOSAL_QUEUE_MAX =
      new Setting<>(
          "proposal-queue-max",
          LIMITS,
          "count",
          Integer.toString(DEFAULTS.limits().proposalQueueMax()),
          Parsers.number(1, 1_000_000),
          "Maximum number of writes that wait for the log; further ones fail with \"too many"
              + " requests\".");
  static final Setting<Duration> REQUEST_TIMEOUT =
      new Setting<>(
          "request-timeout",
          LIMITS,
          "ms",
          "",
          Parsers.millis(1, 3_600_000),
          "Longest time that a request waits for the cluster, in milliseconds, unless its client"
              + " sets a shorter one."
              + " Default: 5000 plus two election timeouts");
  static final Setting<Path> CONFIG_FILE =
      new Setting<>(
          "config-file",
          FILE,
          "path",
          "",
          Parsers.path(),
          "YAML file with the names of these flags as keys.");

  private static final List<Setting<?>> GENERAL =
      List.of(
          NAME,
          DATA_DIR,
          LISTEN_CLIENT_URLS,
          ADVERTISE_CLIENT_URLS,
          LISTEN_PEER_URLS,
          LISTEN_METRICS_URLS,
          METRICS,
          INITIAL_ADVERTISE_PEER_URLS,
          INITIAL_CLUSTER,
          INITIAL_CLUSTER_STATE,
          INITIAL_CLUSTER_TOKEN,
          REPLICA,
          FORCE_NEW_CLUSTER,
          KEEP_REVISION,
          FINALIZE_UPGRADES_AFTER,
          HEARTBEAT_INTERVAL,
          ELECTION_TIMEOUT,
          PRE_VOTE,
          STRICT_RECONFIG_CHECK,
          MAX_LEARNERS,
          LEASE_CHECKPOINT,
          STORAGE_ENGINE,
          STORAGE_OPTION,
          PLUGINS_DIR,
          MAX_REQUEST_BYTES,
          MAX_KEY_BYTES,
          MAX_TXN_OPS,
          WATCH_PROGRESS_NOTIFY_INTERVAL,
          QUOTA_BACKEND_BYTES,
          QUOTA_AUTO_DISARM,
          AUTO_COMPACTION_MODE,
          AUTO_COMPACTION_RETENTION,
          MemoryLimit.MEMORY_LIMIT,
          PROPOSAL_QUEUE_MAX,
          REQUEST_TIMEOUT,
          CONFIG_FILE);

  private static final List<Setting<?>> ALL =
      Stream.of(
              GENERAL,
              List.of(FeatureGates.FEATURE_GATES),
              ConnectionSettings.ALL,
              TlsSettings.ALL,
              HttpSettings.ALL,
              DiscoverySettings.ALL,
              AutoClusterSettings.ALL,
              RaftLogSettings.ALL,
              CorruptionSettings.ALL,
              BackupSettings.ALL,
              AuthSettings.ALL,
              AuditSettings.ALL,
              LoggingSettings.ALL)
          .<Setting<?>>flatMap(List::stream)
          .toList();

  private Settings() {}

  /** Returns the setting with a name or alias. */
  static Optional<Setting<?>> named(String name) {
    String alias = Names.alias(name);
    return ALL.stream().filter(s -> s.name().equals(name) || s.name().equals(alias)).findFirst();
  }

  /** Returns all settings. */
  public static List<Setting<?>> all() {
    return ALL;
  }
}
