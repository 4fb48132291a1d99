package io.metastore.raft;

import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.memory.MemoryShare;
import io.metastore.core.AuthFacade;
import io.metastore.core.ReplicatedStore;
import io.metastore.core.apply.ApplyListeners;
import io.metastore.core.apply.PublishedStore;
import io.metastore.core.apply.StateMachine;
import io.metastore.core.auth.token.TokenTable;
import io.metastore.core.backup.send.SnapshotSender;
import io.metastore.core.compact.Compactor;
import io.metastore.core.consensus.Backlog;
import io.metastore.core.consensus.Consensus;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.count.CountIndex;
import io.metastore.core.count.CountIndexer;
import io.metastore.core.count.CountLimits;
import io.metastore.core.lease.LeaseExpirer;
import io.metastore.core.lease.LeaseRenewer;
import io.metastore.core.member.MemberTable;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.quota.ContentSize;
import io.metastore.core.quota.Quota;
import io.metastore.core.task.ScopeTimer;
import io.metastore.core.task.TaskScope;
import io.metastore.core.watch.WatchHub;
import io.metastore.core.watch.WatchHubOptions;
import io.metastore.raft.apply.ApplyLoop;
import io.metastore.raft.apply.Flusher;
import io.metastore.raft.apply.ReplaceableEngine;
import io.metastore.raft.archive.Archiver;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.directory.NodeStorage;
import io.metastore.raft.disk.MemberDisks;
import io.metastore.raft.divergence.TableHashes;
import io.metastore.raft.divergence.WholeHashes;
import io.metastore.raft.lifecycle.CatchUpGate;
import io.metastore.raft.lifecycle.CloseSequence;
import io.metastore.raft.lifecycle.Startup;
import io.metastore.raft.log.Proposer;
import io.metastore.raft.log.ReadBarrier;
import io.metastore.raft.maintenance.VersionGuard;
import io.metastore.raft.membership.Membership;
import io.metastore.raft.options.ArchiveOptions;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.StartException;
import io.metastore.raft.peer.ClusterClock;
import io.metastore.raft.peer.PeerClient;
import io.metastore.raft.ratis.RatisLogReader;
import io.metastore.raft.ratis.RatisMembership;
import io.metastore.raft.ratis.RatisRaftLog;
import io.metastore.raft.ratis.RatisServer;
import io.metastore.raft.snapshot.StoreSnapshots;
import io.metastore.raft.transport.LocalPeer;
import io.metastore.raft.transport.PeerAddress;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Parts of a member. The constructor creates them in the order in which they need each other;
 * {@link Lifecycle} starts and closes them.
 *
 * <p>Immutable. Each part says which threads may use it.
 */
final class NodeParts {
  /** Longest time that a closing member waits for running proposals and a new leader. */
  static final Duration DRAIN_MAX = Duration.ofMillis(1500);

  private static final Duration LEASE_CHECKPOINT_INTERVAL = Duration.ofMinutes(5);

  /** Limits the time by which a token can outlive its TTL on a member that lags. */
  private static final int BARRIERS_PER_TOKEN_TTL = 60;

  /** Clients accept messages that are this much longer than the largest request, as in etcd. */
  private static final int RECEIVE_OVERHEAD_BYTES = 512 * 1024;

  final NodeOptions options;
  final DataDirectory directory;
  final MemoryBudget memory;
  final MemberDisks disks;
  final ScopeTimer timer;
  final ClusterClock clock = new ClusterClock(InstantSource.system(), System::nanoTime);
  final CompletableFuture<Throwable> timerFailure = new CompletableFuture<>();
  final ReplaceableEngine engine;
  final PublishedStore views;
  final Flusher flusher;
  final RatisServer ratis;
  final RatisRaftLog log;
  final PeerClient peers;
  final Proposer proposer;
  final ReadBarrier barrier;
  final Consensus consensus;
  private final ReadBarrier ownBarrier;
  final CatchUpGate catchUp;
  final Startup startup;
  final Compactor compactor;
  final CountIndexer countIndexer;
  final WatchHub watches;
  final LeaseExpirer leaseExpirer;
  final Membership membership;
  final ContentSize contents;
  final Quota quota;
  final Readers readers;
  final SnapshotSender snapshots;
  final StoreSnapshots storeSnapshots;
  final ReplicatedStore store;
  final AuthFacade auth;
  final StateMachine stateMachine;
  final ApplyLoop applyLoop;
  final @Nullable Archiver archiver;
  final WholeHashes hashes;
  final TableHashes tables;

