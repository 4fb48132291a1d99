package io.metastore.app.metrics;

import io.metastore.api.error.ErrorCode;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.message.MemberCommand;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Metrics that the node records while it runs. Thread-safe. */
public final class ServerMetrics implements NodeMetrics {
  private static final double NANOS_PER_SECOND = 1e9;

  /** etcd's buckets for disk latencies: 14 buckets from 1 ms, each twice the last one. */
  private static final double[] DISK_SECONDS = Instruments.doubling(0.001, 14);

  private static final double[] SECONDS = Instruments.doubling(0.0001, 17);
  private static final double[] COUNTS = Instruments.doubling(1, 14);

  /** etcd's default of {@code --warning-apply-duration}, here for a batch instead of a request. */
  private static final long SLOW_APPLY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** Time after which etcd requests a read index again. */
  private static final long SLOW_BARRIER_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final Instruments metrics;

  private final Histogram proposerBatch;
  private final Counter proposalsFailed;
  private final Histogram applyBatch;
  private final Histogram applySeconds;
  private final Histogram engineCommit;
  private final Histogram logSync;
  private final DiskMetrics disks;
  private final Counter slowApplies;
  private final Counter slowBarriers;
  private final Histogram barrierReaders;
  private final Histogram barrierSeconds;
  private final Counter barriersFailed;
  private final Counter leaderChanges;
  private final LeaseMetrics leases;
  private final PeerMetrics peers;
  private final LearnerMetrics learners;

  private final Gauge snapshotsInstalling;

  private final ArchiveMetrics archive;
  private final BackupMetrics backups;
  private final NodeMetrics audit;
  private final Counter storesDiffering;

  private record LeaseMetrics(Counter granted, Counter revoked, Counter renewed, Counter expired) {}

  /** Metrics of promotions. Gauges, because names of counters must end with _total here. */
  private record LearnerMetrics(Gauge promoted, Gauge refused) {}

  /** Registers the metrics. The audit log gets the actions that no client has requested. */
  public ServerMetrics(PrometheusRegistry registry, NodeMetrics audit) {
    this.audit = audit;
    metrics = new Instruments(registry);
    archive = new ArchiveMetrics(metrics);
    backups = new BackupMetrics(metrics);
    proposerBatch =
        metrics.histogram("metastore_proposer_batch_size", "Proposals in one log entry.", COUNTS);
    proposalsFailed =
        metrics.counter(
            "etcd_server_proposals_failed_total", "The total number of failed proposals seen.");
    applyBatch =
        metrics.histogram(
            "metastore_apply_batch_size", "Proposals applied in one engine batch.", COUNTS);
    applySeconds =
        metrics.histogram(
            "metastore_apply_batch_duration_seconds", "Time to apply a batch.", SECONDS);
    engineCommit =
        metrics.histogram(
            "etcd_disk_backend_commit_duration_seconds",
            "The latency distributions of commit called by backend.",
            DISK_SECONDS);
    logSync =
        metrics.histogram(
            "etcd_disk_wal_fsync_duration_seconds",
            "The latency distributions of fsync called by WAL.",
            DISK_SECONDS);
    disks = new DiskMetrics(metrics);
    slowApplies =
        metrics.counter(
            "etcd_server_slow_apply_total",
            "The total number of slow apply requests (likely overloaded from slow disk).");
    slowBarriers =
        metrics.counter(
            "etcd_server_slow_read_indexes_total",
            "The total number of pending read indexes not in sync with leader's or timed out.");
    barrierReaders =
        metrics.histogram(
            "metastore_read_barrier_readers", "Reads that shared a read barrier.", COUNTS);
    barrierSeconds =
        metrics.histogram(
            "metastore_read_barrier_duration_seconds", "Time to pass a read barrier.", SECONDS);
    barriersFailed =
        metrics.counter(
            "etcd_server_read_indexes_failed_total",
            "The total number of failed read indexes seen.");
    leaderChanges =
        metrics.counter(
            "etcd_server_leader_changes_seen_total", "The number of leader changes seen.");
    leases = newLeaseMetrics();
    learners = newLearnerMetrics();
    peers = new PeerMetrics(metrics);
    snapshotsInstalling =
        metrics.gauge(
            "etcd_server_snapshot_apply_in_progress_total",
            "1 if the server is applying the incoming snapshot. 0 if none.");
    storesDiffering =
        metrics.counter(
            "metastore_store_differences_total",
            "Comparisons in which members' stores differ, and reports of damaged files.");
  }

  private LeaseMetrics newLeaseMetrics() {
    return new LeaseMetrics(
        metrics.counter(
            "etcd_debugging_lease_granted_total", "The total number of granted leases."),
        metrics.counter(
            "etcd_debugging_lease_revoked_total", "The total number of revoked leases."),
        metrics.counter(
            "etcd_debugging_lease_renewed_total",
            "The number of renewed leases seen by the leader."),
        metrics.counter(
            "etcd_debugging_server_lease_expired_total", "The total number of expired leases."));
  }

