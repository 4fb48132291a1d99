package io.metastore.store.rocksdb;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Rows of VALUES whose checksums RocksDB has verified in the current minute. A list reads them
 * again without that check, which RocksDB's library computes slowly on x86-64. No wrong value can
 * result, because the reader compares each value with the checksum in its record.
 *
 * <p>The check also covers the table that leads to the value, and a damaged table could crash
 * RocksDB. The minute limits that risk to damage that is just as recent. Thread-safe.
 */
final class VerifiedValues {
  private static final int SLOT_BITS = 17;

  private final KeyMarks keys = new KeyMarks(SLOT_BITS);
  private final LongSupplier nanoTime;

  VerifiedValues(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  void add(byte[] key) {
    keys.add(key, minute());
  }

  boolean contains(byte[] key) {
    return keys.contains(key, minute());
  }

  private long minute() {
    return TimeUnit.NANOSECONDS.toMinutes(nanoTime.getAsLong());
  }
}
