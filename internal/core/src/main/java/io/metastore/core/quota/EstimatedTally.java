package io.metastore.core.quota;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Limit for an amount that only a scan of the store can tell. It goes by the last count, and by
 * what it has admitted since. Other members admit commands too, so it asks for the next count after
 * a sixteenth of the limit. Near the limit it asks all the time, so that a refusal ends by itself.
 *
 * <p>Thread-safe; {@link #countIfDue} belongs to one task.
 */
final class EstimatedTally {
  /** Shortest time between two counts. */
  static final Duration PAUSE_MIN = Duration.ofSeconds(1);

  /** Scan of the store. */
  @FunctionalInterface
  interface Count {
    long run() throws InterruptedException;
  }

  private final long limit;
  private final LongSupplier nanoTime;
  private final AtomicLong estimate = new AtomicLong();
  // What clients have asked for since the last count began, whether or not it was admitted.
  private final AtomicLong asked = new AtomicLong();
  // The counting task writes both.
  private volatile boolean counted;
  private long nextCountNanos;

  EstimatedTally(long limit, LongSupplier nanoTime) {
    this.limit = limit;
    this.nanoTime = nanoTime;
    this.nextCountNanos = nanoTime.getAsLong();
  }

  long limit() {
    return limit;
  }

  /** Returns true if a positive amount fits, and adds it then. */
  boolean admits(long amount) {
    asked.addAndGet(amount);
    return estimate.getAndUpdate(used -> used + amount > limit ? used : used + amount) + amount
        <= limit;
  }

  boolean wantsCount() {
    return asked.get() > (counted ? limit / 16 : 0) || estimate.get() > limit - limit / 8;
  }

  /** Counts if that is wanted, but for at most a tenth of the time. */
  void countIfDue(Count count) throws InterruptedException {
    long began = nanoTime.getAsLong();
    if (!wantsCount() || began - nextCountNanos < 0) {
      return;
    }
    long askedBefore = asked.get();
    long before = estimate.get();
    // What is admitted during the scan stays in the estimate.
    estimate.addAndGet(count.run() - before);
    asked.addAndGet(-askedBefore);
    counted = true;
    long ended = nanoTime.getAsLong();
    nextCountNanos = ended + Math.max(PAUSE_MIN.toNanos(), 9 * (ended - began));
  }
}
