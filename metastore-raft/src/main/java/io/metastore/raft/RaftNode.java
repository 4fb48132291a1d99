package io.metastore.raft;

import io.metastore.api.AutoCluster;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.memory.MemoryPool;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageSizes;
import io.metastore.core.MetadataStore;
import io.metastore.core.apply.ApplyListeners;
import io.metastore.core.apply.PublishedStore;
import io.metastore.core.apply.StateMachine;
import io.metastore.core.auth.AuthStore;
import io.metastore.core.consensus.Backlog;
import io.metastore.core.consensus.Consensus;
import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.lease.LeasePeers;
import io.metastore.core.lease.LeaseRenewer;
import io.metastore.core.member.ClusterStore;
import io.metastore.core.member.Upgrades;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.RevisionGaps;
import io.metastore.core.mvcc.StoreState;
import io.metastore.core.task.ScopeTimer;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.apply.ApplyLoop;
import io.metastore.raft.apply.ReplaceableEngine;
import io.metastore.raft.autopilot.Autopilot;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.directory.MemberIds;
import io.metastore.raft.disk.MemberDisks;
import io.metastore.raft.join.ClusterProbe;
import io.metastore.raft.lifecycle.CloseSequence;
import io.metastore.raft.lifecycle.ReplayReport;
import io.metastore.raft.maintenance.AutoFinalization;
import io.metastore.raft.maintenance.VersionGuard;
import io.metastore.raft.options.NextStep;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.StartException;
import io.metastore.raft.ratis.RatisLogReader;
import io.metastore.raft.snapshot.StoreRepair;
import io.metastore.raft.snapshot.StoreReplacement;
import io.metastore.raft.testing.TestHooks;
import io.metastore.raft.transport.PeerTls;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Running member. It connects the {@link OpenedStore}, {@link Replication}, {@link StoreUpkeep} and
 * {@link ClientServices} by the state machine. Its {@link Lifecycle} runs and closes them.
 *
 * <p>Thread-safe.
 */
final class RaftNode implements Node, TestHooks {
  private static final Logger LOG = LoggerFactory.getLogger(RaftNode.class);

  private final NodeOptions options;
  private final DataDirectory directory;
  private final MemoryBudget memory;
  final MemberDisks disks;
  private final ClientServices clients;
  private final StateMachine stateMachine;
  private final OwnReport report;
  private final Backups backups;
  // Null with a fixed list of members, unless the member has just returned to it.
  private final @Nullable Autopilot autopilot;
  final ProgramGate programGate;
  final IgnoredList ignoredList;

  // Only tests use these from outside.
  final ReplaceableEngine engine;
  final PublishedStore views;
  final ScopeTimer timer;
  final Replication replication;
  final StoreUpkeep upkeep;
  final ApplyLoop applyLoop;
  final Guards guards;
  final Lifecycle lifecycle;

  /** Opens the store. The sequence gets a step for each part that is open, also if this fails. */
  RaftNode(NodeStart start) throws IOException, StartException, InterruptedException {
    options = start.options();
    directory = start.directory();
    backups = start.backups();
    CloseSequence closing = start.closing();
    String name = options.member().name();
    OpenedStore store = OpenedStore.open(options, directory, closing);
    memory = store.memory();
    disks = store.disks();
    engine = store.engine();
    views = store.views();
    Readers readers = store.readers();

    // The timer has a scope of its own: the close after a failed task needs timeouts.
    CompletableFuture<Throwable> timerFailure = new CompletableFuture<>();
    TaskScope timerScope = TaskScope.open(name, timerFailure::complete);
    closing.add("timer", timerScope);
    timer = ScopeTimer.start(timerScope);

    replication = new Replication(start, memory, disks, views, timer, store.damage());
    upkeep = new StoreUpkeep(start, memory, engine, views, readers.replies, replication, timer);
    clients =
        new ClientServices(
            options, memory, views, readers, replication, upkeep.maintenance(), timer);
    replication.log().onChange(clients.leaseExpirer()::wake);
    ApplyListeners listeners = clients.listeners(upkeep.listeners(), this::clusterChanged);
    stateMachine =
        StateMachine.of(engine, views, replication.proposer().outcomes(), listeners, memory);
    applyLoop = new ApplyLoop(stateMachine, upkeep.flusher(), options.metrics());
    guards =
        new Guards(options, directory, disks, views, stateMachine.digests(), replication, clients);
    report = OwnReport.of(clients.store(), disks, views, engine.damage(), replication, timer);
    lifecycle =
        new Lifecycle(
            options.member(), directory.path(), replication, applyLoop, upkeep, clients, closing);
    AutoCluster automatic = start.automatic();
    autopilot =
        automatic == null
            ? null
            : new Autopilot(
                automatic,
                replication.piloted(),
                start.stranger(),
                replication.archiver().orElse(null),
                replication.log()::lastEntry);
    if (autopilot != null) {
      report.addAutopilot(autopilot);
    }
    var _ = clients.auth().enabled().thenRun(replication.peerKey()::wake);
    ignoredList = new IgnoredList(start, views);
    programGate = new ProgramGate(this);
    var _ = timerFailure.thenAccept(lifecycle::fail);
  }

