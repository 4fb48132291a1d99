package io.metastore.raft.autopilot;

import io.metastore.api.AutoCluster;
import io.metastore.api.backup.BackupPlan;
import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.message.InstanceState;
import io.metastore.core.message.Member;
import io.metastore.core.mvcc.StoreState;
import io.metastore.raft.options.FileErrors;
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
 * recover, or that a {@link Takeover} is due.
 *
 * <p>Thread-safe; one task calls {@link #look}, and another one {@link #tick}.
 */
final class Lookout {
  /** A longer pause of this process, in election timeouts or seconds, may have hidden a leader. */
  private static final int PAUSE_TIMEOUTS = 3;

  private final AutoCluster settings;
  private final PilotedMember own;
  private final LocalPeer stranger;
  private final Supplier<InstanceState> question;
  private final @Nullable ArchiveRecovery archive;
  private final Supplier<StoreState> applied;
  private final QuorumRecovery recovery;
  private final RecoveryOffer offer;
  private final WaitLog waitLog;
  // Instances without a leader that have asked since the last survey, which may not find them.
  private final Map<String, InstanceState> askers = new ConcurrentHashMap<>();
  private final AtomicLong tickedNanos = new AtomicLong(System.nanoTime());
  private final AtomicBoolean paused = new AtomicBoolean();
  // True if an instance of another cluster has asked since the last survey.
  private volatile boolean rivalAsked;
  // These four belong to the task that looks.
  private long tidyDueNanos = System.nanoTime();
  private long surveyedNanos;
  private long surveyedAsLeaderOf;
  private boolean hadLeader;

  Lookout(
      AutoCluster settings,
      PilotedMember own,
      LocalPeer stranger,
      Supplier<InstanceState> question,
      @Nullable BackupPlan archive,
      Supplier<StoreState> applied) {
    this.archive = archive == null ? null : new ArchiveRecovery(own.options(), archive);
    this.applied = applied;
    this.settings = settings;
    this.own = own;
    this.stranger = stranger;
    this.question = question;
    recovery = new QuorumRecovery(own.options(), settings);
    offer = new RecoveryOffer(settings.replaceAfter(), new SecureRandom()::nextLong);
    recovery.resume(offer);
    waitLog = new WaitLog(own.name());
    surveyedNanos = System.nanoTime() - election().toNanos();
  }

  /** Returns null without the automatic restore. */
  @Nullable StopNotes stops() {
    return archive == null ? null : archive.stops();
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
   * @return why the member must start again, as the end of a sentence; empty if it goes on
   */
  Optional<String> look(boolean removed) throws InterruptedException, IOException {
    Optional<String> rejoin =
        Optional.of("was removed from the cluster, and starts again to join it");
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

  private Optional<String> surveyIfDue() throws InterruptedException, IOException {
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

  private Optional<String> survey() throws InterruptedException, IOException {
    long began = System.nanoTime();
    InstanceState self = question.get();
    Survey found = ask(self);
    surveyedNanos = System.nanoTime();
    Optional<String> end =
        new StartPolicy(self, /* superseded= */ false, Duration.ZERO, settings, found).whyStop();
    if (end.isPresent()) {
      return Optional.of("starts again, because " + end.get());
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
    if (archive != null && System.nanoTime() - tidyDueNanos >= 0 && !archive.stops().tidy()) {
      tidyDueNanos = System.nanoTime() + settings.replaceAfter().toNanos();
    }
  }

  private Optional<String> offerRecovery(Survey found) throws InterruptedException, IOException {
    recovery.keepCode(offer);
    InstanceState self = question.get();
    List<InstanceState> all = new ArrayList<>(List.of(self));
    all.addAll(found.answers().values());
    all.addAll(askers.values());
    askers.clear();
    if (RecoveryOffer.isOrdered(self, all) && !own.hasLeader()) {
      return order(self, /* fromArchive= */ false);
    }
    String advice = RecoveryOffer.advice(all);
    List<Long> voters = own.log().voters().stream().map(Member::getID).toList();
    List<Long> next =
        own.log().configuration().members().stream()
            .filter(member -> !member.getIsLearner())
            .map(Member::getID)
            .toList();
    Takeover.Log log = new Takeover.Log(own.lastEntry().get(), voters, next);
    Takeover takeover = new Takeover(self, log, own.membership()::isRemoved, settings, found);
    if (archive != null && takeover.isDue()) {
      try {
        Optional<Takeover.Source> source = claim(takeover, archive);
        if (source.isPresent()) {
          return order(self, source.get() == Takeover.Source.ARCHIVE);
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

  /** Returns the source of a takeover, for which the stopped voters now wait; empty if none. */
  private Optional<Takeover.Source> claim(Takeover takeover, ArchiveRecovery archive)
      throws IOException {
    recovery.requireNoRecentFailure();
    StoreState store = applied.get();
    Takeover.Evidence evidence = archive.evidence(takeover.self(), store);
    boolean caughtUp = Copies.hasCaughtUp(own.options().member().dataDirectory());
    Optional<Takeover.Source> source = takeover.source(evidence, store.appliedIndex(), caughtUp);
    if (source.isPresent()
        && archive.stops().claim(evidence.cluster(), takeover.self().getMember(), evidence.notes())
        && !own.hasLeader()) {
      return source;
    }
    boolean unused = archive.stops().tidy();
    return Optional.empty();
  }

  private Optional<String> order(InstanceState self, boolean fromArchive) throws IOException {
    recovery.order(self.getMember(), fromArchive);
    return Optional.of(
        "starts again to recover the cluster from " + (fromArchive ? "the archive" : "its data"));
  }

  private Duration election() {
    return own.options().tuning().electionTimeout();
  }
}
