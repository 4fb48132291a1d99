package io.metastore.raft;

import io.metastore.api.backup.BackupPlan;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.memory.MemoryShare;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageException;
import io.metastore.core.apply.PublishedStore;
import io.metastore.core.consensus.Backlog;
import io.metastore.core.consensus.Consensus;
import io.metastore.core.member.MemberTable;
import io.metastore.core.message.Member;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.task.ScopeTimer;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.address.PeerUrlUpdate;
import io.metastore.raft.apply.ApplyLoop;
import io.metastore.raft.apply.Flusher;
import io.metastore.raft.archive.Archiver;
import io.metastore.raft.archive.EarlierBackups;
import io.metastore.raft.autopilot.PilotedMember;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.disk.MemberDisks;
import io.metastore.raft.lifecycle.LeaderHandover;
import io.metastore.raft.lifecycle.Readiness;
import io.metastore.raft.lifecycle.ReadinessState.Need;
import io.metastore.raft.lifecycle.ReplicaGuard;
import io.metastore.raft.lifecycle.Startup;
import io.metastore.raft.log.Proposer;
import io.metastore.raft.log.ReadBarrier;
import io.metastore.raft.maintenance.ClockWitness;
import io.metastore.raft.maintenance.DamageMark;
import io.metastore.raft.maintenance.LogDemand;
import io.metastore.raft.membership.ClusterLog;
import io.metastore.raft.membership.Membership;
import io.metastore.raft.options.ClusterEntry;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.PeerUrls;
import io.metastore.raft.options.StartException;
import io.metastore.raft.options.TuningOptions;
import io.metastore.raft.peer.ClusterClock;
import io.metastore.raft.peer.PeerClient;
import io.metastore.raft.peerkey.KeyKeeper;
import io.metastore.raft.ratis.RatisLogReader;
import io.metastore.raft.ratis.RatisMembership;
import io.metastore.raft.ratis.RatisRaftLog;
import io.metastore.raft.ratis.RatisServer;
import io.metastore.raft.ratis.RatisStateMachine;
import io.metastore.raft.transport.LocalPeer;
import io.metastore.raft.transport.PeerAddress;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A member's side of the cluster: the log, the ways to write and read through the log, and the
 * membership. They work once {@link #startLog} has returned. Thread-safe.
 */
final class Replication {
  /** Longest time that a closing member waits for running proposals and a new leader. */
  private static final Duration DRAIN_MAX = Duration.ofMillis(1500);

  private final NodeOptions options;
  private final DataDirectory directory;
  private final LocalPeer localPeer;
  private final MemberDisks disks;
  private final PublishedStore views;
  private final ScopeTimer timer;
  private final ClusterClock clock = new ClusterClock(InstantSource.system(), System::nanoTime);
  private final RatisServer ratis;
  private final RatisRaftLog log;
  private final PeerClient peers;
  private final Proposer proposer;
  private final ReadBarrier barrier;
  private final Consensus consensus;
  private final Readiness readiness;
  private final Startup startup;
  private final ClusterLog cluster;
  private final Membership membership;
  private final KeyKeeper peerKey;
  private final @Nullable Archiver archiver;
  private final EarlierBackups earlierBackups;
  private final @Nullable StorageException damageAtStart;

  /**
   * Creates the parts without starting them.
   *
   * @param damageAtStart null unless the store must be rebuilt before it gets a command
   */
  Replication(
      NodeStart start,
      MemoryBudget memory,
      MemberDisks disks,
      PublishedStore views,
      ScopeTimer timer,
      @Nullable StorageException damageAtStart) {
    this.damageAtStart = damageAtStart;
    this.options = start.options();
    this.directory = start.directory();
    this.localPeer = start.localPeer();
    this.disks = disks;
    this.views = views;
    this.timer = timer;
    TuningOptions tuning = options.tuning();
    BooleanSupplier electable = () -> disks.work() && !views.isDistrusted();
    ratis = new RatisServer(options, directory, isAlone(), localPeer, disks, electable);
    log = new RatisRaftLog(ratis, timer, tuning.peerTimeout(), tuning.electionTimeout());
    peers = new PeerClient(ratis::link, ratis::address);
    proposer = newProposer(memory);
    log.onChange(proposer.appends()::leadershipChanged);
    barrier =
        new ReadBarrier(
            log, timer, Readers.WAITING_MAX, tuning.requestTimeout(), options.metrics());
    boolean replica = directory.identity().replica();
    readiness = new Readiness(options, log, views, barrier, timer, replica);
    startup = new Startup(options, directory, readiness, views, ratis, log);
    var guard = new ReplicaGuard(readiness, proposer, barrier);
    consensus =
        replica
            ? new Consensus(guard, guard, log::status, clock)
            : new Consensus(proposer, barrier, log::status, clock);
    cluster = new RatisMembership(ratis);
    membership =
        new Membership(options, directory.identity(), cluster, consensus, views, peers, timer);
    log.onChange(membership::changed);
    peerKey = new KeyKeeper(options, directory, localPeer, views, consensus, cluster);
    log.onChange(peerKey::wake);
    archiver = start.backups().archive().map(this::newArchiver).orElse(null);
    earlierBackups = start.earlierBackups();
  }

  /** Refuses an only founder beside backups, unless its cluster calls it. The log must run. */
  void requireNewOrCalled() throws StartException, InterruptedException {
    earlierBackups.requireNoneUnless(ratis::knowsItsCluster);
  }

  /** Returns true if this member knows of no other voter or learner. */
  private boolean isAlone() {
    try (PublishedView view = views.acquire()) {
      return directory.identity().founders().size() == 1
          && options.cluster().initialCluster().size() == 1
          && MemberTable.withoutReplicas(view.view()).size() <= 1;
    }
  }

  private Proposer newProposer(MemoryBudget memory) {
    // Identifies this run of the member; never 0. Even, so that it can be the id of a history.
    long origin = new SecureRandom().nextLong(1, Long.MAX_VALUE) << 1;
    var limits =
        new Proposer.Limits(
            options.tuning().limits().proposalQueueMax(),
            memory.bytes(MemoryShare.PROPOSALS),
            memory.bytes(MemoryShare.ENTRIES),
            DRAIN_MAX,
            options.tuning().leaderMissedWithin());
    return new Proposer(log, limits, origin, timer, clock::micros, options.metrics());
  }

  private Archiver newArchiver(BackupPlan archive) {
    return new Archiver(
        archive,
        new Archiver.Source(
            options.member().name(),
            directory.identity().clusterId(),
            directory.identity().memberId(),
            directory.path(),
            new RatisLogReader(ratis),
            views,
            () -> log.status().leaderId()),
        clock,
        options.metrics());
  }

  /** Starts Ratis. Commits begin to arrive before this returns. */
  void startLog(ApplyLoop applyLoop, Flusher flusher, NodeLogListener listener)
      throws IOException, StartException {
    StorageException damage = damageAtStart;
    if (damage != null && !options.maintenance().divergence().rebuild()) {
      throw DamageMark.refusal(directory.path(), "--on-corruption=stop forbids a rebuild", damage);
    }
    var observer =
        new RatisStateMachine.Observer(log::stateChanged, proposer.appends()::storeApplies);
    ratis.start(
        PeerUrls.address(options.member().advertisePeerUrls()),
        new RatisStateMachine(
            applyLoop, views.state(), flusher::flushed, listener, observer, damage != null),
        proposer.appends()::add,
        earlierBackups::objection,
        timer);
    // The log has the newest configuration, and the store may not.
    if (damage != null && isOnlyVoter()) {
      throw DamageMark.refusal(directory.path(), "no other voter can send a copy", damage);
    }
  }

  private boolean isOnlyVoter() {
    return cluster.voters().stream()
        .map(Member::getID)
        .toList()
        .equals(List.of(directory.identity().memberId()));
  }

  /** Forks the tasks that are not on the way of a write. The log must be running. */
  void start(TaskScope scope) {
    scope.fork("log-mark", directory.logMark()::writeLoop);
    scope.forkRetrying("readiness", readiness::run);
    scope.forkRetrying("startup", startup::run);
    scope.forkRetrying("first-founder", () -> startup.lookForFounders(localPeer));
    scope.forkRetrying("earlier-backups", () -> earlierBackups.watch(ratis::isIntact));
    membership.start(scope);
    new ClockWitness(consensus, views).start(scope);
    if (archiver != null) {
      archiver.start(scope);
    }
    if (!options.member().peerSockets().isEmpty()) {
      startPeerTasks(scope);
    }
  }

  private void startPeerTasks(TaskScope scope) {
    // Like such a watch, a request for the key must not overtake what a leader would bring.
    peerKey.start(scope, ratis.link(), () -> readiness.allows(Need.WATCH_FROM_NOW));
    long self = directory.identity().memberId();
    var urls =
        new PeerUrlUpdate(self, options.member(), membership.facade(), ratis.peers().locator());
    scope.forkRetrying("peer-urls", () -> urls.run(ready()));
    new PeerWatch(options, ratis, log, cluster, peers, views).start(scope, self, clock, timer);
  }

  /** Returns who needs the part of the log that the store no longer needs. */
  LogDemand logDemand(Flusher flusher, StorageEngine engine, LongSupplier neededByRepair) {
    return new LogDemand(ratis, log, flusher, engine, archiver, disks, neededByRepair);
  }

  /** Sends a request for a snapshot or its pieces. */
  CompletableFuture<PeerResponse> askForSnapshot(
      PeerAddress address, PeerRequest.Builder request, Duration timeout) {
    if (request.hasSnapshotBegin()) {
      request.setFromReplica(directory.identity().replica());
    }
    return peers.ask(address, request, timeout);
  }

  /** See {@link Node#awaitReady}. Gives up when the member closes. */
  boolean awaitReady(Duration timeout, BooleanSupplier closing) throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (!closing.getAsBoolean() && System.nanoTime() < deadline) {
      try {
        long began = System.nanoTime();
        barrier.await(timeout).get(Math.max(0, deadline - began), TimeUnit.NANOSECONDS);
        readiness.barrierPassed(began);
        if (!readiness.state().isFarBehind()) {
          return true;
        }
      } catch (ExecutionException e) {
        if (!(e.getCause() instanceof MetastoreException)) {
          return false;
        }
      } catch (TimeoutException e) {
        return false;
      }
    }
    return false;
  }

  /** See {@link Node#staysLearner}. */
  boolean staysLearner() {
    if (directory.identity().replica()
        || !log.status().learner()
        || options.cluster().entry().may(ClusterEntry.Right.PROMOTE_ITSELF)
        || !readiness.state().meets(Need.AUTHORISATION)) {
      return false;
    }
    try (PublishedView view = views.acquire()) {
      return MemberTable.find(view.view(), directory.identity().memberId())
          .filter(Member::getIsLearner)
          .isPresent();
    } catch (MetastoreException closed) {
      return false; // the call fails in the same way when it reaches the store
    }
  }

  /** See {@link Node#ready}. */
  CompletableFuture<Void> ready() {
    return startup.ready();
  }

  PilotedMember piloted() {
    CompletableFuture<Void> started = startup.ready();
    BooleanSupplier fit =
        () ->
            started.isDone()
                && readiness.state().isCurrent()
                && !readiness.state().isLagging()
                && disks.work()
                && !views.isDistrusted();
    return new PilotedMember(options, membership, cluster, log::status, peers, fit, views);
  }

  /** Keeps this member from being elected, and transfers its leadership. */
  void handOver() throws InterruptedException {
    if (views.state().isSealed()) {
      // The majority ends, so a successor could do nothing.
      ratis.retire();
      return;
    }
    LeaderHandover.run(ratis, log, membership, barrier, DRAIN_MAX);
  }

  /** Closes the read barriers, and ends the waits that depend on them. */
  void closeBarriers() {
    startup.close();
    readiness.close();
    barrier.close();
  }

  /** Returns the sizes of the proposals and entries that wait in memory. */
  List<Backlog> backlogs() {
    return List.of(proposer.backlog(), proposer.appends().backlog(), ratis.backlog());
  }

  InstantSource clock() {
    return clock;
  }

  Optional<Archiver> archiver() {
    return Optional.ofNullable(archiver);
  }

  RatisServer ratis() {
    return ratis;
  }

  ScopeTimer timer() {
    return timer;
  }

  RatisRaftLog log() {
    return log;
  }

  PeerClient peers() {
    return peers;
  }

  Proposer proposer() {
    return proposer;
  }

  Consensus consensus() {
    return consensus;
  }

  Readiness readiness() {
    return readiness;
  }

  KeyKeeper peerKey() {
    return peerKey;
  }

  Membership membership() {
    return membership;
  }
}