  void run(ClusterProbe probe, CloseSequence closing) throws IOException, StartException {
    long storedRevision = views.state().revision();
    VersionGuard.start(views, directory, engine);
    TaskScope scope = lifecycle.scope();
    StoreReplacement replacement = upkeep.newReplacement(replication, stateMachine, scope, closing);
    var listener =
        new NodeLogListener(
            options,
            directory,
            replication.membership(),
            newPeerService(),
            replacement,
            lifecycle::fail);
    Runnable forkTasks =
        () -> {
          replication.start(scope);
          clients.start(scope);
          var entries = new RatisLogReader(replication.ratis());
          var repair = new StoreRepair(replacement, views, applyLoop, entries, memory);
          var demand = replication.logDemand(upkeep.flusher(), engine, repair::neededAfter);
          upkeep.start(scope, applyLoop, demand, clients.store(), isInstance());
          guards.start(scope, engine, upkeep, replacement, repair, lifecycle::fail);
          replication.membership().startProbing(scope, probe, replication.peerKey()::isDue);
          backups.start(this, options, directory.identity().clusterId());
          if (autopilot != null) {
            autopilot.start(scope, lifecycle::fail);
          }
        };
    lifecycle.start(listener, autopilot, forkTasks, () -> logStart(storedRevision));
    if (!isInstance()) {
      CompletableFuture<Void> ready = replication.ready();
      report.addIgnoresList(() -> ready.isDone() && programGate.ignoresItsList());
      var _ = ready.thenRun(ignoredList::warn);
    }
  }

  private PeerService newPeerService() {
    Consensus consensus = replication.consensus();
    return new PeerService(
        new LeaseRenewer(
            consensus, clients.leaseExpirer(), LeasePeers.NONE, timer, options.metrics()),
        replication.membership(),
        upkeep.peerSnapshots(),
        stateMachine,
        new PeerService.Checks(guards.check(), guards.handover()::answer, clients.store()::as),
        report);
  }

  private void clusterChanged() {
    VersionGuard.changed(views, directory, engine);
    replication.membership().changed();
    replication.peerKey().wake();
  }

  private void logStart(long storedRevision) {
    LogLine.at(LOG, options.member().routineLevel())
        .asEvent()
        .addKeyValue("name", options.member().name())
        .addKeyValue("member-id", MemberIds.hex(directory.identity().memberId()))
        .addKeyValue("cluster-id", MemberIds.hex(directory.identity().clusterId()))
        .addKeyValue("storage", options.engine().provider().name())
        .addKeyValue("stored-revision", storedRevision)
        .log("member started");
    ReplayReport.log(options.member(), replication.log(), views);
  }

  @Override
  public MetadataStore store() {
    return clients.store();
  }

  @Override
  public AuthStore auth() {
    return clients.auth();
  }

  @Override
  public ClusterStore cluster() {
    return replication.membership().facade();
  }

  @Override
  public Upgrades upgrades() {
    return replication.membership().upgrades();
  }

  @Override
  public void finalizeUpgradesAfter(Duration time) {
    AutoFinalization task = new AutoFinalization(upgrades(), time);
    try {
      lifecycle.scope().forkRetrying("finalization", () -> task.run(() -> !consensus().learner()));
    } catch (IllegalStateException stopped) {
      LOG.debug("a member that has stopped finalizes nothing", stopped);
    }
  }

