package io.metastore.raft.simulation;

import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.memory.MemoryShare;
import io.metastore.core.ReplicatedStore;
import io.metastore.core.apply.ApplyListeners;
import io.metastore.core.apply.PublishedStore;
import io.metastore.core.apply.StateMachine;
import io.metastore.core.backup.send.SnapshotSender;
import io.metastore.core.compact.Compactor;
import io.metastore.core.consensus.Consensus;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.lease.LeaseExpirer;
import io.metastore.core.lease.LeasePeers;
import io.metastore.core.lease.LeaseRenewer;
import io.metastore.core.quota.MemoryGuard;
import io.metastore.core.quota.Quota;
import io.metastore.core.reply.LargeReplies;
import io.metastore.core.task.ScopeTimer;
import io.metastore.core.task.TaskScope;
import io.metastore.core.watch.WatchHub;
import io.metastore.core.watch.WatchHubOptions;
import io.metastore.raft.PeerServices;
import io.metastore.raft.apply.ApplyLoop;
import io.metastore.raft.apply.Flusher;
import io.metastore.raft.apply.StoreDamage;
import io.metastore.raft.log.Proposer;
import io.metastore.raft.log.ReadBarrier;
import io.metastore.raft.membership.Membership;
import io.metastore.raft.peer.PeerClient;
import io.metastore.raft.simulation.Step.Kind;
import io.metastore.raft.snapshot.StoreSnapshots;
import io.metastore.raft.transport.Greeting;
import io.metastore.raft.transport.LocalPeer;
import io.metastore.raft.transport.PeerLink;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Member that runs: the product's classes, composed as in a real one, on a simulated log and disk.
 */
final class Member {
  /** Timeout of requests. It is longer than an election takes. */
  static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** Long enough for a checkpoint to record less. */
  static final long TTL_SECONDS = 2;

  private static final Duration ELECTION = Duration.ofNanos(Cluster.ELECTION_NANOS);
  private static final Duration CHECKPOINT_INTERVAL = Duration.ofMillis(1100);
  private static final long FLUSH_INTERVAL_NANOS = Duration.ofMillis(50).toNanos();

  /** No snapshot is sent. */
  private static final SnapshotSender SNAPSHOTS =
      new SnapshotSender(
          "simulation",
          () -> {
            throw new UnsupportedOperationException("snapshots are not simulated");
          },
          () -> 1,
          Path.of("."),
          MemoryBudget.ofHeap().pool(MemoryShare.SNAPSHOT_SORT),
          NodeMetrics.NONE);

  private static final LocalPeer OWN_END = LocalPeer.unsecured(new Greeting(1, 1));

  final Machine machine;
  final ScopeTimer timer;
  final MemberLog log;
  final ReplicatedStore store;
  final PublishedStore views;
  final Membership membership;
  private final Proposer proposer;
  private final ReadBarrier barrier;
  private final ApplyLoop applyLoop;
  private final WatchHub hub;
  private final Function<byte[], CompletableFuture<byte[]>> service;
  private final TaskScope scope = TaskScope.open("member");
  private final Cluster cluster;
  private final int number;
  // True from the moment at which the member refuses calls, because it stops.
  boolean closing;
  // Newest revision that a client has seen here.
  long seenRevision;

