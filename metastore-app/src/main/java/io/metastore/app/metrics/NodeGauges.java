package io.metastore.app.metrics;

import io.metastore.app.version.Versions;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberListRequest;
import io.metastore.core.version.ClusterVersion;
import io.metastore.core.watch.WatchStatistics;
import io.metastore.raft.Node;
import io.metastore.raft.StoreStatistics;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.core.metrics.Info;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Metrics that are read from the running node at each scrape. */
public final class NodeGauges {
  /**
   * Statistics of the state machine that have the meaning of one of etcd's metrics, by their name
   * in {@link Node#storeStatistics}. All other statistics are labels of {@code metastore_store}.
   */
  private static final List<EtcdMetric> ETCD =
      List.of(
          EtcdMetric.gauge(
              StoreStatistics::revision,
              "etcd_debugging_mvcc_current_revision",
              "The current revision of store."),
          EtcdMetric.gauge(
              StoreStatistics::compactedRevision,
              "etcd_debugging_mvcc_compact_revision",
              "The revision of the last compaction in store."),
          EtcdMetric.gauge(
              StoreStatistics::keys, "etcd_debugging_mvcc_keys_total", "Total number of keys."),
          EtcdMetric.gauge(
              StoreStatistics::authRevision,
              "etcd_debugging_auth_revision",
              "The current revision of auth store."),
          EtcdMetric.gauge(
              store -> store.operations().putBytes(),
              "etcd_debugging_mvcc_total_put_size_in_bytes",
              "The total size of put kv pairs seen by this member."),
          EtcdMetric.counter(
              store -> store.operations().puts(),
              "etcd_mvcc_put_total",
              "Total number of puts seen by this member."),
          EtcdMetric.counter(
              store -> store.operations().puts(),
              "etcd_debugging_mvcc_put_total",
              "Total number of puts seen by this member."),
          EtcdMetric.counter(
              store -> store.operations().deletes(),
              "etcd_mvcc_delete_total",
              "Total number of deletes seen by this member."),
          EtcdMetric.counter(
              store -> store.operations().deletes(),
              "etcd_debugging_mvcc_delete_total",
              "Total number of deletes seen by this member."),
          EtcdMetric.counter(
              store -> store.operations().ranges(),
              "etcd_mvcc_range_total",
              "Total number of ranges seen by this member."),
          EtcdMetric.counter(
              store -> store.operations().ranges(),
              "etcd_debugging_mvcc_range_total",
              "Total number of ranges seen by this member."),
          EtcdMetric.counter(
              store -> store.operations().txns(),
              "etcd_mvcc_txn_total",
              "Total number of txns seen by this member."),
          EtcdMetric.counter(
              store -> store.operations().txns(),
              "etcd_debugging_mvcc_txn_total",
              "Total number of txns seen by this member."),
          EtcdMetric.gauge(
              store -> store.watches().watches(),
              "etcd_debugging_mvcc_watcher_total",
              "Total number of watchers."),
          EtcdMetric.gauge(
              store -> store.watches().streams(),
              "etcd_debugging_mvcc_watch_stream_total",
              "Total number of watch streams."),
          EtcdMetric.gauge(
              store -> store.watches().slow(),
              "etcd_debugging_mvcc_slow_watcher_total",
              "Total number of unsynced slow watchers."),
          EtcdMetric.counter(
              store -> store.watches().eventsSent(),
              "etcd_debugging_mvcc_events_total",
              "Total number of events sent by this member."),
          EtcdMetric.gauge(
              store -> store.watches().eventsWaiting(),
              "etcd_debugging_mvcc_pending_events_total",
              "Total number of pending events to be sent."),
          EtcdMetric.gauge(
              StoreStatistics::proposalsPending,
              "etcd_server_proposals_pending",
              "The current number of pending proposals to commit."));

  private record EtcdMetric(
      ToLongFunction<StoreStatistics> figure, boolean isCounter, String name, String help) {
    static EtcdMetric gauge(ToLongFunction<StoreStatistics> figure, String name, String help) {
      return new EtcdMetric(figure, false, name, help);
    }

    static EtcdMetric counter(ToLongFunction<StoreStatistics> figure, String name, String help) {
      return new EtcdMetric(figure, true, name, help);
    }
  }

  private final PrometheusRegistry registry;
  private final Node node;

  private NodeGauges(PrometheusRegistry registry, Node node) {
    this.registry = registry;
    this.node = node;
  }

  /** Registers the metrics of a node. */
  public static void register(PrometheusRegistry registry, Node node) {
    NodeGauges gauges = new NodeGauges(registry, node);
    gauges.consensus();
    gauges.replica();
    gauges.peers();
    gauges.storage();
    gauges.store();
    gauges.identity();
    gauges.clusterVersion();
  }

  private void consensus() {
    gauge(
        "etcd_server_has_leader",
        "Whether or not a leader exists. 1 is existence, 0 is not.",
        () -> node.consensus().hasLeader() ? 1 : 0);
    gauge(
        "etcd_server_is_leader",
        "Whether or not this member is a leader. 1 if is, 0 otherwise.",
        () -> node.consensus().isLeader() ? 1 : 0);
    gauge(
        "etcd_server_is_learner",
        "Whether or not this member is a learner. 1 if is, 0 otherwise.",
        () -> node.consensus().learner() ? 1 : 0);
    gauge(
        "etcd_server_proposals_committed_total",
        "The total number of consensus proposals committed.",
        () -> node.consensus().committedIndex());
    gauge(
        "etcd_server_proposals_applied_total",
        "The total number of consensus proposals applied.",
        () -> node.consensus().appliedIndex());
    gauge(
        "metastore_server_stalled",
        "1 while this member knows a leader, but cannot reach it or is far behind it.",
        () -> node.isStalled() ? 1 : 0);
    gauge(
        "metastore_server_voters_missing",
        "Number of voters that a cluster with automatic membership lacks.",
        () -> node.report().votersMissing());
    gauge("metastore_raft_term", "Current Raft term.", () -> node.consensus().term());
  }

