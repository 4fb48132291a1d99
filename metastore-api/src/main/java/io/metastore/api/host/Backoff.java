package io.metastore.api.host;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/** Pauses between the attempts of one loop, which double up to a maximum. Not thread-safe. */
public final class Backoff {
  private final long firstNanos;
  private final long nanosMax;
  private long nanos;

  /** Creates a backoff that begins with its first pause. */
  public Backoff(Duration first, Duration max) {
    firstNanos = first.toNanos();
    nanosMax = max.toNanos();
    nanos = firstNanos;
  }

  /** Returns a backoff for a store that does not answer. */
  public static Backoff forOutage() {
    return new Backoff(Duration.ofMillis(20), Duration.ofSeconds(1));
  }

  /** Returns a backoff for writers that compete for a key. */
  public static Backoff forConflict() {
    return new Backoff(Duration.ofMillis(1), Duration.ofMillis(100));
  }

  /** Returns true if a later attempt of this thread may succeed. */
  public static boolean isTransient(MetastoreException failure) {
    return !(failure instanceof RefusedException) && !Thread.currentThread().isInterrupted();
  }

  /** Returns true if the store is closed, or has stopped for good. */
  public static boolean isStopped(MetastoreException failure) {
    return failure instanceof RefusedException && failure.code() == ErrorCode.STOPPED;
  }

  /** Returns the next pause. */
  public Duration next() {
    long pause = nanos;
    nanos = Math.min(2 * nanos, nanosMax);
    return Duration.ofNanos(pause);
  }

  /** Begins again with the first pause, after a success. */
  public void reset() {
    nanos = firstNanos;
  }

  /**
   * Waits for a random part of the next pause. Returns false if the thread is interrupted, which it
   * stays.
   */
  public boolean pause() {
    long pause = next().toNanos();
    // There is no condition to wait for: only the next attempt shows whether the cause is gone.
    LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(pause / 2, pause));
    return !Thread.currentThread().isInterrupted();
  }
}
