package io.metastore.raft.explorer;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Measure of how slow the machine is. A busy one cannot elect a leader within a short timeout, and
 * that is no fault of the product. Thread-safe.
 */
final class Slowness {

  /** Longest mean time for a sample at which members work well with the shortest timeouts. */
  private static final long SAMPLE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(15);

  private static final long PAUSE_MILLIS = 40;

  private final AtomicLong samples = new AtomicLong();
  private final AtomicLong nanos = new AtomicLong();

  /** Takes samples until it is interrupted. */
  void run() throws InterruptedException {
    while (true) {
      sample();
    }
  }

  /** Takes a number of samples. */
  void sample(int count) throws InterruptedException {
    for (int i = 0; i < count; i++) {
      sample();
    }
  }

  /** Measures what elections and connections wait for: a thread that wakes, and one that starts. */
  private void sample() throws InterruptedException {
    long due = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS);
    TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    Thread.ofPlatform().start(() -> {}).join();
    nanos.addAndGet(System.nanoTime() - due);
    samples.incrementAndGet();
  }

  void reset() {
    samples.set(0);
    nanos.set(0);
  }

  /** Returns the factor by which timeouts would have had to be longer since the reset. */
  int factor() {
    return (int) (1 + nanos.get() / Math.max(1, samples.get()) / SAMPLE_NANOS_MAX);
  }
}
