package io.metastore.raft.disk;

import java.util.BitSet;
import java.util.OptionalInt;

/**
 * Which of the latest 64 looks at a disk have found a slow write. Their share is about that of the
 * requests which the disk has delayed.
 *
 * @param bits one for each look; the lowest is the latest
 */
public record SlowLooks(long bits) {
  public static final SlowLooks NONE = new SlowLooks(0);

  /** Slow looks that make a disk slow. Fewer may be chance. */
  private static final int SLOW_LOOKS_MIN = 8;

  /**
   * Seconds, of four looks each, over which they must be spread. A short burst passes by itself.
   */
  private static final int SLOW_SECONDS_MIN = 5;

  /** A disk is much faster than another one that has so many times its slow looks. */
  private static final int FASTER_FACTOR = 10;

  /** Returns the record after one more look. */
  SlowLooks then(boolean slow) {
    return new SlowLooks(bits << 1 | (slow ? 1 : 0));
  }

  /** Returns how many of the latest looks were slow. */
  public int among(int looks) {
    return Long.bitCount(looks < Long.SIZE ? bits & ((1L << looks) - 1) : bits);
  }

  /** Returns how many looks in a row were slow, up to the latest. */
  public int inARow() {
    return Long.numberOfTrailingZeros(~bits);
  }

  /** Returns the fewest latest looks which show that the disk is slow, and still is. */
  public OptionalInt evidence() {
    BitSet slowSeconds = new BitSet();
    for (int look = 0; inARow() > 0 && look < Long.SIZE; look++) {
      if ((bits >>> look & 1) == 1) {
        slowSeconds.set(look / WatchedDisk.LOOKS_IN_LIMIT);
      }
      if (slowSeconds.cardinality() >= SLOW_SECONDS_MIN && among(look + 1) >= SLOW_LOOKS_MIN) {
        return OptionalInt.of(look + 1);
      }
    }
    return OptionalInt.empty();
  }

  /**
   * Returns true if this disk was much faster than one with so many slow looks among its latest.
   */
  public boolean isMuchFaster(int looks, int otherSlowLooks) {
    return among(looks) * FASTER_FACTOR <= otherSlowLooks;
  }
}
