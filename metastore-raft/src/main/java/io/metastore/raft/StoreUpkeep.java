package io.metastore.raft;

import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.memory.MemoryShare;
import io.metastore.core.MetadataStore;
import io.metastore.core.ReplicatedStore;
import io.metastore.core.apply.PublicationListener;
import io.metastore.core.apply.PublishedStore;
import io.metastore.core.apply.StateMachine;
import io.metastore.core.backup.send.SnapshotSender;
import io.metastore.core.backup.store.StoreCheckpoints;
import io.metastore.core.compact.Compactor;
import io.metastore.core.consensus.Consensus;
import io.metastore.core.count.CountIndex;
import io.metastore.core.count.CountIndexer;
import io.metastore.core.count.CountLimits;
import io.metastore.core.keyindex.KeyIndexer;
import io.metastore.core.message.AlarmType;
import io.metastore.core.prefixquota.QuotaRecounter;
import io.metastore.core.quota.Alarms;
import io.metastore.core.quota.ContentSize;
import io.metastore.core.quota.MemoryGuard;
import io.metastore.core.quota.Quota;
import io.metastore.core.reply.LargeReplies;
import io.metastore.core.task.ScopeTimer;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.apply.ApplyLoop;
import io.metastore.raft.apply.Flusher;
import io.metastore.raft.apply.LogRetention;
import io.metastore.raft.apply.ReplaceableEngine;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.directory.StoreFolders;
import io.metastore.raft.lifecycle.CloseSequence;
import io.metastore.raft.maintenance.Erasure;
import io.metastore.raft.maintenance.HistoryLimit;
import io.metastore.raft.maintenance.LogDemand;
import io.metastore.raft.maintenance.StoreMaintenance;
import io.metastore.raft.options.EngineOptions;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.StartException;
import io.metastore.raft.ratis.RatisRaftLog;
import io.metastore.raft.snapshot.CopyProgress;
import io.metastore.raft.snapshot.SnapshotInstaller;
import io.metastore.raft.snapshot.StoreReplacement;
import io.metastore.raft.snapshot.StoreSnapshots;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Work of a member on its own store: flushes, compaction, indexes, the quota and snapshots.
 * Thread-safe.
 */
final class StoreUpkeep {
  private static final Logger LOG = LoggerFactory.getLogger(StoreUpkeep.class);
  private static final Duration LOOK_INTERVAL = Duration.ofMillis(100);

  private final NodeOptions options;
  private final DataDirectory directory;
  private final boolean defaultHistory;
  private final StoreFolders folders;
  private final boolean replica;
  private final MemoryBudget memory;
  private final ReplaceableEngine engine;
  private final PublishedStore views;
  private final Flusher flusher;
  private final Compactor compactor;
  private final CountIndexer countIndexer;
  private final StoreCheckpoints checkpoints;
  private final SnapshotSender clientSnapshots;
  private final StoreSnapshots peerSnapshots;
  private final ContentSize contents;
  private final Quota quota;
  private final MemoryGuard memoryGuard;
  private final QuotaRecounter quotaRecounter;
  private final LargeReplies replies;
  private final Consensus.Log proposals;
  private final CompletableFuture<Erasure> erasure = new CompletableFuture<>();
  // Set during the start.
  private volatile CopyProgress copy = new CopyProgress();

  StoreUpkeep(
      NodeStart start,
      MemoryBudget memory,
      ReplaceableEngine engine,
      PublishedStore views,
      LargeReplies replies,
      Replication replication,
      ScopeTimer timer) {
    this.options = start.options();
    this.directory = start.directory();
    this.defaultHistory = start.defaultHistory();
    this.folders = directory.folders();
    this.replica = directory.identity().replica();
    this.memory = memory;
    this.engine = engine;
    this.views = views;
    this.replies = replies;
    this.proposals = replication.consensus().log();
    flusher = new Flusher(engine, views);
    compactor =
        new Compactor(
            views::acquire,
            System::nanoTime,
            CountIndex::allowsPurge,
            () -> engine.sizes().totalBytes());
    countIndexer = new CountIndexer(views::acquire, System::nanoTime, CountLimits.of(memory));
    checkpoints =
        new StoreCheckpoints(
            options.engine().provider(),
            engine,
            directory.path(),
            directory.identity().clusterId(),
            replication.clock(),
            engine.damage()::suspect);
    clientSnapshots =
        new SnapshotSender(
            options.member().name(),
            views::acquire,
            directory.identity()::clusterId,
            directory.path(),
            memory.pool(MemoryShare.SNAPSHOT_SORT),
            options.metrics());
    clientSnapshots.use(checkpoints);
    peerSnapshots =
        new StoreSnapshots(
            engine,
            engine.damage(),
            options.engine().provider().name(),
            folders.snapshots(),
            StoreSnapshots.IDLE_MAX);
    BooleanSupplier viewsHeld = () -> replies.holdsViews() || clientSnapshots.backlog().bytes() > 0;
    contents = new ContentSize(views::acquire, viewsHeld, System::nanoTime);
    // A replica has no quota, because its alarm would stop the puts of the whole cluster.
    long quotaBytes = replica ? Quota.UNLIMITED : options.maintenance().quotaBytes();
    quota =
        new Quota(
            quotaBytes,
            this::usedBytes,
            System::nanoTime,
            contents,
            () -> erasure.thenCompose(Erasure::request));
    memoryGuard = newMemoryGuard();
    quotaRecounter = new QuotaRecounter(views::acquire, replication.consensus(), timer);
  }

