package io.metastore.raft.peer;

import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.message.Member;
import io.metastore.core.message.PeerNothing;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.core.task.TaskScope;
import io.metastore.core.task.Ticks;
import io.metastore.protocol.EpochMicros;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Wall clock that one member's wrong clock does not mislead. The times of revisions never decrease,
 * so a leader whose clock is a year ahead would otherwise spoil them for a year.
 *
 * <p>It shows this member's clock while that is near the median of all members' clocks, and else
 * the median; of two middle ones, the earlier. The clocks of the others are sampled, and continued
 * by the monotonic clock, so a jump of this member's clock has no effect at any moment.
 *
 * <p>Thread-safe; one task runs {@link #run}.
 */
public final class ClusterClock implements InstantSource {
  /** Limits the error of a good sample, so clocks that differ by no more count as equal. */
  private static final Duration ANSWER_MAX = Duration.ofSeconds(1);

  private static final long TOLERANCE_MICROS = ANSWER_MAX.toNanos() / 1000;
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  /** Interval of the first questions, because this member may lead soon after its start. */
  private static final Duration START_INTERVAL = Duration.ofMillis(200);

  private static final int START_ROUNDS = 50;

  /** Bounds of another member's wall clock less this one's monotonic clock, in microseconds. */
  private record Sample(long earliest, long latest) {
    /** Returns this member's clock if the sample admits it. */
    long estimate(long own) {
      return earliest <= own && own <= latest ? own : earliest;
    }
  }

  private final InstantSource own;
  private final LongSupplier nanoTime;
  private final Map<Long, Sample> samples = new ConcurrentHashMap<>();
  private final Set<Long> unanswered = ConcurrentHashMap.newKeySet();

  /** Creates a clock that knows no other member yet. */
  public ClusterClock(InstantSource own, LongSupplier nanoTime) {
    this.own = own;
    this.nanoTime = nanoTime;
  }

  @Override
  public Instant instant() {
    return EpochMicros.toInstant(micros());
  }

  /** Returns the time in microseconds since 1970. */
  public long micros() {
    long mine = EpochMicros.of(own.instant());
    if (samples.isEmpty()) {
      return mine;
    }
    long monotonic = nanoTime.getAsLong() / 1000;
    List<Long> clocks = new ArrayList<>();
    for (Sample sample : samples.values()) {
      clocks.add(sample.estimate(mine - monotonic));
    }
    clocks.add(mine - monotonic);
    Collections.sort(clocks);
    long median = clocks.get((clocks.size() - 1) / 2) + monotonic;
    return Math.abs(mine - median) <= TOLERANCE_MICROS ? mine : median;
  }

  /** Takes a member's answer to a question that was sent at a time of the monotonic clock. */
  void sampled(long member, long clockMicros, long askedNanos) {
    long now = nanoTime.getAsLong();
    if (clockMicros != 0) {
      // The first answers in a new JVM are often late, and still expose a clock that is far off.
      samples.merge(
          member,
          new Sample(clockMicros - now / 1000, clockMicros - askedNanos / 1000),
          (older, newer) -> now - askedNanos < ANSWER_MAX.toNanos() ? newer : older);
    }
  }

  /** Asks a member for its clock, unless it owes an answer. The question takes its timeout. */
  void ask(long member, Function<Duration, CompletableFuture<PeerResponse>> question) {
    if (unanswered.add(member)) {
      long asked = nanoTime.getAsLong();
      // A timeout ends the connection, which the transfer of a snapshot may share.
      var _ =
          question
              .apply(PeerClient.TIMEOUT_MAX)
              .thenAccept(answer -> sampled(member, answer.getClockMicros(), asked))
              .whenComplete((done, failure) -> unanswered.remove(member));
    }
  }

  /** Samples the others until interrupted. A member that is silent keeps its last sample. */
  public void run(PeerClient peers, Supplier<List<Member>> members, Supplier<ConsensusStatus> log)
      throws InterruptedException {
    // Counted from the first leader on.
    long rounds = 0;
    while (true) {
      ConsensusStatus status = log.get();
      List<Long> others =
          members.get().stream().map(Member::getID).filter(id -> id != status.memberId()).toList();
      samples.keySet().retainAll(others);
      for (long member : others) {
        var question = PeerRequest.newBuilder().setVersions(PeerNothing.getDefaultInstance());
        ask(member, timeout -> peers.ask(member, question, timeout));
      }
      rounds += rounds > 0 || status.hasLeader() ? 1 : 0;
      boolean started = rounds > START_ROUNDS || (rounds > 0 && samples.size() >= others.size());
      TaskScope.pause(Ticks.untilNext(started ? INTERVAL : START_INTERVAL));
    }
  }
}
