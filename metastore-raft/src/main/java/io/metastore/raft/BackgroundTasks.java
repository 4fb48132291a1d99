package io.metastore.raft;

import io.metastore.core.keyindex.KeyIndexer;
import io.metastore.core.reply.LargeReplies;
import io.metastore.core.task.TaskScope;
import io.metastore.core.task.Ticks;
import io.metastore.raft.divergence.DivergenceCheck;
import io.metastore.raft.join.ClusterProbe;
import io.metastore.raft.maintenance.DiskGuard;
import io.metastore.raft.maintenance.GuardedMember;
import io.metastore.raft.maintenance.LogDemand;
import io.metastore.raft.maintenance.SpaceGuard;
import io.metastore.raft.maintenance.StoreGuard;
import io.metastore.raft.maintenance.StoreMaintenance;
import io.metastore.raft.membership.ClusterLog;
import io.metastore.raft.options.DivergenceOptions;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.peer.PeerHealthLog;
import io.metastore.raft.ratis.RatisMembership;
import io.metastore.raft.snapshot.StoreReplacement;
import java.util.function.Consumer;

/** Forks the tasks of a member that are not on the way of a write. Stateless. */
final class BackgroundTasks {
  private BackgroundTasks() {}

  /**
   * Forks all tasks. The log must be running.
   *
   * @param failed receives a failure that must stop the member
   */
  static void start(
      TaskScope scope,
      NodeParts parts,
      StoreReplacement replacement,
      ClusterProbe probe,
      Consumer<Throwable> failed) {
    startForCluster(scope, parts);
    startForStore(scope, parts);
    startGuards(scope, parts, replacement, failed);
    parts.membership.startProbing(scope, probe);
  }

  private static void startForCluster(TaskScope scope, NodeParts parts) {
    NodeOptions options = parts.options;
    scope.fork("log-mark", parts.directory.logMark()::writeLoop);
    scope.fork("deposed-leaders", parts.log::abandonDeposedLoop);
    scope.fork("catch-up-gate", parts.catchUp::run);
    scope.fork("startup", parts.startup::run);
    ClusterLog cluster = new RatisMembership(parts.ratis);
    scope.fork(
        "cluster-clock",
        () ->
            parts.clock.run(
                parts.peers, () -> cluster.configuration().members(), parts.log::status));
    parts.membership.start(scope);
    parts.storeSnapshots.start(scope);
    long self = parts.directory.identity().memberId();
    new PeerHealthLog(
            options.member().name(),
            options.tuning().leaderMissedWithin(),
            member -> options.metrics().peerLost(self, member))
        .start(
            scope,
            () ->
                new PeerHealthLog.Observation(
                    parts.log.status().leaderId(), parts.ratis.followers().silentMillis()));
  }

  private static void startForStore(TaskScope scope, NodeParts parts) {
    scope.fork("replies", Ticks.every(LargeReplies.TICK, parts.readers.replies::tick));
    parts.watches.start(scope);
    LogDemand demand =
        new LogDemand(
            parts.log, parts.flusher, parts.engine, parts.archiver, parts.directory.log());
    parts.flusher.start(scope, demand.retention()::flushed);
    if (parts.archiver != null) {
      parts.archiver.start(scope);
    }
    parts.compactor.start(scope, parts.applyLoop::applyMaintenance, parts.flusher::removed);
    parts.countIndexer.start(scope, parts.applyLoop::applyMaintenance);
    new KeyIndexer(parts.views::acquire, parts.views.operations(), System::nanoTime)
        .start(scope, parts.applyLoop::applyMaintenance);
    // A platform thread: at the start of a leadership it reads all leases from the engine.
    scope.forkPlatform("lease-expirer", parts.leaseExpirer::run);
    new StoreMaintenance(
            parts.store,
            parts.log::status,
            () -> parts.views.state().revision(),
            parts.quota,
            parts.options.metrics())
        .start(parts.options.maintenance(), parts.contents, scope);
  }

  private static void startGuards(
      TaskScope scope, NodeParts parts, StoreReplacement replacement, Consumer<Throwable> failed) {
    NodeOptions options = parts.options;
    String name = options.member().name();
    DivergenceOptions divergence = options.maintenance().divergence();
    var check =
        new DivergenceCheck(
            parts.directory.identity().memberId(),
            parts.stateMachine.digests(),
            parts.hashes,
            parts.tables,
            parts.peers::ask,
            divergence.atStart());
    var member =
        new GuardedMember(
            parts.ratis,
            parts.log,
            parts.membership,
            parts.views,
            parts.watches,
            parts.disks,
            options.metrics());
    new StoreGuard(
            name,
            divergence,
            parts.directory.path(),
            member,
            new StoreGuard.Checks(check, parts.hashes, parts.tables),
            replacement,
            failed)
        .start(scope);
    new DiskGuard(name, options.tuning().electionTimeout(), member, parts.leaseExpirer)
        .start(scope);
    new SpaceGuard(name, member, parts.store, parts.engine, parts.flusher).start(scope);
  }
}