  private void replica() {
    gauge(
        "metastore_server_is_replica",
        "1 if this member is a replica, 0 otherwise.",
        () -> node.isReplica() ? 1 : 0);
    gauge(
        "metastore_replica_lag_seconds",
        "Time since this replica last had all committed writes, minus two election timeouts.",
        () -> node.replicaLag().toMillis() / 1000.0);
    gauge(
        "metastore_replica_behind",
        "1 while this replica is not ready because of its lag.",
        () -> node.isFarBehind() ? 1 : 0);
  }

  /** Leaves out replicas, because alerts take a missing peer as a danger to the quorum. */
  private void peers() {
    peers("etcd_network_known_peers", "The current number of known peers.", this::knownPeers);
    peers(
        "etcd_network_active_peers",
        "The current number of active peer connections.",
        this::activePeers);
  }

  /** Includes this member, as in etcd. */
  private Map<Long, Boolean> knownPeers() {
    return members()
        .filter(member -> !member.getMetastoreReplica())
        .collect(Collectors.toMap(Member::getID, member -> true));
  }

  private Map<Long, Boolean> activePeers() {
    Map<Long, Boolean> peers = new HashMap<>(node.followers());
    members().filter(Member::getMetastoreReplica).map(Member::getID).forEach(peers::remove);
    return peers;
  }

  private Stream<Member> members() {
    // Not linearizable, so it is there at once.
    return node
        .cluster()
        .memberList(MemberListRequest.getDefaultInstance(), Duration.ZERO)
        .join()
        .getMembersList()
        .stream();
  }

  private void peers(String name, String help, Supplier<Map<Long, Boolean>> peers) {
    String own = Long.toHexString(node.consensus().memberId());
    GaugeWithCallback.builder()
        .name(name)
        .help(help)
        .labelNames("Local", "Remote")
        .callback(
            out ->
                peers.get().forEach((id, yes) -> out.call(yes ? 1 : 0, own, Long.toHexString(id))))
        .register(registry);
  }

  private void storage() {
    gauge(
        "etcd_mvcc_db_total_size_in_bytes",
        "Total size of the underlying database physically allocated in bytes.",
        () -> node.storageSizes().totalBytes());
    gauge(
        "etcd_mvcc_db_total_size_in_use_in_bytes",
        "Total size of the underlying database logically in use in bytes.",
        () -> node.storageSizes().inUseBytes());
    named("metastore_storage", "A figure of the storage engine.", node::storageStatistics);
  }

  private void store() {
    for (EtcdMetric metric : ETCD) {
      DoubleSupplier value = () -> metric.figure().applyAsLong(node.storeStatistics());
      if (metric.isCounter()) {
        counter(metric.name(), metric.help(), value);
      } else {
        gauge(metric.name(), metric.help(), value);
      }
    }
    named(
        "metastore_store",
        "A figure of the state machine.",
        () -> {
          WatchStatistics watches = node.storeStatistics().watches();
          return Map.of(
              "watches_synced", watches.synced(), "watch_waiting_bytes", watches.waitingBytes());
        });
  }

  private void identity() {
    String id = Long.toHexString(node.consensus().memberId());
    constant("etcd_server_id", "Server or member ID in hexadecimal format.", "server_id", id);
    constant(
        "etcd_server_version",
        "Which version is running. 1 for 'server_version' label with current version.",
        "server_version",
        Versions.ETCD_SERVER);
    constant(
        "etcd_cluster_version",
        "Which version is running. 1 for 'cluster_version' label with current cluster version",
        "cluster_version",
        // Without the patch number, unlike in /version.
        Versions.ETCD_CLUSTER.substring(0, Versions.ETCD_CLUSTER.lastIndexOf('.')));
    Info.builder()
        .name("metastore_build_info")
        .help("The version of MetaStore.")
        .labelNames("version")
        .register(registry)
        .setLabelValues(Versions.metastore());
  }

  private void clusterVersion() {
    gauge(
        "metastore_cluster_version",
        "The cluster version, as far as this member has applied the log.",
        () -> node.upgrades().version());
    gauge(
        "metastore_cluster_version_supported_min",
        "The oldest cluster version that this member supports.",
        ClusterVersion.OLDEST::number);
    gauge(
        "metastore_cluster_version_supported_max",
        "The newest cluster version that this member supports.",
        ClusterVersion.NEWEST::number);
  }

  private void constant(String name, String help, String label, String value) {
    GaugeWithCallback.builder()
        .name(name)
        .help(help)
        .labelNames(label)
        .callback(out -> out.call(1, value))
        .register(registry);
  }

  private void gauge(String name, String help, DoubleSupplier value) {
    GaugeWithCallback.builder()
        .name(name)
        .help(help)
        .callback(out -> out.call(value.getAsDouble()))
        .register(registry);
  }

  private void counter(String name, String help, DoubleSupplier value) {
    CounterWithCallback.builder()
        .name(name)
        .help(help)
        .callback(out -> out.call(value.getAsDouble()))
        .register(registry);
  }

  private void named(String name, String help, Supplier<Map<String, Long>> figures) {
    GaugeWithCallback.builder()
        .name(name)
        .help(help)
        .labelNames("name")
        .callback(out -> figures.get().forEach((figure, value) -> out.call(value, figure)))
        .register(registry);
  }
}
