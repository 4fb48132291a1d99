package io.metastore.app.audit;

import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Token bucket for the lines of requests that had no effect. Anybody who reaches the port can cause
 * such lines, and must not rotate the other lines out of the log. Thread-safe.
 */
final class RefusalBudget {
  private static final long BYTES_PER_HOUR = 1 << 20;
  private static final long HOUR_NANOS = Duration.ofHours(1).toNanos();

  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by lock. The time at which the bucket is full again.
  private long fullNanos;

  RefusalBudget(long nowNanos) {
    fullNanos = nowNanos;
  }

  /** Takes the size of a line from the budget. Returns false if too little is left. */
  boolean tryTake(int bytes, long nowNanos) {
    lock.lock();
    try {
      long usedNanos = Math.max(0, fullNanos - nowNanos) + bytes * (HOUR_NANOS / BYTES_PER_HOUR);
      if (usedNanos > HOUR_NANOS) {
        return false;
      }
      fullNanos = nowNanos + usedNanos;
      return true;
    } finally {
      lock.unlock();
    }
  }
}
