package io.metastore.api;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/** Exponential backoff with jitter between the attempts of one loop. Not thread-safe. */
final class Backoff {
  private final long nanosMax;
  private long nanos;

  private Backoff(Duration first, Duration max) {
    nanos = first.toNanos();
    nanosMax = max.toNanos();
  }

  /** Returns a backoff for a store that does not answer. */
  static Backoff forOutage() {
    return new Backoff(Duration.ofMillis(20), Duration.ofSeconds(1));
  }

  /** Returns a backoff for writers that compete for a key. */
  static Backoff forConflict() {
    return new Backoff(Duration.ofMillis(1), Duration.ofMillis(100));
  }

  /** Returns true if a later attempt of this thread may succeed. */
  static boolean isTransient(MetastoreException failure) {
    return !(failure instanceof RefusedException) && !Thread.currentThread().isInterrupted();
  }

  /** Returns true if the store is closed, or has stopped for good. */
  static boolean isStopped(MetastoreException failure) {
    return failure instanceof RefusedException && failure.code() == ErrorCode.STOPPED;
  }

  /** Waits before the next attempt. Returns false if the thread is interrupted, which it stays. */
  boolean pause() {
    // There is no condition to wait for: only the next attempt shows whether the cause is gone.
    LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(nanos / 2, nanos));
    nanos = Math.min(2 * nanos, nanosMax);
    return !Thread.currentThread().isInterrupted();
  }
}
