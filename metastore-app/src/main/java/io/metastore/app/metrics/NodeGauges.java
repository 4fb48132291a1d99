package io.metastore.app.metrics;

import io.metastore.app.version.Versions;
import io.metastore.core.consensus.Backlog;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberListRequest;
import io.metastore.core.version.ClusterVersion;
import io.metastore.core.watch.WatchStatistics;
import io.metastore.raft.Node;
import io.prometheus.metrics.core.metrics.Info;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Metrics that are read from the running node at each scrape. */
public final class NodeGauges {

  private final Instruments metrics;
  private final Node node;

  private NodeGauges(PrometheusRegistry registry, Node node) {
    this.metrics = new Instruments(registry);
    this.node = node;
  }

  /**
   * Registers the metrics of a node.
   *
   * @param certified true if clients need a certificate, which a reader of metrics may lack
   */
  public static void register(PrometheusRegistry registry, Node node, boolean certified) {
    NodeGauges gauges = new NodeGauges(registry, node);
    gauges.consensus();
    gauges.replica();
    gauges.peers();
    gauges.storage();
    gauges.store();
    gauges.watches();
    gauges.backlogs();
    gauges.identity();
    gauges.clusterVersion();
    BooleanSupplier secret = () -> certified || node.auth().state().enabled();
    registry.register(new QuotaGauges(node.report()::quotas, secret));
  }

  private void consensus() {
    metrics.polledGauge(
        "etcd_server_has_leader",
        "Whether or not a leader exists. 1 is existence, 0 is not.",
        () -> node.consensus().hasLeader() ? 1 : 0);
    metrics.polledGauge(
        "etcd_server_is_leader",
        "Whether or not this member is a leader. 1 if is, 0 otherwise.",
        () -> node.consensus().isLeader() ? 1 : 0);
    metrics.polledGauge(
        "etcd_server_is_learner",
        "Whether or not this member is a learner. 1 if is, 0 otherwise.",
        () -> node.consensus().learner() ? 1 : 0);
    metrics.polledGauge(
        "etcd_server_proposals_committed_total",
        "The total number of consensus proposals committed.",
        () -> node.consensus().committedIndex());
    metrics.polledGauge(
        "etcd_server_proposals_applied_total",
        "The total number of consensus proposals applied.",
        () -> node.consensus().appliedIndex());
    metrics.polledGauge(
        "metastore_server_stalled",
        "1 while this member knows a leader, but cannot reach it or is far behind it.",
        () -> node.isLagging() ? 1 : 0);
    metrics.polledGauge(
        "metastore_server_voters_missing",
        "Number of voters that a cluster with automatic membership lacks.",
        () -> node.report().votersMissing());
    metrics.polledGauge("metastore_raft_term", "Current Raft term.", () -> node.consensus().term());
  }

