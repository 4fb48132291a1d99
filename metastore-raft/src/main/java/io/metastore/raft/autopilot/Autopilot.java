package io.metastore.raft.autopilot;

import io.metastore.api.AutoCluster;
import io.metastore.api.backup.BackupPlan;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.storage.StorageException;
import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.message.InstanceState;
import io.metastore.core.message.LastEntry;
import io.metastore.core.message.Member;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.core.mvcc.StoreState;
import io.metastore.core.task.TaskScope;
import io.metastore.core.version.ClusterVersion;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.directory.ClusterNote;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.options.FileErrors;
import io.metastore.raft.options.MisplacedException;
import io.metastore.raft.options.PeerUrls;
import io.metastore.raft.options.StartException;
import io.metastore.raft.transport.LocalPeer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Automatic membership of a running instance. The instance reports its state to the leader, whose
 * answers tell it when it is ready, and when it may stop. Thread-safe.
 */
public final class Autopilot {
  private static final Logger LOG = LoggerFactory.getLogger(Autopilot.class);

  private static final Duration LOOK_INTERVAL = Duration.ofMillis(100);
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(1);

  /** A stopping instance waits this many election timeouts for the answer of a leader. */
  private static final int LEADER_WAIT_TIMEOUTS = 5;

  private final AutoCluster settings;
  private final PilotedMember own;
  private final Steering steering;
  private final Departures departures;
  private final Lookout lookout;
  private final VoterShortage shortage;
  private final Path directory;
  private final long cluster;
  private final String restored;
  // End of the best log that was set aside, if the member may have nothing better.
  private final LastEntry lastAside;
  private final CompletableFuture<Void> removed;
  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  private final long startNanos = System.nanoTime();
  private volatile boolean leaving;
  // True once this run has been in step with a leader.
  private volatile boolean wasCurrent;
  // Ended by the task that tidies. Until then this instance is not fit, and so gets no vote.
  private volatile boolean newcomer;
  // Written by the task that ticks.
  private volatile long unfitNanos = startNanos;
  // Null until the member stops in order.
  private volatile @Nullable LastEntry logEnd;
  // These two belong to the task that reports.
  private long reportedTerm;
  private long reportedNanos;

  /**
   * Takes over the membership of a member that has not started.
   *
   * @param stranger the member's end of connections, without its ids
   * @param archive restores a lost cluster; null if only a person may do that
   * @param applied returns the state of the member's store
   */
  public Autopilot(
      AutoCluster settings,
      PilotedMember own,
      LocalPeer stranger,
      @Nullable BackupPlan archive,
      Supplier<StoreState> applied)
      throws IOException, StartException {
    this.settings = settings;
    this.own = own;
    directory = own.options().member().dataDirectory();
    cluster = DataDirectory.owner(directory).orElseThrow().clusterId();
    restored = ClusterNote.RESTORED.read(directory).orElse("");
    Optional<Copies.Copy> aside =
        Copies.hasCaughtUp(directory)
            ? Optional.empty()
            : new Copies(own.options()).bestAside(cluster);
    lastAside = aside.map(Copies.Copy::last).orElse(LastEntry.getDefaultInstance());
    ClusterNote.INSTANCE.write(directory, cluster, "");
    newcomer = Copies.isOfNewcomer(directory);
    shortage = new VoterShortage(settings, own.name());
    departures = new Departures(settings, own, stranger);
    steering = new Steering(settings, own, departures);
    lookout = new Lookout(settings, own, stranger, () -> state().build(), archive, applied);
    removed = own.membership().automate(this::answer);
  }

  /**
   * Forks the tasks. The log must be running.
   *
   * @param restart receives the reason why the member must stop, and start again
   */
  public void start(TaskScope scope, Consumer<Throwable> restart) {
    if (isInstance()) {
      scope.forkEvery("steering", LOOK_INTERVAL, steering::look);
      scope.forkEvery(
          "departures", own.options().tuning().electionTimeout().dividedBy(2), departures::look);
    }
    scope.forkEvery("report", LOOK_INTERVAL, this::reportIfDue);
    scope.forkEvery("tick", LOOK_INTERVAL, this::tick);
    scope.forkRetrying("tidying", this::tidyWhenReady);
    scope.forkRetrying("lookout", () -> lookOut(restart));
  }

  /** Returns false for a member on its {@link WayBack} to a fixed list. */
  public boolean isInstance() {
    return !own.returnsToList();
  }

