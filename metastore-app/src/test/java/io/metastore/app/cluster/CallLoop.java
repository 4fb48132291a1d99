package io.metastore.app.cluster;

import io.metastore.support.TestThread;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Thread that makes one call after another, and measures the gaps between successes. Thread-safe.
 */
final class CallLoop implements AutoCloseable {
  private static final long PACE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final long startNanos = System.nanoTime();
  private final AtomicInteger failures = new AtomicInteger();
  private final CompletableFuture<Void> running;
  private volatile boolean closed;
  // Written by the thread, like the fields below.
  private volatile long succeededNanos = startNanos;
  private volatile long gapNanosMax;
  private volatile long gapFromNanos;

  /** Starts to repeat a call, which returns true if it succeeds. */
  CallLoop(BooleanSupplier call) {
    running = CompletableFuture.runAsync(() -> repeat(call), TestThread::start);
  }

  private void repeat(BooleanSupplier call) {
    while (!closed) {
      boolean succeeded = call.getAsBoolean();
      long now = System.nanoTime();
      if (now - succeededNanos > gapNanosMax) {
        gapNanosMax = now - succeededNanos;
        gapFromNanos = succeededNanos - startNanos;
      }
      if (succeeded) {
        succeededNanos = now;
      } else {
        failures.incrementAndGet();
      }
      LockSupport.parkNanos(PACE_NANOS);
    }
  }

  boolean succeededAfter(long nanoTime) {
    return succeededNanos - nanoTime > 0;
  }

  int failures() {
    return failures.get();
  }

  Duration longestGap() {
    return Duration.ofNanos(gapNanosMax);
  }

  @Override
  public void close() {
    closed = true;
    running.join();
  }

  @Override
  public String toString() {
    return "%d ms at %d s, %d failed"
        .formatted(
            longestGap().toMillis(), TimeUnit.NANOSECONDS.toSeconds(gapFromNanos), failures());
  }
}
