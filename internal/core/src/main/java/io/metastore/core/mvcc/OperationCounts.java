package io.metastore.core.mvcc;

import java.util.concurrent.atomic.LongAdder;

/**
 * Counters of the operations on keys since this member started, with those inside transactions.
 * Entries that are applied again after a restart count again. Reads that a command needs itself,
 * for example to check a condition, do not count.
 *
 * <p>Thread-safe; counting costs one addition. Source: etcd {@code
 * server/storage/mvcc/metrics_txn.go}.
 */
public final class OperationCounts {
  private static final long LARGE_PUT_BYTES = 16 << 10;

  private final LongAdder ranges = new LongAdder();
  private final LongAdder puts = new LongAdder();
  private final LongAdder putBytes = new LongAdder();
  private final LongAdder deletes = new LongAdder();
  private final LongAdder txns = new LongAdder();
  private final LongAdder changes = new LongAdder();
  // Written by the apply thread.
  private volatile long largePutRevision;

  /** Counts ranges that were read together. More than one range is a transaction. */
  public void read(int count) {
    ranges.add(count);
    command(count);
  }

  void range() {
    ranges.increment();
  }

  /**
   * Counts a put.
   *
   * @param bytes size of key and value
   */
  void put(long bytes, long revision) {
    if (bytes >= LARGE_PUT_BYTES) {
      largePutRevision = revision;
    }
    puts.increment();
    putBytes.add(bytes);
  }

  void delete() {
    deletes.increment();
  }

  /** Counts the changes of keys in one revision. */
  void changed(int count) {
    changes.add(count);
  }

  /** Counts a finished command with this number of operations. */
  void command(int operations) {
    if (operations > 1) {
      txns.increment();
    }
  }

  /** Returns the number of ranges. */
  public long ranges() {
    return ranges.sum();
  }

  /** Returns the number of puts. */
  public long puts() {
    return puts.sum();
  }

  /** Returns the size of the keys and values of all puts, in bytes. */
  public long putBytes() {
    return putBytes.sum();
  }

  /** Returns the revision of the newest put of 16 KiB or more; 0 if there was none. */
  public long largePutRevision() {
    return largePutRevision;
  }

  /** Returns the number of delete operations, whatever their number of keys. */
  public long deletes() {
    return deletes.sum();
  }

  /** Returns the number of changes: one for each put, and one for each deleted key. */
  public long changes() {
    return changes.sum();
  }

  /** Returns the number of commands with more than one operation. */
  public long txns() {
    return txns.sum();
  }
}