  @Override
  public CompletableFuture<PeerResponse> ask(long member, PeerRequest.Builder call, Duration time) {
    return replication.peers().ask(member, call, time);
  }

  @Override
  public ConsensusStatus consensus() {
    return replication.log().status();
  }

  @Override
  public boolean isReplica() {
    return directory.identity().replica();
  }

  @Override
  public boolean isInstance() {
    return autopilot != null && autopilot.isInstance();
  }

  @Override
  public Duration replicaLag() {
    return replication.readiness().state().replicaLag();
  }

  @Override
  public boolean isFarBehind() {
    return replication.readiness().state().isFarBehind();
  }

  @Override
  public boolean isCatchingUp() {
    return !replication.readiness().state().isInStep();
  }

  @Override
  public boolean isLagging() {
    return replication.readiness().state().isLagging();
  }

  @Override
  public boolean staysLearner() {
    return autopilot == null && replication.staysLearner();
  }

  @Override
  public Map<Long, Boolean> followers() {
    return replication.ratis().followers().active(options.tuning().leaderMissedWithin());
  }

  @Override
  public Optional<String> diskTrouble() {
    return disks.trouble();
  }

  @Override
  public StorageSizes storageSizes() {
    return engine.sizes();
  }

  @Override
  public Map<String, Long> storageStatistics() {
    return engine.statistics();
  }

  @Override
  public StoreStatistics storeStatistics() {
    StoreState state = views.state();
    return new StoreStatistics(
        state.revision(),
        state.compactedRevision(),
        views.auth().revision(),
        state.keys(),
        replication.proposer().pendingCount(),
        StoreStatistics.Operations.of(views.operations()),
        clients.watches().statistics());
  }

  @Override
  public OptionalLong historyRevisions() {
    try (PublishedView view = views.acquire()) {
      long oldest = Math.max(1, view.compactedRevision());
      return OptionalLong.of(
          RevisionGaps.of(view.view()).writesAfter(oldest, view.state().revision()));
    } catch (MetastoreException | StorageException _) {
      return OptionalLong.empty(); // Metrics outlast a closed or damaged store.
    }
  }

  @Override
  public List<Backlog> backlogs() {
    List<Backlog> backlogs = new ArrayList<>();
    for (MemoryPool pool : memory.pools()) {
      backlogs.add(new Backlog(pool.name(), pool.bytes(), pool.bytesMax()));
    }
    backlogs.addAll(replication.backlogs());
    backlogs.add(applyLoop.backlog());
    backlogs.add(upkeep.clientSnapshots().backlog());
    backlogs.add(upkeep.peerSnapshots().backlog());
    return backlogs;
  }

  @Override
  public MemoryBudget memory() {
    return memory;
  }

  @Override
  public int requestBytesMax() {
    return options.tuning().limits().requestBytesMax();
  }

  @Override
  public Map<Path, Instant> peerCertificates() {
    return replication.ratis().localPeer().tls().map(PeerTls::expiries).orElse(Map.of());
  }

  @Override
  public Map<Path, Instant> authorityExpiries() {
    return replication.ratis().localPeer().tls().map(PeerTls::authorityExpiries).orElse(Map.of());
  }

  @Override
  public OwnReport report() {
    return report;
  }

  @Override
  public void skipLeaseTime(Duration time) {
    clients.leaseExpirer().ageLeases(time);
  }

  @Override
  public void ignore(Set<Long> members) {
    replication.ratis().peers().setUnheard(members);
  }

  @Override
  public boolean awaitReady(Duration timeout) throws InterruptedException {
    return replication.awaitReady(timeout, lifecycle::isClosing);
  }

  @Override
  public CompletableFuture<Void> whenCurrent(Duration timeout) {
    return replication.readiness().admitClient(timeout);
  }

  @Override
  public CompletableFuture<Void> ready() {
    return autopilot == null ? replication.ready() : autopilot.ready();
  }

  @Override
  public CompletableFuture<Void> terminated() {
    return lifecycle.terminated();
  }

  @Override
  public NextStep nextStep() {
    return lifecycle.nextStep();
  }

  @Override
  public void close() {
    lifecycle.close();
  }
}