  private void replica() {
    metrics.polledGauge(
        "metastore_server_is_replica",
        "1 if this member is a replica, 0 otherwise.",
        () -> node.isReplica() ? 1 : 0);
    metrics.polledGauge(
        "metastore_replica_lag_seconds",
        "Time since this replica last had all committed writes, minus two election timeouts.",
        () -> node.replicaLag().toMillis() / 1000.0);
    metrics.polledGauge(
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
    metrics.polledGauges(
        name,
        help,
        out -> peers.get().forEach((id, yes) -> out.call(yes ? 1 : 0, own, Long.toHexString(id))),
        "Local",
        "Remote");
  }

  private void storage() {
    metrics.polledGauge(
        "etcd_mvcc_db_total_size_in_bytes",
        "Total size of the underlying database physically allocated in bytes.",
        () -> node.storageSizes().totalBytes());
    metrics.polledGauge(
        "etcd_mvcc_db_total_size_in_use_in_bytes",
        "Total size of the underlying database logically in use in bytes.",
        () -> node.storageSizes().inUseBytes());
    named("metastore_storage", "A figure of the storage engine.", node::storageStatistics);
  }

  private void store() {
    metrics.polledGauge(
        "etcd_debugging_mvcc_current_revision",
        "The current revision of store.",
        () -> node.storeStatistics().revision());
    metrics.polledGauge(
        "etcd_debugging_mvcc_compact_revision",
        "The revision of the last compaction in store.",
        () -> node.storeStatistics().compactedRevision());
    metrics.polledGauges(
        "metastore_history_revisions",
        "Revisions in the history. Those that a restore has jumped over do not count.",
        out -> node.historyRevisions().ifPresent(out::call));
    metrics.polledGauge(
        "etcd_debugging_mvcc_keys_total",
        "Total number of keys.",
        () -> node.storeStatistics().keys());
    metrics.polledGauge(
        "etcd_debugging_auth_revision",
        "The current revision of auth store.",
        () -> node.storeStatistics().authRevision());
    metrics.polledGauge(
        "etcd_debugging_mvcc_total_put_size_in_bytes",
        "The total size of put kv pairs seen by this member.",
        () -> node.storeStatistics().operations().putBytes());
    metrics.polledGauge(
        "etcd_server_proposals_pending",
        "The current number of pending proposals to commit.",
        () -> node.storeStatistics().proposalsPending());
    operations("put", () -> node.storeStatistics().operations().puts());
    operations("delete", () -> node.storeStatistics().operations().deletes());
    operations("range", () -> node.storeStatistics().operations().ranges());
    operations("txn", () -> node.storeStatistics().operations().txns());
  }

  /** Registers the counter of an operation under both names that etcd has had for it. */
  private void operations(String kind, DoubleSupplier count) {
    String help = "Total number of " + kind + "s seen by this member.";
    metrics.polledCounter("etcd_mvcc_" + kind + "_total", help, count);
    metrics.polledCounter("etcd_debugging_mvcc_" + kind + "_total", help, count);
  }

  private void watches() {
    metrics.polledGauge(
        "etcd_debugging_mvcc_watcher_total",
        "Total number of watchers.",
        () -> node.storeStatistics().watches().watches());
    metrics.polledGauge(
        "etcd_debugging_mvcc_watch_stream_total",
        "Total number of watch streams.",
        () -> node.storeStatistics().watches().streams());
    metrics.polledGauge(
        "etcd_debugging_mvcc_slow_watcher_total",
        "Total number of unsynced slow watchers.",
        () -> node.storeStatistics().watches().slow());
    metrics.polledCounter(
        "etcd_debugging_mvcc_events_total",
        "Total number of events sent by this member.",
        () -> node.storeStatistics().watches().eventsSent());
    metrics.polledGauge(
        "etcd_debugging_mvcc_pending_events_total",
        "Total number of pending events to be sent.",
        () -> node.storeStatistics().watches().eventsWaiting());
    // Statistics without a metric of the same meaning in etcd.
    named(
        "metastore_store",
        "A figure of the state machine.",
        () -> {
          WatchStatistics watches = node.storeStatistics().watches();
          return Map.of(
              "watches_synced", watches.synced(), "watch_waiting_bytes", watches.waitingBytes());
        });
  }

  /** Registers the sizes and the limits of the queues in memory. */
  private void backlogs() {
    byBacklog("metastore_backlog_bytes", "What waits in memory.", Backlog::bytes);
    byBacklog("metastore_backlog_limit_bytes", "How much may wait in memory.", Backlog::bytesMax);
  }

  private void byBacklog(String name, String help, ToDoubleFunction<Backlog> value) {
    metrics.polledGauges(
        name,
        help,
        out -> node.backlogs().forEach(each -> out.call(value.applyAsDouble(each), each.name())),
        "name");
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
        .register(metrics.registry())
        .setLabelValues(Versions.metastore());
  }

  private void clusterVersion() {
    metrics.polledGauge(
        "metastore_cluster_version",
        "The cluster version, as far as this member has applied the log.",
        () -> node.upgrades().version());
    metrics.polledGauge(
        "metastore_cluster_version_supported_min",
        "The oldest cluster version that this member supports.",
        ClusterVersion.OLDEST::number);
    metrics.polledGauge(
        "metastore_cluster_version_supported_max",
        "The newest cluster version that this member supports.",
        ClusterVersion.NEWEST::number);
  }

  private void constant(String name, String help, String label, String value) {
    metrics.polledGauges(name, help, out -> out.call(1, value), label);
  }

  private void named(String name, String help, Supplier<Map<String, Long>> figures) {
    metrics.polledGauges(
        name,
        help,
        out -> figures.get().forEach((figure, value) -> out.call(value, figure)),
        "name");
  }
}