  private LearnerMetrics newLearnerMetrics() {
    return new LearnerMetrics(
        metrics.gauge(
            "etcd_server_learner_promote_successes",
            "The total number of successful learner promotions while this member is leader."),
        metrics.gauge(
            "etcd_server_learner_promote_failures",
            "The total number of failed learner promotions while this member is leader.",
            "Reason"));
  }

  @Override
  public void proposed(int proposals) {
    proposerBatch.observe(proposals);
  }

  @Override
  public void autoCompacted(long revision) {
    audit.autoCompacted(revision);
  }

  @Override
  public void membersChanged(MemberCommand change, boolean certain) {
    audit.membersChanged(change, certain);
  }

  @Override
  public void proposalFailed() {
    proposalsFailed.inc();
  }

  @Override
  public void applied(int proposals, long durationNanos) {
    applyBatch.observe(proposals);
    applySeconds.observe(durationNanos / NANOS_PER_SECOND);
    if (durationNanos > SLOW_APPLY_NANOS) {
      slowApplies.inc();
    }
  }

  @Override
  public void engineCommitted(long durationNanos) {
    engineCommit.observe(durationNanos / NANOS_PER_SECOND);
  }

  @Override
  public void logSynced(long durationNanos) {
    logSync.observe(durationNanos / NANOS_PER_SECOND);
  }

  @Override
  public void diskMeasured(String disk, long freeBytes, long reserveBytes) {
    disks.measured(disk, freeBytes, reserveBytes);
  }

  /** Registers the quota: 0 bytes for etcd's default, negative for none. */
  public void quota(long bytes, LongSupplier storeBytes) {
    disks.quota(bytes, storeBytes);
  }

  @Override
  public void diskStalled(String disk, long durationNanos) {
    disks.stalled(disk, durationNanos / NANOS_PER_SECOND);
  }

  @Override
  public void readBarrierPassed(int readers, long durationNanos) {
    barrierReaders.observe(readers);
    barrierSeconds.observe(durationNanos / NANOS_PER_SECOND);
    if (durationNanos > SLOW_BARRIER_NANOS) {
      slowBarriers.inc();
    }
  }

  @Override
  public void readBarrierFailed() {
    barriersFailed.inc();
  }

  @Override
  public void leaseGranted() {
    leases.granted().inc();
  }

  @Override
  public void leaseRevoked() {
    leases.revoked().inc();
  }

  @Override
  public void leaseRenewed() {
    leases.renewed().inc();
  }

  @Override
  public void leaseExpired() {
    leases.expired().inc();
  }

  @Override
  public void leaderChanged(boolean known) {
    if (known) {
      leaderChanges.inc();
    }
  }

  @Override
  public void heartbeatAnswered(long member, long durationNanos) {
    peers.heartbeatAnswered(member, durationNanos);
  }

  @Override
  public void heartbeatFailed() {
    peers.heartbeatFailed();
  }

  @Override
  public void peerSent(long member, int bytes) {
    peers.peerSent(member, bytes);
  }

  @Override
  public void peerReceived(long member, int bytes) {
    peers.peerReceived(member, bytes);
  }

  @Override
  public void peerSendFailed(long member) {
    peers.peerSendFailed(member);
  }

  @Override
  public void peerReceiveFailed(long member) {
    peers.peerReceiveFailed(member);
  }

  @Override
  public void peerLost(long own, long member) {
    peers.peerLost(own, member);
  }

  @Override
  public void learnerNotPromoted(ErrorCode reason) {
    learners.refused().labelValues(reason.text()).inc();
  }

  @Override
  public void storesDiffer() {
    storesDiffering.inc();
  }

  @Override
  public void snapshotInstalling(boolean begins) {
    snapshotsInstalling.inc(begins ? 1 : -1);
  }

  @Override
  public void snapshotSent(long bytes) {
    backups.sent(bytes);
  }

  @Override
  public void learnerPromoted() {
    learners.promoted().inc();
  }

  @Override
  public void archived(long timeMillis) {
    archive.complete(timeMillis);
  }

  @Override
  public void archiveSnapshotWritten(long bytes, long timeMillis) {
    archive.snapshot(bytes, timeMillis);
  }

  @Override
  public void archiveFailing(boolean failing) {
    archive.failing(failing);
  }

  @Override
  public void archiveDamaged() {
    archive.damaged();
  }

  @Override
  public void newestSnapshot(long bytes, long timeMillis) {
    backups.newest(bytes, timeMillis);
  }

  @Override
  public void snapshotSaved(String file) {
    audit.snapshotSaved(file);
  }

  @Override
  public void snapshotFailed(String reason) {
    backups.failed();
    audit.snapshotFailed(reason);
  }
}
