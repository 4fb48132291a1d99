package io.metastore.store.rocksdb;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * Estimate of whether reads that miss RocksDB's caches wait for a slow disk (ADR 71).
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
    /** Neither probed nor timed, like most reads: the clock is a notable part of a cached get. */
    UNTIMED,
    /** Timed, but not probed. */
    NONE,
    HIT,
    MISS;

    /** Returns the time in nanoseconds, which stands still for a read that is not timed. */
    long now() {
      return this == UNTIMED ? 0 : System.nanoTime();
    }
  }

  /** Several times the cost of handing a read to another thread. */
  private static final long SLOW_NANOS = 200_000;

  /** Time to verify, decompress and copy a value, which is no wait for the disk. */
  private static final long NANOS_PER_BYTE = 2;

  private static final int READS_PER_SAMPLE = 128;
  private static final int READS_PER_TIMING = 8;

  /** Number of reads that are probed in search of a miss, which may be rare among hits. */
  private static final int SEARCH_READS = 128;

  private static final int SLOW_MISS = 1024;
  private static final int FAST_MISS = -64;
  private static final int HIT = -1;
  private static final int SCORE_SLOW = 3 * SLOW_MISS;
  private static final int SCORE_MAX = 8 * SLOW_MISS;

  private final AtomicInteger score = new AtomicInteger();

  // Rest of the search that follows a read which speaks against the score.
  // A lost update costs or saves some samples.
  private volatile int probesLeft;

  boolean isSlow() {
    return score.get() > SCORE_SLOW;
  }

  /** Probes the caches if the next read is a sample. */
  Probe sample(BooleanSupplier isCached) {
    int draw = probesLeft > 0 ? 0 : ThreadLocalRandom.current().nextInt(READS_PER_SAMPLE);
    if (draw != 0) {
      return draw % READS_PER_TIMING == 0 ? Probe.NONE : Probe.UNTIMED;
    }
    return isCached.getAsBoolean() ? Probe.HIT : Probe.MISS;
  }

  /** Records a read with the size of its result. */
  void record(Probe probe, long nanos, int bytes) {
    if (probe == Probe.UNTIMED) {
      return;
    }
    boolean slow = nanos > SLOW_NANOS + NANOS_PER_BYTE * bytes;
    if (probe != Probe.NONE) {
      int change = probe == Probe.HIT ? HIT : slow ? SLOW_MISS : FAST_MISS;
      score.updateAndGet(before -> Math.clamp((long) before + change, 0, SCORE_MAX));
    }
    if (probe == Probe.HIT) {
      // A slow hit shows that the time goes elsewhere.
      int left = probesLeft;
      probesLeft = slow ? 0 : Math.max(0, left - 1);
    } else if (slow ? score.get() < SCORE_MAX - SLOW_MISS : probe == Probe.MISS && isSlow()) {
      probesLeft = SEARCH_READS;
    } else if (probe == Probe.MISS) {
      probesLeft = 0;
    }
  }
}
