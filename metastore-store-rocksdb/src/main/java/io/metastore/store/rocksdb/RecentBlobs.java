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

  private static final long SPREAD = 0x9E37_79B9_7F4A_7C15L;

  private final int[] slots = new int[1 << SLOT_BITS];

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
    long hash = hash(key);
    slots[slot(hash)] = tag(hash);
  }

  boolean contains(byte[] key) {
    long hash = hash(key);
    return slots[slot(hash)] == tag(hash);
  }

  /** Not {@code Arrays.hashCode}, which is equal for many revisions that lie close together. */
  private static long hash(byte[] key) {
    long hash = key.length;
    for (byte part : key) {
      hash = (Long.rotateLeft(hash, 5) ^ part) * SPREAD;
    }
    return hash;
  }

  private static int slot(long hash) {
    return (int) (hash >>> (Long.SIZE - SLOT_BITS));
  }

  /** Never 0, which marks a free slot. */
  private static int tag(long hash) {
    return (int) (hash >>> 16) | 1;
  }
}