  private void tick() {
    lookout.tick();
    if (!own.fit().getAsBoolean()) {
      unfitNanos = System.nanoTime();
    } else if (own.hasLeader()) {
      wasCurrent = true;
    }
    if (isInstance() && ready.isDone() && !leaving) {
      shortage.count(own.log().voters().size());
    }
  }

  /** Returns the number of voters that the cluster lacks. A stopped voter is not missing. */
  public int votersMissing() {
    return shortage.missing();
  }

  private void lookOut(Consumer<Throwable> restart) throws InterruptedException, IOException {
    while (!leaving) {
      Optional<String> reason = lookout.look(removed.isDone());
      if (reason.isPresent() && !leaving) {
        restart.accept(new MisplacedException("instance " + own.name() + " " + reason.get()));
        return;
      }
      TaskScope.pause(LOOK_INTERVAL.toNanos());
    }
  }

  private void tidyWhenReady() throws InterruptedException, IOException {
    while (newcomer && !own.fit().getAsBoolean()) {
      TaskScope.pause(LOOK_INTERVAL.toNanos());
    }
    ClusterNote.NEWCOMER.delete(directory);
    newcomer = false;
    while (ready.state() != Future.State.SUCCESS
        || !(isInstance() || WayBack.isComplete(own, lookout.ask(state().build())))) {
      TaskScope.pause(REPORT_INTERVAL.toNanos());
    }
    if (!isInstance()) {
      ClusterNote.INSTANCE.delete(directory);
    }
    new Copies(own.options()).deleteOlder(cluster);
  }

  /** Completes when this instance has caught up, and another one may stop. */
  public CompletableFuture<Void> ready() {
    return ready.copy();
  }