  /**
   * Opens the engine and creates the parts around it.
   *
   * @param localPeer this member's end of connections to others
   * @param closing gets a step for each part that this constructor opens, also if it fails later
   * @throws StartException if the member's data cannot be used
   */
  NodeParts(
      NodeOptions options, DataDirectory directory, LocalPeer localPeer, CloseSequence closing)
      throws IOException, StartException {
    this.options = options;
    this.directory = directory;
    memory = new MemoryBudget(options.tuning().memoryBytes());

    // The store: the state machine writes, all other parts read the published views.
    disks = MemberDisks.of(directory);
    engine =
        new ReplaceableEngine(
            NodeStorage.open(options.engine(), directory, memory.bytes()),
            options.metrics(),
            disks.store());
    closing.add("engine", engine::close);
    readers = new Readers(options, memory, engine);
    views = PublishedStore.open(engine, readers.disk);
    closing.add("state machine", views::close);
    flusher = new Flusher(engine, views);
    timer = startTimer(closing);

    // The log and the other members. These parts work once the Ratis server runs.
    ratis =
        new RatisServer(
            options,
            directory,
            isAlone(),
            localPeer,
            disks.log(),
            () -> disks.work() && !views.isDistrusted());
    log = newLog();
    peers = new PeerClient(ratis::link, ratis::address);
    proposer = newProposer();
    barrier =
        new ReadBarrier(
            log, timer, Readers.WAITING_MAX, options.tuning().requestTimeout(), options.metrics());
    consensus = new Consensus(proposer, barrier, log::status, clock);
    ownBarrier = new ReadBarrier(log, timer, 1, options.tuning().peerTimeout(), NodeMetrics.NONE);
    catchUp = newCatchUpGate();
    startup = newStartup();
    membership = newMembership();

    // Parts that follow the contents of the store.
    compactor = new Compactor(views::acquire, System::nanoTime, CountIndex::allowsPurge);
    countIndexer = new CountIndexer(views::acquire, System::nanoTime, CountLimits.of(memory));
    watches = newWatchHub();
    leaseExpirer = newLeaseExpirer();
    TokenTable tokens = newTokenTable();

    // The API for clients.

    snapshots = newSnapshotSender();
    contents = new ContentSize(views::acquire, this::readersHoldViews, System::nanoTime);
    quota = newQuota();
    storeSnapshots =
        new StoreSnapshots(engine, directory.folders().snapshots(), StoreSnapshots.IDLE_MAX);
    store = newStore();
    auth = new AuthFacade(views, consensus, store, tokens);

    stateMachine = newStateMachine(tokens);
    applyLoop = new ApplyLoop(stateMachine, flusher, options.metrics());
    hashes = new WholeHashes(revision -> readers.hash(views, revision));
    tables = new TableHashes(views, stateMachine.digests(), System::nanoTime);
    archiver = options.maintenance().archive().map(this::newArchiver).orElse(null);
  }

  /** Starts the timer in a scope of its own: the close after a failed task needs timeouts. */
  private ScopeTimer startTimer(CloseSequence closing) {
    TaskScope scope = TaskScope.open(options.member().name(), timerFailure::complete);
    closing.add("timer", scope);
    return ScopeTimer.start(scope);
  }

  private RatisRaftLog newLog() {
    return new RatisRaftLog(
        ratis,
        timer,
        options.tuning().peerTimeout(),
        options.tuning().electionTimeout(),
        memory.bytes(MemoryShare.ENTRIES),
        clock::micros);
  }

  private StateMachine newStateMachine(TokenTable tokens) {
    return StateMachine.of(
        engine,
        views,
        proposer,
        new ApplyListeners(
            List.of(
                (view, changes) -> compactor.published(view.state(), views.operations().changes()),
                countIndexer::published,
                watches,
                auth),
            leaseExpirer,
            tokens::applied,
            () -> {
              VersionGuard.changed(views, directory);
              membership.changed();
            }),
        memory);
  }

  private Membership newMembership() {
    return new Membership(
        options, directory.identity(), new RatisMembership(ratis), consensus, views, peers, timer);
  }

  private Startup newStartup() {
    return new Startup(
        options, directory.path(), catchUp, views, log, new RatisLogReader(ratis), ratis::isIntact);
  }

  private CatchUpGate newCatchUpGate() {
    Duration share = options.tuning().tokenTtl().dividedBy(BARRIERS_PER_TOKEN_TTL);
    Duration interval = Collections.max(List.of(share, options.tuning().electionTimeout()));
    return new CatchUpGate(ownBarrier, views, () -> log.status().hasLeader(), timer, interval);
  }

