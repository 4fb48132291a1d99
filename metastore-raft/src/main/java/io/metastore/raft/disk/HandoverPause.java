package io.metastore.raft.disk;

import java.time.Duration;

/**
 * Time after a handover for a slow disk in which a member takes part in no further one. If the
 * slowness moves around or follows the leader, the pauses grow: 1, 4, 16 and 64 minutes.
 *
 * @param endNanos on the clock of {@link System#nanoTime}
 */
public record HandoverPause(long endNanos, Duration length) {
  private static final Duration FIRST = Duration.ofMinutes(1);
  private static final Duration LONGEST = Duration.ofMinutes(64);
  private static final int GROWTH = 4;

  /** Time after the end of a pause from which the next one is short again. */
  private static final Duration FORGOTTEN_AFTER = Duration.ofHours(6);

  /** Returns the state of a member that has not handed over yet. */
  public static HandoverPause none(long nowNanos) {
    return new HandoverPause(nowNanos, Duration.ZERO);
  }

  public boolean isOver(long nowNanos) {
    return nowNanos - endNanos >= 0;
  }

  /** Returns the pause after a handover at this time. */
  public HandoverPause next(long nowNanos) {
    long grown = nowNanos - endNanos < FORGOTTEN_AFTER.toNanos() ? GROWTH * length.toNanos() : 0;
    long nanos = Math.clamp(grown, FIRST.toNanos(), LONGEST.toNanos());
    return new HandoverPause(nowNanos + nanos, Duration.ofNanos(nanos));
  }
}
