package io.metastore.store.rocksdb;

/**
 * Set of keys in a fixed amount of memory. A new key may push out an older one, and about one in
 * 500 million other keys seems to be in the set. Thread-safe without a lock: an update may be lost.
 */
final class KeyMarks {
  private static final long SPREAD = 0x9E37_79B9_7F4A_7C15L;

  /** Number of slots that a key may take. With one, a set that is a sixth full loses 14 %. */
  private static final int WAYS = 4;

  private final int slotBits;
  private final int[] slots;

  KeyMarks(int slotBits) {
    this.slotBits = slotBits;
    this.slots = new int[1 << slotBits];
  }

  /** Adds a key, which is found only by the same generation. */
  void add(byte[] key, long generation) {
    long hash = hash(key, generation);
    if (!contains(hash)) {
      int first = firstSlot(hash);
      System.arraycopy(slots, first, slots, first + 1, WAYS - 1);
      slots[first] = tag(hash);
    }
  }

  boolean contains(byte[] key, long generation) {
    return contains(hash(key, generation));
  }

  private boolean contains(long hash) {
    for (int way = 0; way < WAYS; way++) {
      if (slots[firstSlot(hash) + way] == tag(hash)) {
        return true;
      }
    }
    return false;
  }

  /** Not {@code Arrays.hashCode}, which is equal for many revisions that lie close together. */
  private static long hash(byte[] key, long generation) {
    long hash = key.length + generation * SPREAD;
    for (byte part : key) {
      hash = (Long.rotateLeft(hash, 5) ^ part) * SPREAD;
    }
    return hash;
  }

  private int firstSlot(long hash) {
    return (int) (hash >>> (Long.SIZE - slotBits)) & -WAYS;
  }

  /** Never 0, which marks a free slot. */
  private static int tag(long hash) {
    return (int) (hash >>> 14) | 1;
  }
}
