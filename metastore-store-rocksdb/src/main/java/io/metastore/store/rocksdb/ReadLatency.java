package io.metastore.store.rocksdb;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * Estimate of whether reads that miss RocksDB's caches wait for a slow disk (ADR 80).
 *
 * <p>The time of a read alone does not tell: on a busy machine cached reads are sometimes slow too.
 * So some reads are samples, for which the caches are probed first. A slow miss raises a score. A
 * fast miss lowers it, and a hit lowers it a little. The score grows if more than one miss in 17 is
 * slow, and more than one read in a thousand.
 *
 * <p>Thread-safe.
 */
final class ReadLatency {
  /** What is known about a read before it begins. */
  enum Probe {
    NONE,
    HIT,
    MISS
  }

  /** Several times the cost of handing a read to another thread. */
  private static final long SLOW_NANOS = 200_000;

  /** Time to verify, decompress and copy a value, which is no wait for the disk. */
  private static final long NANOS_PER_BYTE = 2;

  private static final int READS_PER_SAMPLE = 128;

  private static final int SLOW_MISS = 1024;
  private static final int FAST_MISS = -64;
  private static final int HIT = -1;
  private static final int SCORE_SLOW = 3 * SLOW_MISS;
  private static final int SCORE_MAX = 8 * SLOW_MISS;

  private final AtomicInteger score = new AtomicInteger();

  // True from a read that speaks against the score until the next sample.
  // A lost update costs or saves one sample.
  private volatile boolean suspected;

  boolean isSlow() {
    return score.get() > SCORE_SLOW;
  }

  /** Probes the caches if the next read is a sample. */
  Probe sample(BooleanSupplier isCached) {
    if (!suspected && ThreadLocalRandom.current().nextInt(READS_PER_SAMPLE) != 0) {
      return Probe.NONE;
    }
    suspected = false;
    return isCached.getAsBoolean() ? Probe.HIT : Probe.MISS;
  }

  /** Records a read with the size of its result. */
  void record(Probe probe, long nanos, int bytes) {
    boolean slow = nanos > SLOW_NANOS + NANOS_PER_BYTE * bytes;
    if (probe != Probe.NONE) {
      int change = probe == Probe.HIT ? HIT : slow ? SLOW_MISS : FAST_MISS;
      score.updateAndGet(before -> Math.clamp((long) before + change, 0, SCORE_MAX));
    }
    if (slow ? score.get() < SCORE_MAX - SLOW_MISS : probe == Probe.MISS && isSlow()) {
      suspected = true;
    }
  }
}
