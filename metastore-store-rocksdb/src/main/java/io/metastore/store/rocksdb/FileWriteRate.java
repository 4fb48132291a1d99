package io.metastore.store.rocksdb;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import org.rocksdb.RateLimiter;

/**
 * Control of the rate at which RocksDB writes files: a multiple of the rate of committed bytes.
 * Without a limit, file writes take the whole disk and delay the fsyncs of the Raft log. A limit
 * that is too low delays commits, which wait for the flush of earlier ones. RocksDB's automatic
 * limit is too low for minutes when the load rises.
 *
 * <p>Under a light load the rate is low enough for a small cloud volume. It is higher while much
 * waits to be merged, and at the beginning of a flush. Only commits lower it, so an idle store
 * flushes promptly.
 *
 * <p>Thread-safe; {@link #addCommit} belongs to the committing thread.
 */
final class FileWriteRate {
  /** Lowest rate: a third of what a small cloud volume can write. */
  static final long BYTES_PER_SECOND_MIN = 8L << 20;

  /** Lowest rate for work that should not wait. */
  static final long BYTES_PER_SECOND_PROMPT = 32L << 20;

  /** Time in which the pending merges should be done, if the prompt rate allows it. */
  private static final int BACKLOG_SECONDS = 120;

  /** File bytes for each committed byte, which is flushed and then merged from level to level. */
  private static final int WRITTEN_PER_COMMITTED = 8;

  /**
   * Lowest rate while RocksDB holds commits back. A rate that followed those commits would slow
   * down the merges that they wait for.
   */
  static final long BYTES_PER_SECOND_DELAYED = 1L << 30;

  private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final RateLimiter limiter;
  private final BooleanSupplier delaysWrites;
  private final LongSupplier backlogBytes;

  // Guards the changes of the limiter's rate.
  private final ReentrantLock lock = new ReentrantLock();

  private long periodBegan = System.nanoTime();
  private long addCommit;

  /**
   * Takes control of a limiter.
   *
   * @param limiter its owner closes it
   * @param delaysWrites tells whether RocksDB delays or stops commits
   * @param backlogBytes tells how much waits to be merged
   */
  FileWriteRate(RateLimiter limiter, BooleanSupplier delaysWrites, LongSupplier backlogBytes) {
    this.limiter = limiter;
    this.delaysWrites = delaysWrites;
    this.backlogBytes = backlogBytes;
  }

  /** Counts a commit of this size, and adjusts the limiter every 100 ms. */
  void addCommit(long bytes) {
    addCommit += bytes;
    long now = System.nanoTime();
    long nanos = now - periodBegan;
    if (nanos >= PERIOD_NANOS) {
      long lowest =
          delaysWrites.getAsBoolean()
              ? BYTES_PER_SECOND_DELAYED
              : Math.min(BYTES_PER_SECOND_PROMPT, backlogBytes.getAsLong() / BACKLOG_SECONDS);
      change(rate -> Math.max(lowest, next(rate, addCommit, nanos)));
      periodBegan = now;
      addCommit = 0;
    }
  }

  /** Called before a flush, which somebody may wait for. Further commits lower the rate again. */
  void hurry() {
    change(rate -> Math.max(rate, BYTES_PER_SECOND_PROMPT));
  }

  private void change(LongUnaryOperator rule) {
    lock.lock();
    try {
      limiter.setBytesPerSecond(rule.applyAsLong(limiter.getBytesPerSecond()));
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns the next rate: it rises at once, but falls by an eighth at most, as merges come later.
   */
  static long next(long rate, long committedBytes, long nanos) {
    double wanted =
        (double) WRITTEN_PER_COMMITTED * committedBytes * SECOND_NANOS / Math.max(1, nanos);
    return Math.max(BYTES_PER_SECOND_MIN, Math.max((long) wanted, rate - rate / 8));
  }
}
