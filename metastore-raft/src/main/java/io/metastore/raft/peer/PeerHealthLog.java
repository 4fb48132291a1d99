package io.metastore.raft.peer;

import io.metastore.core.task.Chore;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.directory.MemberIds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Log lines about the health of the other members, one for each change: a lost leader, and on the
 * leader, members that answer again. They replace Ratis' own lines, which are many and repeated.
 * Silent members and a lasting lack of a leader are passed on, for the {@link OutageLog}.
 *
 * <p>Belongs to one task.
 */
public final class PeerHealthLog {
  private static final Logger LOG = LoggerFactory.getLogger(PeerHealthLog.class);

  private static final Duration INTERVAL = Duration.ofMillis(500);

  /** Observations without a leader after which a starting member reports that: 5 s. */
  private static final int LEADERLESS_MAX = 10;

  /** The same for a member that has had a leader: 2 s. */
  private static final int LEADERLESS_AGAIN_MAX = 4;

  /**
   * State of the other members, as this member observes it.
   *
   * @param leader id of the leader; 0 if there is none
   * @param silentMillis time since the last answer of each other member; empty if this member does
   *     not lead
   */
  public record Observation(long leader, Map<Long, Long> silentMillis) {}

  private final String name;
  private final long silenceMaxMillis;
  private final LongConsumer lost;
  private final Runnable leaderMissing;
  private final LongSupplier nanoTime;
  private long observedNanos;
  // End of the last pause of this process; null if it has had none.
  private @Nullable Long resumedNanos;
  private long leader;
  private int leaderless;
  private final Set<Long> answered = new HashSet<>();
  private final Set<Long> silent = new HashSet<>();

  /**
   * Creates the log of a member.
   *
   * @param name name of this member
   * @param silenceMax longest time between two answers of a healthy member
   * @param lost gets each member that stops answering
   * @param leaderMissing runs once whenever this member has been without a leader for a while
   */
  public PeerHealthLog(
      String name, Duration silenceMax, LongConsumer lost, Runnable leaderMissing) {
    this(name, silenceMax, lost, leaderMissing, System::nanoTime);
  }

  PeerHealthLog(
      String name,
      Duration silenceMax,
      LongConsumer lost,
      Runnable leaderMissing,
      LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.observedNanos = nanoTime.getAsLong();
    this.name = name;
    this.silenceMaxMillis = silenceMax.toMillis();
    this.lost = lost;
    this.leaderMissing = leaderMissing;
  }

  /** Starts the task in a scope. */
  public void start(TaskScope scope, Supplier<Observation> observer) {
    scope.forkRetrying(
        "peer-health",
        Chore.atTicks(
            INTERVAL,
            () -> changes(observer.get()).forEach(line -> LogLine.info(LOG).asEvent().log(line))));
  }

  /** Returns a line for each change since the last observation. */
  List<String> changes(Observation now) {
    List<String> lines = new ArrayList<>();
    if (leader != 0 && now.leader() == 0) {
      lines.add("leader lost name=" + name + " leader=" + MemberIds.hex(leader));
    }
    leader = now.leader();
    if (leader != 0) {
      leaderless = LEADERLESS_MAX - LEADERLESS_AGAIN_MAX;
    } else if (leaderless < LEADERLESS_MAX && ++leaderless == LEADERLESS_MAX) {
      leaderMissing.run();
    }
    boolean listened = hasListened();
    answered.retainAll(now.silentMillis().keySet());
    silent.retainAll(now.silentMillis().keySet());
    now.silentMillis()
        .forEach(
            (member, millis) -> {
              if (millis <= silenceMaxMillis) {
                answered.add(member);
              }
              // A new leader's record of each member begins with the longest silence.
              long silence = answered.contains(member) ? millis : millis - silenceMaxMillis;
              boolean answers = silence <= silenceMaxMillis;
              String keys = " name=" + name + " member=" + MemberIds.hex(member);
              if (!answers && listened && silent.add(member)) {
                lost.accept(member);
              } else if (answers && silent.remove(member)) {
                lines.add("member answers again" + keys);
              }
            });
    return lines;
  }

  /** Returns false shortly after a pause of this process, in which it could hear nobody. */
  private boolean hasListened() {
    long now = nanoTime.getAsLong();
    long silenceMaxNanos = TimeUnit.MILLISECONDS.toNanos(silenceMaxMillis);
    if (now - observedNanos
        > INTERVAL.toNanos() + Math.max(INTERVAL.toNanos(), silenceMaxNanos / 4)) {
      resumedNanos = now;
    }
    observedNanos = now;
    return resumedNanos == null || now - resumedNanos > silenceMaxNanos;
  }
}