  private InstanceState.Builder state() {
    ConsensusStatus status = own.status().get();
    return InstanceState.newBuilder()
        .setName(own.name())
        .setAddress(PeerUrls.address(own.options().member().advertisePeerUrls()))
        .setCluster(status.clusterId())
        .setMember(status.memberId())
        .setHasLeader(own.hasLeader())
        .setFit(!newcomer && own.fit().getAsBoolean())
        .setNewcomer(newcomer)
        .setLeaving(leaving)
        .setFitMillis(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - unfitNanos))
        .setZone(settings.zone().orElse(""))
        .setNode(settings.node().orElse(""))
        .setVoters(own.log().voters().size())
        .setRestored(restored)
        .setFixedList(!isInstance())
        .setLast(
            Collections.max(List.of(own.lastEntry().get(), lastAside), RecoveryOffer.LOG_ORDER))
        .setIssuedCode(lookout.issuedCode())
        .setOrderedCode(settings.recoveryCode().orElse(""));
  }

  /** Answers a report or a survey. Does not block. */
  private PeerResponse.Builder answer(InstanceState asker) {
    return Survey.answer(settings, asker, () -> verdict(asker));
  }

  private InstanceState.Builder verdict(InstanceState asker) {
    InstanceState.Builder answer = state();
    lookout.asked(asker, answer.build());
    if (asker.getCluster() != answer.getCluster()) {
      // A recovery has recorded the id of the former cluster as that of a removed member.
      answer.setRemoved(asker.getCluster() != 0 && own.membership().isRemoved(asker.getCluster()));
    } else {
      if (!asker.getHasLeader() || asker.getLeaving()) {
        answer.setRemoved(own.membership().announced(asker.getMember()).getNumber() == 1);
      }
      steering.reported(asker, answer);
    }
    if (!asker.getHasLeader()) {
      own.membership().table().stream()
          .filter(member -> !member.getIsLearner())
          .forEach(voter -> answer.addOthers(PeerUrls.address(voter)));
    }
    return answer;
  }

  private void reportIfDue() throws InterruptedException {
    long term = own.status().get().term();
    long now = System.nanoTime();
    if (leaving
        || (ready.isDone()
            && term == reportedTerm
            && now - reportedNanos < REPORT_INTERVAL.toNanos())) {
      return;
    }
    Optional<InstanceState> verdict = report();
    if (verdict.isPresent()) {
      reportedTerm = term;
      reportedNanos = now;
      if (verdict.get().getSettled() && own.fit().getAsBoolean() && !awaitsVotes(now)) {
        ready.complete(null);
      }
    }
  }

  /** Returns true while this member lacks a vote that is due, or the other founders lack theirs. */
  private boolean awaitsVotes(long now) {
    if (!isInstance()) {
      return own.status().get().learner();
    }
    return own.membership().hasFounded()
        && own.log().voters().size() < MemberPolicy.founders(settings)
        && now - startNanos < settings.replaceAfter().toNanos();
  }

  /** Reports to the leader. Returns its verdict; empty if no leader answers. */
  private Optional<InstanceState> report() throws InterruptedException {
    ConsensusStatus status = own.status().get();
    try {
      InstanceState report = state().setToken(settings.token()).build();
      if (status.isLeader()) {
        return Optional.of(verdict(report).build());
      }
      PeerRequest.Builder request = PeerRequest.newBuilder().setInstance(report);
      Duration timeout = own.options().tuning().electionTimeout();
      PeerResponse answer = own.peers().ask(status.leaderId(), request, timeout).get();
      return Optional.of(answer.getInstance()).filter(verdict -> answer.hasInstance());
    } catch (ExecutionException | MetastoreException e) {
      // A leader with a fixed list of members makes no changes, so there is none to wait for.
      return e.getCause() instanceof MetastoreException refused
              && refused.code() == ErrorCode.NOT_CAPABLE
          ? Optional.of(InstanceState.newBuilder().setSettled(true).setAllStop(true).build())
          : Optional.empty();
    }
  }

  /**
   * Waits until the leader has removed this instance, or lets it stop as a voter. Blocks for a
   * limited time.
   *
   * @param failed returns true if the member cannot work any more
   */
  public void leave(BooleanSupplier failed) {
    leaving = true;
    ready.completeExceptionally(MetastoreException.of(ErrorCode.STOPPED));
    try {
      if (isInstance() && !failed.getAsBoolean() && !awaitRelease(failed)) {
        LogLine.warn(LOG)
            .addKeyValue("name", own.name())
            .log(
                "no leader has released this instance, so it stops as a member: keep its disk. To scale down to one instance, first restart all with min-voters=1");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      LOG.warn("this instance could not hand over its vote, and stops as a member", e);
    }
  }

  /**
   * Prepares {@link #announceStop}. The member must acknowledge no more writes, and its log must be
   * open.
   *
   * @param written index of the last write that the member has applied
   */
  public void keepLogEnd(long written) {
    if (lookout.stops() != null && isInstance() && !removed.isDone()) {
      LastEntry last = own.lastEntry().get();
      // An earlier run may have acknowledged any entry of the log.
      logEnd = wasCurrent ? last.toBuilder().setIndex(written).build() : last;
    }
  }

  /** Leaves a {@link StopNote}. The log must be closed, so that the member votes no more. */
  public void announceStop() {
    StopNotes stops = lookout.stops();
    LastEntry end = logEnd;
    if (stops == null || end == null) {
      return;
    }
    ConsensusStatus status = own.status().get();
    List<Long> voters = own.log().voters().stream().map(Member::getID).toList();
    try {
      // A release before 0.8.0 still opens such a directory, and would leave the note in place.
      if (own.membership().version().getNumber() >= ClusterVersion.V7.number()) {
        stops.announce(cluster, new StopNote(status.memberId(), status.term(), end, voters));
      }
    } catch (IOException | StorageException e) {
      LogLine.warn(LOG)
          .addKeyValue("name", own.name())
          .addKeyValue(
              "because", e instanceof IOException io ? FileErrors.describe(io) : e.toString())
          .log("the archive has no note of this stop, so the others treat it like a crash");
    }
  }

  private boolean awaitRelease(BooleanSupplier failed) throws InterruptedException {
    long patience = LEADER_WAIT_TIMEOUTS * own.options().tuning().electionTimeout().toNanos();
    long began = System.nanoTime();
    long answered = began;
    while (!removed.isDone()) {
      Optional<InstanceState> verdict = report();
      if (verdict.filter(InstanceState::getRemoved).isPresent()) {
        own.membership().rejected();
        return true;
      }
      if (verdict.filter(InstanceState::getAllStop).isPresent()) {
        if (own.status().get().isLeader() && own.membership().table().size() > 1) {
          // The others must get this verdict too.
          TaskScope.pause(LOOK_INTERVAL.toNanos());
        }
        return true;
      }
      long now = System.nanoTime();
      answered = verdict.isPresent() ? now : answered;
      if (failed.getAsBoolean()
          || now - answered > patience
          || now - began > AutoCluster.HANDOVER_MAX.toNanos()) {
        return false;
      }
      TaskScope.pause(LOOK_INTERVAL.toNanos() / 4);
    }
    return true;
  }
}
