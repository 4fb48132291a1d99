package io.metastore.store.rocksdb;

import io.metastore.api.storage.Keyspace;

/**
 * Keys whose large values were read lately, and so are probably in the kernel's cache. RocksDB
 * caches no blob, and calls each read of one a miss. Such fast misses would outvote the slow ones
 * in {@link ReadLatency}.
 *
 * <p>Thread-safe without a lock: a lost update costs one wrong hint.
 */
final class RecentBlobs {
  /** Room for about as many values as the block cache could hold. */
  private static final int SLOT_BITS = 15;

  private final KeyMarks keys = new KeyMarks(SLOT_BITS);

  /** Notes a read, unless its value is too small for a blob file. */
  void read(Keyspace keyspace, byte[] key, int valueBytes) {
    if (valueBytes
        >= (keyspace == Keyspace.VALUES
            ? NativeOptions.PACKED_BLOB_BYTES_MIN
            : NativeOptions.BLOB_BYTES_MIN)) {
      add(key);
    }
  }

  void add(byte[] key) {
    keys.add(key, 0);
  }

  boolean contains(byte[] key) {
    return keys.contains(key, 0);
  }
}
