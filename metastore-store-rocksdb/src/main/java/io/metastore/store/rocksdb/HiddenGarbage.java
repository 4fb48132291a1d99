package io.metastore.store.rocksdb;

import java.util.concurrent.TimeUnit;

/**
 * Schedule of the merges that uncover the garbage of one column family. RocksDB learns that a blob
 * is dead only when a merge drops its key, and it merges by the size of the keys alone. Until then
 * the blob counts as in use, and is never collected.
 *
 * <p>What must hold: hidden garbage adds at most 64 MiB and a quarter to the size in use, and takes
 * at most half of the room below a limit. In a store that does not grow, it shows after some time.
 *
 * <p>One thread at a time asks; any thread may report a merge.
 */
final class HiddenGarbage {
  private static final long GROWTH_BYTES = 64L << 20;
  private static final int GROWTH_SHARE = 4;

  /** Even at a limit, the store must grow by this share between two merges. */
  private static final int GROWTH_SHARE_MIN = 64;

  private static final long PAUSE_SECONDS_MIN = 60;

  /** Mean rate of writes that the merges cost in a store that does not grow. */
  private static final long BYTES_PER_SECOND = 32 << 10;

  /** Blobs below this share of the store cannot hide enough to pay for a merge. */
  private static final int BLOB_SHARE_MIN = 16;

  // Since the last merge. A lost update causes an early or a late merge.
  private volatile long leastInUseBytes = Long.MAX_VALUE;
  private volatile long mergedNanos;

  HiddenGarbage(long nowNanos) {
    mergedNanos = nowNanos;
  }

  /**
   * Returns true if the family should be merged.
   *
   * @param inUseBytes of the whole store, because a value can die by a write to another family
   * @param roomBytes by which the store can grow until puts are refused
   */
  boolean isMergeDue(BlobSpace space, long inUseBytes, long roomBytes, long nowNanos) {
    long least = Math.min(leastInUseBytes, inUseBytes);
    leastInUseBytes = least;
    long allowed =
        Math.min(
            GROWTH_BYTES + least / GROWTH_SHARE, Math.max(roomBytes, least / GROWTH_SHARE_MIN));
    long seconds = TimeUnit.NANOSECONDS.toSeconds(nowNanos - mergedNanos);
    return space.liveBlobBytes() > inUseBytes / BLOB_SHARE_MIN
        && (inUseBytes - least > allowed
            || seconds >= PAUSE_SECONDS_MIN + space.tableBytes() / BYTES_PER_SECOND);
  }

  /** Notes that the family hides no garbage, in a store of this size. */
  void uncovered(long inUseBytes, long nowNanos) {
    leastInUseBytes = inUseBytes;
    mergedNanos = nowNanos;
  }
}
