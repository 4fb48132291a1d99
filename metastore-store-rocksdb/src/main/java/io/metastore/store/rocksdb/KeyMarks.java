package io.metastore.store.rocksdb;

/**
 * Set of keys in a fixed amount of memory. A new key may push out an older one, and about one in
 * two billion other keys seems to be in the set. Thread-safe without a lock: an update may be lost.
 */
final class KeyMarks {
  private static final long SPREAD = 0x9E37_79B9_7F4A_7C15L;

  private final int slotBits;
  private final int[] slots;

  KeyMarks(int slotBits) {
    this.slotBits = slotBits;
    this.slots = new int[1 << slotBits];
  }

  /** Adds a key, which is found only by the same generation. */
  void add(byte[] key, long generation) {
    long hash = hash(key, generation);
    slots[slot(hash)] = tag(hash);
  }

  boolean contains(byte[] key, long generation) {
    long hash = hash(key, generation);
    return slots[slot(hash)] == tag(hash);
  }

  /** Not {@code Arrays.hashCode}, which is equal for many revisions that lie close together. */
  private static long hash(byte[] key, long generation) {
    long hash = key.length + generation * SPREAD;
    for (byte part : key) {
      hash = (Long.rotateLeft(hash, 5) ^ part) * SPREAD;
    }
    return hash;
  }

  private int slot(long hash) {
    return (int) (hash >>> (Long.SIZE - slotBits));
  }

  /** Never 0, which marks a free slot. */
  private static int tag(long hash) {
    return (int) (hash >>> 14) | 1;
  }
}
