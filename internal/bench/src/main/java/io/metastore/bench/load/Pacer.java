package io.metastore.bench.load;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Schedule of the requests of a run.
 *
 * <p>With a rate, the n-th request is due {@code n / rate} seconds after the start, however late
 * earlier requests were. A late client sends at once, and its latency counts from the time at which
 * the request was due. So if a server pauses for a second, the pause counts for each request that
 * was due in that second (no coordinated omission). Without a rate, the next request is due now.
 *
 * <p>Thread-safe.
 */
final class Pacer {
  private final LongSupplier nanoClock;
  private final double perSecond;
  private final long startNanos;
  private final AtomicLong taken = new AtomicLong();

  /**
   * Starts the schedule now.
   *
   * @param perSecond rate; {@link Limits#UNPACED} for none
   * @param nanoClock a monotonic clock, as {@link System#nanoTime}
   */
  Pacer(double perSecond, LongSupplier nanoClock) {
    this.perSecond = perSecond;
    this.nanoClock = nanoClock;
    this.startNanos = nanoClock.getAsLong();
  }

  /** Returns the time at which the next request is due, on the given clock. */
  long nextDueNanos() {
    if (perSecond == Limits.UNPACED) {
      return nanoClock.getAsLong();
    }
    // Computed from the count, not from the last due time, so that rounding errors do not add up.
    return startNanos + (long) (taken.getAndIncrement() * 1e9 / perSecond);
  }
}
