package io.metastore.core.quota;

import io.metastore.core.message.AlarmType;
import io.metastore.core.mvcc.StoreState;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Size limit of this member's store. It reads the store's size from the engine at most ten times
 * per second, and adds the estimated size of each command that it accepts in between.
 *
 * <p>Thread-safe.
 */
public final class Quota {
  /** Quota for the setting 0, the same as in etcd. */
  public static final long DEFAULT_BYTES = 2L << 30;

  /** Setting for no quota; so is any other negative number. */
  public static final long UNLIMITED = -1;

  private static final long REFRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /**
   * Share of the quota below which an alarm may end automatically. Without this distance it would
   * be raised again at once.
   */
  private static final double DISARM_BELOW = 0.9;

  /** Second opinion on a write for which the engine's size leaves no room. */
  @FunctionalInterface
  public interface Contents {
    /** Returns true if a write of this estimated size fits nevertheless. */
    boolean admits(long cost, long quotaBytes);
  }

  private final Contents contents;
  private final Supplier<CompletableFuture<Void>> reclaim;
  private final long quotaBytes;
  private final LongSupplier sizeBytes;
  private final LongSupplier nanoTime;
  private final AtomicLong nextRefresh;
  private final AtomicLong usedBytes = new AtomicLong();

  /**
   * Creates a quota.
   *
   * @param quotaBytes limit in bytes; 0 for {@link #DEFAULT_BYTES}, negative for no limit
   * @param sizeBytes returns the store's size in bytes
   * @param nanoTime a monotonic clock
   */
  public Quota(long quotaBytes, LongSupplier sizeBytes, LongSupplier nanoTime) {
    this(
        quotaBytes,
        sizeBytes,
        nanoTime,
        (cost, quota) -> false,
        () -> CompletableFuture.completedFuture(null));
  }

  /**
   * Creates a quota that does not count what the engine keeps for readers.
   *
   * @param reclaim makes the engine free the space of removed data
   */
  public Quota(
      long quotaBytes,
      LongSupplier sizeBytes,
      LongSupplier nanoTime,
      Contents contents,
      Supplier<CompletableFuture<Void>> reclaim) {
    this.reclaim = reclaim;
    this.contents = contents;
    this.quotaBytes = quotaBytes == 0 ? DEFAULT_BYTES : quotaBytes;
    this.sizeBytes = sizeBytes;
    this.nanoTime = nanoTime;
    this.nextRefresh = new AtomicLong(nanoTime.getAsLong());
  }

  /** Returns the limit in bytes; negative for no limit. */
  public long bytes() {
    return quotaBytes;
  }

  /** Returns true if a command of this estimated size may be accepted. */
  public boolean admits(long cost) {
    if (quotaBytes < 0 || cost == 0) {
      return true;
    }
    if (used() + cost >= quotaBytes && !contents.admits(cost, quotaBytes)) {
      // A refusal raises the alarm, so it must be based on the current size.
      usedBytes.set(sizeBytes.getAsLong());
      if (usedBytes.get() + cost >= quotaBytes) {
        return false;
      }
    }
    usedBytes.addAndGet(cost);
    return true;
  }

  /** Returns true if there is enough space for the alarm to end automatically. */
  public boolean hasRoomAgain() {
    return quotaBytes < 0 || sizeBytes.getAsLong() < quotaBytes * DISARM_BELOW;
  }

  /** Returns true if NOSPACE is raised, and this member's size may be a reason for it. */
  public boolean awaitsSpace(StoreState state) {
    return quotaBytes > 0 && Alarms.isRaised(state.alarms(), AlarmType.NOSPACE) && !isHalfEmpty();
  }

  /** Makes the engine free the space of removed data, which may rewrite the whole store. */
  public CompletableFuture<Void> reclaimSpace() {
    return reclaim.get();
  }

  boolean isHalfEmpty() {
    return sizeBytes.getAsLong() < quotaBytes / 2;
  }

  private long used() {
    long now = nanoTime.getAsLong();
    long due = nextRefresh.get();
    if (now - due >= 0 && nextRefresh.compareAndSet(due, now + REFRESH_NANOS)) {
      usedBytes.set(sizeBytes.getAsLong());
    }
    return usedBytes.get();
  }
}