  private long usedBytes() {
    try {
      return engine.sizes().totalBytes() - engine.blobGarbageBytes();
    } catch (IllegalStateException closed) {
      return 0; // a write to a stopped member fails at its proposal, with the right error
    }
  }

  /** The guard goes by the heap, because a budget bounds the work of a member, not its contents. */
  private MemoryGuard newMemoryGuard() {
    boolean onHeap = options.engine().provider().keepsDataOnHeap();
    return new MemoryGuard(
        MemoryBudget.ofHeap().bytes(),
        onHeap ? this::usedBytes : null,
        views::acquire,
        System::nanoTime);
  }

  /** Returns the parts that serve the maintenance requests of clients. */
  ReplicatedStore.Maintenance maintenance() {
    return new ReplicatedStore.Maintenance(
        engine::sizes, compactor, quota, memoryGuard, clientSnapshots, quotaRecounter::whenCounted);
  }

  /** Returns the parts that follow each published view. */
  List<PublicationListener> listeners() {
    return List.of(
        (view, changes) -> compactor.published(view.state(), views.operations().changes()),
        countIndexer::published);
  }

  /**
   * Returns the means to replace the store by that of another member.
   *
   * @param closing gets the step that discards an unfinished transfer
   */
  StoreReplacement newReplacement(
      Replication replication, StateMachine stateMachine, TaskScope scope, CloseSequence closing)
      throws IOException, StartException {
    EngineOptions kind = options.engine();
    SnapshotInstaller installer =
        new SnapshotInstaller(
            replication::askForSnapshot,
            folders,
            kind.provider(),
            kind.settings(),
            memory,
            options.metrics());
    copy = installer.progress();
    closing.add("snapshot", installer::discard);
    var followers = new StoreReplacement.Parts(engine, stateMachine, compactor, flusher);
    return new StoreReplacement(
        installer,
        folders.current(),
        followers,
        scope,
        replica,
        replication.readiness()::fellBehind);
  }

  /** Forks the tasks. The log must be running. */
  void start(
      TaskScope scope,
      ApplyLoop applyLoop,
      LogDemand demand,
      MetadataStore store,
      boolean instance) {
    RatisRaftLog log = demand.log();
    LogRetention retention = demand.retention();
    peerSnapshots.start(scope);
    boolean onHeap = options.engine().provider().keepsDataOnHeap();
    var files = new Erasure.Store(engine, onHeap, views, folders, this::wantViews);
    erasure.complete(new Erasure(files, demand, proposals, scope));
    // A platform thread: it scans the engine.
    scope.forkPlatformRetrying("memory-guard", scope.outlastingDamage(memoryGuard::run));
    // A platform thread, for the same reason.
    scope.forkPlatformRetrying(
        "quota-count", scope.outlastingDamage(() -> quotaRecounter.run(views::isDistrusted)));
    if (views.isDistrusted()) {
      // A damaged engine may fail each write, which would end its rebuild.
      scope.fork(
          "upkeep",
          () -> {
            while (views.isDistrusted()) {
              TaskScope.pause(LOOK_INTERVAL.toNanos());
            }
            startWriters(scope, applyLoop, retention);
          });
    } else {
      startWriters(scope, applyLoop, retention);
    }
    var past = HistoryLimit.past(directory, views, defaultHistory);
    new StoreMaintenance(store, log::status, views, quota, options.metrics(), past)
        .start(options.maintenance(), contents, log::leadsReplicas, instance, scope);
  }

  private void startWriters(TaskScope scope, ApplyLoop applyLoop, LogRetention retention) {
    flusher.start(scope, retention::flushed);
    compactor.start(scope, applyLoop::applyMaintenance, this::purged);
    countIndexer.start(scope, applyLoop::applyMaintenance);
    new KeyIndexer(views::acquire, views.operations(), System::nanoTime)
        .start(scope, applyLoop::applyMaintenance);
  }

  /** Ends the present lists and snapshots once their clients are stuck. They keep removed data. */
  private void wantViews() {
    replies.wantViews();
    clientSnapshots.wantViews();
  }

  private void purged(boolean awaited) {
    flusher.removed(awaited);
    if (Alarms.isRaised(views.state().alarms(), AlarmType.NOSPACE)) {
      wantViews();
    }
    // No writes come that would make the engine free the space.
    if (quota.awaitsSpace(views.state())) {
      var _ =
          engine
              .reclaimSpace()
              .whenComplete(
                  (done, failure) -> {
                    if (failure != null) {
                      LogLine.warn(LOG)
                          .addKeyValue("error", failure.toString())
                          .log(
                              "cannot free the space of compacted data; a defragmentation tries again");
                    }
                  });
    }
  }

  CopyProgress copy() {
    return copy;
  }

  long quotaBytes() {
    return quota.bytes();
  }

  Flusher flusher() {
    return flusher;
  }

  StoreCheckpoints checkpoints() {
    return checkpoints;
  }

  SnapshotSender clientSnapshots() {
    return clientSnapshots;
  }

  StoreSnapshots peerSnapshots() {
    return peerSnapshots;
  }
}
