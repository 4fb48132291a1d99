package io.metastore.raft.autopilot;

import io.metastore.api.AutoCluster;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.message.InstanceState;
import io.metastore.core.message.LastEntry;
import io.metastore.core.message.PeerResponse;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.archive.Archiver;
import io.metastore.raft.directory.ClusterNote;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.options.MisplacedException;
import io.metastore.raft.options.NextStep;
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
  private static final Duration TELLING_MAX = Duration.ofSeconds(3);

  /**
   * A stopping instance waits this many election timeouts for the answer of a leader. While the
   * archive may lack writes, it waits for as long as a leader can be elected.
   */
  private static final int LEADER_WAIT_TIMEOUTS = 5;

  private final AutoCluster settings;
  private final PilotedMember own;
  private final Steering steering;
  private final Departures departures;
  private final Lookout lookout;
  // Both are null without the automatic restore.
  private final @Nullable ArchiveRecovery archive;
  private final @Nullable Sealer sealer;
  private final Supplier<LastEntry> lastEntry;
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
  private volatile boolean overdue;
  // True once this run has been in step with a leader.
  private volatile boolean wasCurrent;
  // Ended by the task that tidies. Until then this instance is not fit, and so gets no vote.
  private volatile boolean newcomer;
  // Written by the task that ticks.
  private volatile long unfitNanos = startNanos;
  // These two belong to the task that reports.
  private long reportedTerm;
  private long reportedNanos;

  /**
   * Takes over the membership of a member that has not started.
   *
   * @param stranger the member's end of connections, without its ids
   * @param archiver null if the member has no archive
   * @param lastEntry returns the end of the member's log
   */
  public Autopilot(
      AutoCluster settings,
      PilotedMember own,
      LocalPeer stranger,
      @Nullable Archiver archiver,
      Supplier<LastEntry> lastEntry)
      throws IOException, StartException {
    this.settings = settings;
    this.own = own;
    this.lastEntry = lastEntry;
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
    StateFile file = new StateFile(directory);
    if (file.read().getProvisional()) {
      // The log is about to start, so the restored directory may get writes.
      new QuorumRecovery(own.options(), settings, file).confirm();
    }
    if (archiver != null && archiver.plan().restoresLostCluster()) {
      archive = new ArchiveRecovery(own.options(), archiver.plan(), file);
      sealer = new Sealer(own, archive, archiver, cluster);
    } else {
      archive = null;
      sealer = null;
    }
    steering = new Steering(settings, own, departures, sealer);
    lookout = new Lookout(settings, own, stranger, () -> state().build(), archive, file);
    removed = own.membership().automate(this::answer, sealer != null);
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
    if (sealer != null) {
      scope.forkEvery("sealer", LOOK_INTERVAL, () -> keepSeal(sealer, restart));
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

  /** Returns why the automatic restore would not work; empty if this member knows no reason. */
  public String restoreObstacle() {
    return sealer == null ? "" : sealer.obstacle();
  }

  private void keepSeal(Sealer sealer, Consumer<Throwable> restart) throws InterruptedException {
    sealer.observe();
    Optional<Steering.Observed> seen = steering.current();
    if (seen.isPresent() && !sealer.look(seen.get())) {
      String reason = " starts again, because a recovery has replaced its cluster";
      restart.accept(new MisplacedException("instance " + own.name() + reason, NextStep.START));
    }
  }

  private void lookOut(Consumer<Throwable> restart) throws InterruptedException, IOException {
    while (!leaving) {
      Optional<Lookout.Restart> order = lookout.look(removed.isDone());
      if (order.isPresent() && !leaving) {
        String reason = "instance " + own.name() + " " + order.get().reason();
        restart.accept(new MisplacedException(reason, order.get().step()));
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
        .setOverdue(overdue)
        .setFitMillis(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - unfitNanos))
        .setZone(settings.zone().orElse(""))
        .setNode(settings.node().orElse(""))
        .setVoters(own.log().voters().size())
        .setRestored(restored)
        .setFixedList(!isInstance())
        .setLast(Collections.max(List.of(lastEntry.get(), lastAside), RecoveryOffer.LOG_ORDER))
        .setIssuedCode(lookout.issuedCode())
        .setOrderedCode(settings.recoveryCode().orElse(""));
  }

  /** Answers a report or a survey. Does not block. */
  private PeerResponse.Builder answer(InstanceState asker) {
    return new InstanceToken(settings).answer(asker, this::verdict);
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
      if (verdict.get().getSettled()
          && own.fit().getAsBoolean()
          && !awaitsVotes(now)
          && !isSealed()) {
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
      InstanceState report = state().build();
      if (status.isLeader()) {
        return Optional.of(verdict(report).build());
      }
      Duration timeout = own.options().tuning().electionTimeout();
      InstanceToken.Callee<ExecutionException> leader =
          question -> own.peers().ask(status.leaderId(), question, timeout).get();
      // The leader has proved the peer key, if the cluster has one.
      PeerResponse answer = new InstanceToken(settings).ask(leader, report, /* trusted= */ true);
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
   * @return why the archive may lack writes that new instances would need; empty if it does not
   */
  public String leave(BooleanSupplier failed) {
    leaving = true;
    ready.completeExceptionally(MetastoreException.of(ErrorCode.STOPPED));
    try {
      if (isInstance() && !failed.getAsBoolean()) {
        return awaitRelease(failed);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      LOG.warn("this instance could not hand over its vote, and stops as a member", e);
    }
    return "";
  }

  private String awaitRelease(BooleanSupplier failed) throws InterruptedException {
    long patience = LEADER_WAIT_TIMEOUTS * own.options().tuning().electionTimeout().toNanos();
    long began = System.nanoTime();
    long answered = began;
    boolean sealedBefore = isSealed();
    boolean saving =
        sealer != null && sealer.canSeal() && wasCurrent && !own.status().get().learner();
    while (!removed.isDone()) {
      long waited = System.nanoTime() - began;
      overdue = waited > AutoCluster.HANDOVER_MAX.toNanos();
      Optional<InstanceState> verdict = report();
      if (verdict.filter(InstanceState::getRemoved).isPresent()) {
        own.membership().rejected();
        return "";
      }
      if (verdict.filter(InstanceState::getAllStop).isPresent()) {
        letOthersLearn();
        return verdict.get().getUnsaved();
      }
      boolean asked = verdict.filter(InstanceState::getSaving).isPresent();
      saving = asked || (saving && !(overdue && verdict.isPresent()));
      // The stop that has sealed the cluster has reported on the archive.
      boolean atRisk = saving && !(sealedBefore && isSealed());
      boolean silent = verdict.isEmpty() && System.nanoTime() - answered > patience;
      answered = verdict.isPresent() || silent ? System.nanoTime() : answered;
      if (failed.getAsBoolean()
          || (silent && !(atRisk && departures.mayElect()))
          || (overdue && !saving && (sealer == null || verdict.isPresent()))
          || waited > AutoCluster.SAVE_MAX.plus(AutoCluster.HANDOVER_MAX).toNanos()) {
        LogLine.warn(LOG)
            .addKeyValue("name", own.name())
            .log(
                "no leader has released this instance, so it stops as a member: keep its disk. To scale down to one instance, first restart all with min-voters=1");
        return atRisk ? "no leader has confirmed that it has them" : "";
      }
      TaskScope.pause(LOOK_INTERVAL.toNanos() / 4);
    }
    return "";
  }

  /** Keeps a leader running until the others have its verdict too. */
  private void letOthersLearn() throws InterruptedException {
    long began = System.nanoTime();
    boolean waits = own.status().get().isLeader() && own.membership().table().size() > 1;
    while (waits) {
      waits =
          sealer != null
              && !sealer.hasToldAll()
              && System.nanoTime() - began < TELLING_MAX.toNanos();
      TaskScope.pause(LOOK_INTERVAL.toNanos());
    }
  }

  private boolean isSealed() {
    return own.views().state().isSealed();
  }
}