  /** Opens the store and starts all tasks. Runs on the member's machine. */
  Member(
      Cluster cluster,
      int number,
      Machine machine,
      Invariants invariants,
      Program program,
      boolean checkpoints,
      SplittableRandom random) {
    this.cluster = cluster;
    this.number = number;
    this.machine = machine;
    timer = ScopeTimer.start(scope);
    SimulatedDisk disk = cluster.disk(number);
    views = PublishedStore.open(disk);
    LeaseExpirer[] expirer = new LeaseExpirer[1];
    log =
        new MemberLog(
            cluster,
            number,
            machine,
            timer,
            views.state().appliedIndex(),
            random.nextLong() | 1,
            () -> expirer[0].wake());
    proposer = log.proposer;
    barrier = new ReadBarrier(log, timer, 1 << 10, TIMEOUT, NodeMetrics.NONE);
    Consensus consensus = new Consensus(proposer, barrier, log::status, InstantSource.system());
    expirer[0] =
        new LeaseExpirer(
            consensus,
            views::acquire,
            ELECTION,
            checkpoints ? CHECKPOINT_INTERVAL : Duration.ZERO,
            Hooks::nanoTime,
            NodeMetrics.NONE);
    hub =
        WatchHub.open(
            views,
            revision -> consensus.status().header(revision),
            WatchHubOptions.of(Duration.ofMinutes(10), 1 << 20),
            MemoryBudget.ofHeap());
    // It never connects, because its calls go to Hooks.ask.
    PeerLink link = new PeerLink("simulation", OWN_END, timer, TIMEOUT);
    PeerClient peers = new PeerClient(() -> link, this::address);
    membership =
        new Membership(
            Identities.options(number),
            cluster.identities.identity(number),
            new MemberConfiguration(cluster, number, log),
            consensus,
            views,
            peers,
            timer);
    StateMachine stateMachine =
        StateMachine.of(
            disk,
            views,
            proposer.outcomes(),
            new ApplyListeners(
                List.of(
                    hub, (view, changes) -> invariants.published(machine, view.state(), changes)),
                changes -> {
                  invariants.leasesChanged(changes);
                  expirer[0].applied(changes);
                },
                changes -> {},
                membership::changed),
            MemoryBudget.ofHeap());
    Flusher flusher = new Flusher(disk, views);
    applyLoop = new ApplyLoop(stateMachine, flusher, NodeMetrics.NONE);
    service =
        PeerServices.of(
            new LeaseRenewer(consensus, expirer[0], LeasePeers.NONE, timer, NodeMetrics.NONE),
            membership,
            new StoreSnapshots(
                disk, new StoreDamage(), "memory", Path.of("."), StoreSnapshots.IDLE_MAX),
            stateMachine);
    store =
        newStore(
            consensus,
            hub,
            new LeaseRenewer(consensus, expirer[0], peers, timer, NodeMetrics.NONE));
    start(program, expirer[0], flusher);
  }

  private void start(Program program, LeaseExpirer expirer, Flusher flusher) {
    machine.member = this;
    Hooks.fork(scope, "commit", applyLoop::run);
    Hooks.fork(scope, "proposal-sweeper", proposer.sweeper());
    Hooks.fork(scope, "propose", proposer::run);
    if (program.has(Kind.REPLACE)) {
      membership.start(scope);
    }
    if (program.has(Kind.WATCH) || program.has(Kind.LOCK)) {
      hub.start(scope);
    }
    Hooks.fork(scope, "lease-expirer", expirer::run);

    log.feed(applyLoop);
    if (program.has(Kind.CRASH) || program.has(Kind.STOP)) {
      Hooks.fork(scope, "flush", () -> flushLoop(flusher));
    }
  }

  /** Flushes often, so that crashes between two flushes differ. */
  private static void flushLoop(Flusher flusher) {
    while (true) {
      Hooks.pause(FLUSH_INTERVAL_NANOS);
      flusher.flush();
    }
  }

  /** Stops as a real member does: every call gets an answer. Runs on the member's machine. */
  void close() throws InterruptedException {
    hub.close();
    membership.close();
    proposer.close();
    barrier.close();
    applyLoop.close();
  }

  private ReplicatedStore newStore(Consensus consensus, WatchHub hub, LeaseRenewer renewer) {
    return new ReplicatedStore(
        new ReplicatedStore.Parts(
            views,
            consensus,
            hub,
            renewer,
            scan -> Scheduler.current().fork(machine, "scan", scan),
            new ReplicatedStore.Maintenance(
                () -> {
                  throw new UnsupportedOperationException("sizes are not simulated");
                },
                new Compactor(
                    views::acquire, Hooks::nanoTime, anyState -> true, () -> Long.MAX_VALUE),
                new Quota(Quota.UNLIMITED, () -> 0, Hooks::nanoTime),
                new MemoryGuard(Long.MAX_VALUE, null, views::acquire, () -> 0),
                SNAPSHOTS,
                wait -> CompletableFuture.completedFuture(true)),
            new ReplicatedStore.Settings(
                TTL_SECONDS,
                1 << 20,
                128,
                "3.6.0",
                MemoryBudget.ofHeap().bytes(MemoryShare.REPLY),
                0)),
        new LargeReplies(
            Runnable::run,
            scan -> Scheduler.current().fork(machine, "scan", scan),
            LargeReplies.Limits.of(MemoryBudget.ofHeap())),
        () -> false);
  }

  /** Runs for election after its removal, and is rejected by the others. */
  void standInVain() {
    Hooks.pause(Cluster.ELECTION_NANOS);
    log.loseLeader();
    membership.rejected();
  }

  /** Called when a task of this member finds that it was removed. */
  void leave() {
    cluster.leave(number);
  }

  private Optional<String> address(long id) {
    return Optional.of(cluster.identities.number(id))
        .filter(to -> to >= 0)
        .map(Identities::address);
  }

  /** Sends an encoded question to another member. */
  CompletableFuture<byte[]> ask(String address, byte[] question) {
    return cluster.network.ask(
        number, machine, Identities.number(address), target -> target.service.apply(question));
  }
}
