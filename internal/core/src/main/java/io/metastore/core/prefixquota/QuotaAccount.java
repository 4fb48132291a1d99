package io.metastore.core.prefixquota;

import io.metastore.core.message.QuotaCounters;
import io.metastore.core.message.QuotaRecord;
import io.metastore.core.message.QuotaSetRequest;
import io.metastore.core.message.QuotaStatus;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** One quota with its running use. One thread changes it, and any thread may read it. */
final class QuotaAccount {
  /** Size of what {@link #writeUse} writes. */
  static final int USE_BYTES = 3 * Long.BYTES;

  /** Cost of a version beside its key and its value, so that no write is free. */
  private static final int VERSION_BYTES = 32;

  private final QuotaRecord stored;
  private final int index;
  private final @Nullable QuotaAccount outer;
  private final byte[] prefix;
  private final long bytesMax;
  private final long keysMax;

  // Before the first count, the first two are negative if older keys were deleted.
  private volatile long keys;
  private volatile long liveBytes;
  private volatile long historyBytes;
  // True if the use is newer than the stored one.
  private boolean changed;

  /**
   * Creates an account.
   *
   * @param index position among all quotas
   * @param outer the quota with the longest prefix that this prefix begins with
   */
  QuotaAccount(QuotaRecord stored, int index, @Nullable QuotaAccount outer) {
    this.stored = stored;
    this.index = index;
    this.outer = outer;
    prefix = stored.getLimits().getPrefix().toByteArray();
    bytesMax = stored.getLimits().getBytesMax();
    keysMax = stored.getLimits().getKeysMax();
    keys = stored.getUse().getKeys();
    liveBytes = stored.getUse().getLiveBytes();
    historyBytes = stored.getUse().getHistoryBytes();
  }

  /** Returns the bytes with which a version counts. */
  static long versionBytes(int keyLength, int valueLength) {
    return (long) VERSION_BYTES + keyLength + valueLength;
  }

  int index() {
    return index;
  }

  @Nullable QuotaAccount outer() {
    return outer;
  }

  byte[] prefix() {
    return prefix;
  }

  boolean covers(byte[] key) {
    return key.length >= prefix.length
        && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
  }

  /** Returns the bytes that may still be written. */
  long freeBytes() {
    return bytesMax == 0 ? Long.MAX_VALUE : Math.max(0, bytesMax - liveBytes - historyBytes);
  }

  /** Returns the number of keys that may still be added. */
  long freeKeys() {
    return keysMax == 0 ? Long.MAX_VALUE : Math.max(0, keysMax - Math.max(0, keys));
  }

  /** Adds to the use. Returns true for the first change since {@link #writeUse}. */
  @SuppressWarnings("NonAtomicVolatileUpdate") // Only one thread writes.
  boolean add(int moreKeys, long moreLiveBytes, long moreHistoryBytes) {
    keys += moreKeys;
    liveBytes += moreLiveBytes;
    historyBytes += moreHistoryBytes;
    boolean first = !changed;
    changed = true;
    return first;
  }

  void writeUse(ByteBuffer row) {
    row.putLong(keys).putLong(liveBytes).putLong(historyBytes);
    changed = false;
  }

  void readUse(ByteBuffer row) {
    keys = row.getLong();
    liveBytes = row.getLong();
    historyBytes = row.getLong();
  }

  /** Returns the quota with its present use. */
  QuotaRecord record() {
    return stored.toBuilder()
        .setUse(
            QuotaCounters.newBuilder()
                .setKeys(keys)
                .setLiveBytes(liveBytes)
                .setHistoryBytes(historyBytes))
        .build();
  }

  /** Returns true if the use is exact in a store with this compaction mark. */
  boolean isComplete(long mark) {
    return stored.getCounted() && stored.getMark() == mark;
  }

  QuotaStatus status(long mark) {
    QuotaSetRequest limits = stored.getLimits();
    long bytes = liveBytes + historyBytes;
    return QuotaStatus.newBuilder()
        .setPrefix(limits.getPrefix())
        .setBytesMax(bytesMax)
        .setKeysMax(keysMax)
        .setBytes(bytes)
        .setHistoryBytes(Math.min(bytes, historyBytes))
        .setKeys(Math.max(0, keys))
        .setComplete(isComplete(mark))
        .build();
  }
}
