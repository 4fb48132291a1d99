package io.metastore.raft.autopilot;

import io.metastore.api.AutoCluster;
import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.message.Epoch;
import io.metastore.core.message.InstanceState;
import io.metastore.core.mvcc.StoreState;
import io.metastore.raft.options.FileErrors;
import io.metastore.raft.options.NextStep;
import io.metastore.raft.transport.LocalPeer;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Task that surveys the other instances while this one has no leader, and now and then on the
 * leader. It finds members that have moved, and notices a removal, a second cluster, the order to
 * recover, or that its cluster is sealed or replaced.
 *
 * <p>Thread-safe; one task calls {@link #look}, and another one {@link #tick}.
 */
final class Lookout {
  /** A longer pause of this process, in election timeouts or seconds, may have hidden a leader. */
  private static final int PAUSE_TIMEOUTS = 3;

  /** Order to start again, and its reason as the end of a sentence. */
  record Restart(NextStep step, String reason) {}

  private final AutoCluster settings;
  private final PilotedMember own;
  private final LocalPeer stranger;
  private final Supplier<InstanceState> question;
  private final @Nullable ArchiveRecovery archive;
  private final QuorumRecovery recovery;
  private final RecoveryOffer offer;
  private final WaitLog waitLog;
  // Instances without a leader that have asked since the last survey, which may not find them.
  private final Map<String, InstanceState> askers = new ConcurrentHashMap<>();
  private final AtomicLong tickedNanos = new AtomicLong(System.nanoTime());
  private final AtomicBoolean paused = new AtomicBoolean();
  // True if an instance of another cluster has asked since the last survey.
  private volatile boolean rivalAsked;
  // These three belong to the task that looks.
  private long surveyedNanos;
  private long surveyedAsLeaderOf;
  private boolean hadLeader;

  Lookout(
      AutoCluster settings,
      PilotedMember own,
      LocalPeer stranger,
      Supplier<InstanceState> question,
      @Nullable ArchiveRecovery archive,
      StateFile file)
      throws IOException {
    this.archive = archive;
    this.settings = settings;
    this.own = own;
    this.stranger = stranger;
    this.question = question;
    recovery = new QuorumRecovery(own.options(), settings, file);
    offer = new RecoveryOffer(settings.replaceAfter(), new SecureRandom()::nextLong);
    recovery.resume(offer);
    waitLog = new WaitLog(own.name());
    surveyedNanos = System.nanoTime() - election().toNanos();
  }

  String issuedCode() {
    return offer.code();
  }

  /** Records the question of another instance. */
  void asked(InstanceState asker, InstanceState self) {
    if (asker.getHasLeader() && Survey.areRivals(self, asker)) {
      rivalAsked = true;
    } else if (!offer.code().isEmpty()) {
      askers.put(asker.getAddress(), asker);
    }
  }

  /** Notices a pause of this process since the last call. Does not block. */
  void tick() {
    long now = System.nanoTime();
    long gap = now - tickedNanos.getAndSet(now);
    if (gap > PAUSE_TIMEOUTS * Math.max(election().toNanos(), TimeUnit.SECONDS.toNanos(1))) {
      paused.set(true);
    }
  }

  /**
   * Takes a survey if one is due.
   *
   * @param removed true if this member knows that it was removed
   * @return empty if the member goes on
   */
  Optional<Restart> look(boolean removed) throws InterruptedException, IOException {
    Optional<Restart> rejoin =
        restart(NextStep.START, "was removed from the cluster, and starts again to join it");
    try {
      // A member that was removed before its start waits for a leader, and offers its data.
      return removed && hadLeader ? rejoin : surveyIfDue();
    } catch (IllegalStateException e) {
      // Ratis closes the log of a member that a leader has rejected.
      if (removed) {
        return rejoin;
      }
      throw e;
    }
  }

  private Optional<Restart> surveyIfDue() throws InterruptedException, IOException {
    ConsensusStatus status = own.status().get();
    boolean led = own.hasLeader();
    if (led) {
      hadLeader = true;
      withdrawCode();
    }
    if (led && !status.isLeader()) {
      surveyedNanos = System.nanoTime();
      return Optional.empty();
    }
    Duration interval = led && !rivalAsked ? settings.replaceAfter() : election();
    boolean elected = led && surveyedAsLeaderOf != status.term();
    if (!elected && System.nanoTime() - surveyedNanos < interval.toNanos()) {
      return Optional.empty();
    }
    surveyedAsLeaderOf = led ? status.term() : 0;
    rivalAsked = false;
    return survey();
  }

  private Optional<Restart> survey() throws InterruptedException, IOException {
    long began = System.nanoTime();
    InstanceState self = question.get();
    Survey found = ask(self);
    surveyedNanos = System.nanoTime();
    Optional<String> end =
        new StartPolicy(self, /* superseded= */ false, Duration.ZERO, settings, found).whyStop();
    if (end.isPresent()) {
      return restart(NextStep.START, "starts again, because " + end.get());
    }
    found
        .rivalOf(self.getCluster())
        .map(Survey::rivalry)
        .or(() -> found.conflictWithCopy(self.getMember()))
        .ifPresent(conflict -> waitLog.report(conflict, found));
    tick();
    if (own.hasLeader() || found.any(InstanceState::getHasLeader)) {
      withdrawCode();
    } else if (paused.getAndSet(false)) {
      recovery.resume(offer);
    } else if (!own.returnsToList()) {
      offer.extend(election().plusNanos(surveyedNanos - began), found);
    }
    return offer.code().isEmpty() ? Optional.empty() : offerRecovery(found);
  }

  /** Takes a survey. Any thread may call this. */
  Survey ask(InstanceState self) throws InterruptedException {
    return Survey.take(settings, stranger, List.of(), self);
  }

  private void withdrawCode() throws IOException {
    offer.withdraw();
    askers.clear();
    paused.set(false);
    recovery.forgetCode();
  }

  private Optional<Restart> offerRecovery(Survey found) throws InterruptedException, IOException {
    recovery.keepCode(offer);
    InstanceState self = question.get();
    List<InstanceState> all = new ArrayList<>(List.of(self));
    all.addAll(found.answers().values());
    all.addAll(askers.values());
    askers.clear();
    if (RecoveryOffer.isOrdered(self, all) && !own.hasLeader()) {
      return restart(NextStep.RECOVER, "starts again to recover the cluster from its data");
    }
    String advice = RecoveryOffer.advice(all);
    if (archive != null) {
      try {
        Epoch last = archive.epochs().last();
        archive.remember(last);
        if (EpochRules.isReplaced(last, self.getCluster())) {
          return restart(
              NextStep.START, "starts again, because a recovery has replaced its cluster");
        }
        // A leader without the automatic restore ends a seal, but creates no epoch.
        StoreState store = own.views().state();
        if (EpochRules.isExpendable(last, self.getCluster())
            && (store.isSealed() || store.appliedIndex() < last.getNeededIndex())
            && new StartPolicy(self, false, Duration.ZERO, settings, found).mayYield()) {
          archive.requireRestorable();
          return restart(NextStep.YIELD, "starts again to recover the cluster from the archive");
        }
      } catch (IOException e) {
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
        advice +=
            ". After orderly stops, no code is needed once the archive can be used: "
                + FileErrors.describe(e);
      }
    }
    waitLog.report(advice, found);
    return Optional.empty();
  }

  private static Optional<Restart> restart(NextStep step, String reason) {
    return Optional.of(new Restart(step, reason));
  }

  private Duration election() {
    return own.options().tuning().electionTimeout();
  }
}
