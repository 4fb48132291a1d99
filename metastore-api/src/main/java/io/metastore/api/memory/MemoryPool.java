package io.metastore.api.memory;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Counter and limit for the memory of one {@link MemoryShare}.
 *
 * <p>A pool has a part of its own, which no other pool can take. Beyond that part it borrows from a
 * common pool, up to its limit. With a common pool of 50 and two pools that each own 10 and may
 * have 40:
 *
 * <pre>
 *   a adds 40    a has borrowed 30
 *   b adds 40    refused, because only 20 are left to borrow
 *   b adds 30    b has borrowed 20, and the common pool is full
 * </pre>
 *
 * <p>No method waits. A pool that is full has holders of its own, so a caller that queues for room
 * never depends on another pool. Within its own part, a pool changes only its own counter.
 *
 * <p>Thread-safe.
 */
public final class MemoryPool {
  /** Large reservations leave this fraction of the pool's own part to small ones. */
  private static final int SPARED_DIVISOR = 8;

  private final String name;
  private final long ownBytes;
  private final long bytesMax;
  private final @Nullable MemoryPool common;
  private final AtomicLong bytes = new AtomicLong();

  MemoryPool(String name, long ownBytes, long bytesMax, @Nullable MemoryPool common) {
    this.name = name;
    this.ownBytes = ownBytes;
    this.bytesMax = bytesMax;
    this.common = common;
  }

  /** Returns a pool of a fixed size, which belongs to no budget. */
  public static MemoryPool of(long bytesMax) {
    return new MemoryPool("fixed", bytesMax, bytesMax, null);
  }

  /** Returns the name in the metrics. */
  public String name() {
    return name;
  }

  /** Returns the memory that is in use. */
  public long bytes() {
    return bytes.get();
  }

  /** Returns the limit while the other pools borrow nothing. */
  public long bytesMax() {
    return bytesMax;
  }

  /** Returns the limit at this moment. It is never below the pool's own part. */
  public long capacity() {
    if (common == null) {
      return bytesMax;
    }
    long available = loan(bytes()) + common.bytesMax - common.bytes();
    return Math.clamp(ownBytes + available, ownBytes, bytesMax);
  }

  /** Returns true if more memory fits at this moment. */
  public boolean hasRoom(long moreBytes) {
    long after = bytes() + moreBytes;
    return after <= ownBytes || after <= capacity();
  }

  /** Takes memory. Returns false, and takes nothing, if it does not fit. */
  public boolean tryAdd(long moreBytes) {
    while (true) {
      long before = bytes();
      long after = before + moreBytes;
      long loan = loan(after) - loan(before);
      if (after > bytesMax || (common != null && loan > 0 && !common.tryAdd(loan))) {
        return false;
      }
      if (bytes.compareAndSet(before, after)) {
        return true;
      }
      borrow(-loan);
    }
  }

  /** Counts memory that cannot be refused, or gives memory back if the size is negative. */
  public void add(long moreBytes) {
    long after = bytes.addAndGet(moreBytes);
    borrow(loan(after) - loan(after - moreBytes));
  }

  /** Returns the size of the largest reservation that fits. */
  public long reservationBytesMax() {
    return bytesMax - sparedBytes();
  }

  long sparedBytes() {
    return common == null ? 0 : ownBytes / SPARED_DIVISOR;
  }

  // Nothing is borrowed above the limit: a response that many clients share counts for each of
  // them, and would take the common pool from all others.
  private long loan(long usedBytes) {
    return Math.clamp(usedBytes, ownBytes, bytesMax) - ownBytes;
  }

  private void borrow(long moreBytes) {
    if (common != null && moreBytes != 0) {
      common.add(moreBytes);
    }
  }
}