  private TokenTable newTokenTable() {
    return new TokenTable(options.tuning().tokenTtl(), System::nanoTime, catchUp::lagNanos);
  }

  private Quota newQuota() {
    long bytes = options.maintenance().quotaBytes();
    return new Quota(bytes, () -> engine.sizes().totalBytes(), System::nanoTime, contents);
  }

  private boolean readersHoldViews() {
    return readers.replies.holdsViews() || snapshots.backlog().bytes() > 0;
  }

  private SnapshotSender newSnapshotSender() {
    return new SnapshotSender(
        options.member().name(),
        views::acquire,
        directory.identity()::clusterId,
        directory.path(),
        memory.bytes(MemoryShare.SNAPSHOT_SORT),
        options.metrics());
  }

  private Archiver newArchiver(ArchiveOptions archive) {
    return new Archiver(
        archive,
        new Archiver.Source(
            options.member().name(),
            directory.identity().clusterId(),
            directory.identity().memberId(),
            directory.path(),
            new RatisLogReader(ratis),
            views,
            () -> log.status().isLeader()),
        clock,
        options.metrics());
  }

  /** Sends a request for a snapshot or its pieces. A store that needs one is not current. */
  CompletableFuture<PeerResponse> askForSnapshot(
      PeerAddress address, PeerRequest.Builder request, Duration timeout) {
    if (request.hasSnapshotBegin()) {
      startup.fellBehind();
    }
    return peers.ask(address, request, timeout);
  }

  /** Closes the read barriers, and ends the waits that depend on them. */
  void closeBarriers() {
    startup.close();
    catchUp.close();
    ownBarrier.close();
    barrier.close();
  }

  /** Returns the sizes of what waits in memory. */
  List<Backlog> backlogs() {
    List<Backlog> backlogs = new ArrayList<>(watches.backlogs());
    backlogs.add(proposer.backlog());
    backlogs.add(log.backlog());
    backlogs.add(ratis.backlog());
    backlogs.add(applyLoop.backlog());
    backlogs.addAll(readers.replies.backlogs());
    backlogs.add(snapshots.backlog());
    backlogs.add(storeSnapshots.backlog());
    return backlogs;
  }

  /** Returns the receiver of the member's measurements. */
  NodeMetrics metrics() {
    return options.metrics();
  }

  /** Returns true if this member is the only one of its cluster, as far as it knows. */
  private boolean isAlone() {
    try (PublishedView view = views.acquire()) {
      return directory.identity().founders().size() == 1
          && options.cluster().initialCluster().size() == 1
          && MemberTable.list(view.view()).size() <= 1;
    }
  }

  private Proposer newProposer() {
    // Identifies this run of the member; never 0.
    long origin = new SecureRandom().nextLong() | 1L;
    return new Proposer(
        log,
        origin,
        options.tuning().limits().proposalQueueMax(),
        memory.bytes(MemoryShare.PROPOSALS),
        DRAIN_MAX,
        options.tuning().leaderMissedWithin(),
        options.metrics());
  }

  private WatchHub newWatchHub() {
    return WatchHub.open(
        views,
        revision -> consensus.status().header(revision),
        WatchHubOptions.of(
            options.tuning().watchProgressInterval(),
            options.tuning().limits().requestBytesMax() + RECEIVE_OVERHEAD_BYTES),
        memory.bytes(MemoryShare.WATCHES));
  }

  private LeaseExpirer newLeaseExpirer() {
    return new LeaseExpirer(
        consensus,
        views::acquire,
        options.tuning().electionTimeout(),
        options.tuning().leaseCheckpoints() ? LEASE_CHECKPOINT_INTERVAL : Duration.ZERO,
        System::nanoTime,
        options.metrics());
  }

  private ReplicatedStore newStore() {
    return new ReplicatedStore(
        new ReplicatedStore.Parts(
            views,
            consensus,
            watches,
            new LeaseRenewer(consensus, leaseExpirer, peers, timer, options.metrics()),
            readers.scans,
            new ReplicatedStore.Maintenance(engine::sizes, compactor, quota, snapshots),
            new ReplicatedStore.Settings(
                LeaseExpirer.ttlSecondsMin(options.tuning().electionTimeout()),
                options.tuning().limits().requestBytesMax(),
                options.tuning().limits().txnOpsMax(),
                options.serverVersion(),
                memory.bytes(MemoryShare.REPLY),
                options.tuning().limits().keyBytesMax())),
        readers.replies);
  }
}
