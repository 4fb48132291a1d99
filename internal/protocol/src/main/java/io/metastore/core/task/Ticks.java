package io.metastore.core.task;

import java.time.Duration;

/**
 * Common times for periodic checks: the multiples of their intervals on the clock of {@link
 * System#nanoTime()}. Waking a thread of an idle process costs more than most checks do, and
 * virtual threads that wake together share that cost.
 */
public final class Ticks {
  private Ticks() {}

  /** Returns the nanoseconds until the next tick: more than 0, and at most the interval. */
  public static long untilNext(Duration interval) {
    return untilNext(interval, System.nanoTime());
  }

  static long untilNext(Duration interval, long nowNanos) {
    return interval.toNanos() - Math.floorMod(nowNanos, interval.toNanos());
  }
}
