package io.metastore.raft;

import io.metastore.api.backup.BackupPlan;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.backup.location.Location;
import io.metastore.core.member.MemberTable;
import io.metastore.core.message.Descent;
import io.metastore.core.message.MemberListRequest;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.StoredDescent;
import io.metastore.raft.archive.ScheduledSnapshots;
import io.metastore.raft.archive.SnapshotFiles;
import io.metastore.raft.archive.SnapshotLayout;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.StartException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Connection of a member's parts to its plans for backups. Immutable. */
record Backups(List<BackupPlan> plans) {
  /**
   * Checks the plans, and adds the archive in the options.
   *
   * @throws StartException if a plan can never work. An outage of its target is no such reason
   */
  static Backups of(List<BackupPlan> plans, NodeOptions options, boolean instance)
      throws StartException {
    if (plans.stream().map(BackupPlan::isArchive).distinct().count() < plans.size()) {
      throw new StartException("a member has at most one archive and one plan of snapshots");
    }
    for (BackupPlan plan : plans) {
      if (plan.restoresLostCluster() && !instance) {
        throw new StartException(
            "only a cluster with automatic membership restores itself from its archive");
      }
      try {
        var _ = Location.of(plan.target());
      } catch (IllegalArgumentException e) {
        throw new StartException("the target of backups cannot be used: " + e.getMessage(), e);
      }
    }
    plans.forEach(plan -> BackupDoubts.warn(plan, options.member()));
    return new Backups(List.copyOf(plans));
  }

  Optional<BackupPlan> archive() {
    return plans.stream().filter(BackupPlan::isArchive).findFirst();
  }

  /** Forks the schedules. The log must be running. */
  void start(RaftNode node, NodeOptions options, long clusterId) {
    for (BackupPlan plan : plans) {
      SnapshotLayout layout =
          plan.isArchive()
              ? node.replication.archiver().orElseThrow().snapshots(node.upkeep.checkpoints())
              : new SnapshotFiles(
                  plan,
                  new SnapshotFiles.Source(
                      options.member().name(),
                      clusterId,
                      () -> descent(node),
                      () -> node.views.state().revision(),
                      name -> hasDeparted(node, name),
                      node.upkeep.clientSnapshots()::writeNow),
                  options.metrics());
      var schedule =
          new ScheduledSnapshots(
              plan, layout, timeout -> current(node, timeout), node.replication.clock());
      if (plan.isArchive()) {
        // The next leader would begin the same snapshot, and slow its own disk down too.
        node.guards.handover().tolerateSlownessWhile(schedule::isSaving);
      }
      schedule.start(node.lifecycle.scope());
    }
  }

  /** A store that differs from those of other members must not become a snapshot. */
  private static CompletableFuture<?> current(RaftNode node, Duration timeout) {
    try (PublishedView view = node.views.acquire()) {
      if (MemberTable.list(view.view()).isEmpty()) {
        // The cluster is not founded yet, so a snapshot would belong to no history.
        return CompletableFuture.failedFuture(MetastoreException.of(ErrorCode.NO_LEADER));
      }
    }
    return node.views.isDistrusted()
        ? CompletableFuture.failedFuture(MetastoreException.of(ErrorCode.CORRUPT))
        : node.cluster()
            .memberList(MemberListRequest.newBuilder().setLinearizable(true).build(), timeout);
  }

  private static Descent descent(RaftNode node) {
    try (PublishedView view = node.views.acquire()) {
      return StoredDescent.of(view.view());
    }
  }

  private static boolean hasDeparted(RaftNode node, String name) {
    try (PublishedView view = node.views.acquire()) {
      return node.isInstance()
          && MemberTable.list(view.view()).stream()
              .noneMatch(member -> member.getName().equals(name));
    }
  }
}
