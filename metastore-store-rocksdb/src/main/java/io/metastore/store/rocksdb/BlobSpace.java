package io.metastore.store.rocksdb;

import io.metastore.api.blob.SpaceLimits;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Sizes of a column family with blob files, and the rules for their garbage collection (ADR 102).
 *
 * @param files number of blob files
 * @param bytes their size
 * @param garbageBytes the part of that size which merges have found to be dead
 * @param tableBytes size of the family's other files, which each step of a collection rewrites
 */
record BlobSpace(long files, long bytes, long garbageBytes, long tableBytes) {
  /** Size at which RocksDB begins the next blob file. */
  static final long FILE_BYTES = 32L << 20;

  private static final long STEP_BYTES_MIN = 2 * FILE_BYTES;

  /** With less garbage, most of the oldest values of a small store would still be live. */
  private static final long GARBAGE_BYTES_FREE = 64L << 20;

  private static final double GARBAGE_PER_LIVE_BYTE = 0.4;

  /** With less garbage, a collection would write very much for each byte that it frees. */
  private static final int GARBAGE_SHARE_MIN = 16;

  // Each flush makes a file, however small, and a single live value keeps it.
  private static final int FILES_FREE = 64;
  private static final long MEAN_FILE_BYTES_MIN = 2L << 20;

  /** A step makes files too, so it must take several to lower their number. */
  private static final int JOINED_FILES_MIN = 4;

  static BlobSpace of(RocksDB rocks, ColumnFamilyHandle family) throws RocksDBException {
    return new BlobSpace(
        rocks.getLongProperty(family, "rocksdb.num-blob-files"),
        rocks.getLongProperty(family, "rocksdb.live-blob-file-size"),
        rocks.getLongProperty(family, "rocksdb.live-blob-file-garbage-size"),
        rocks.getLongProperty(family, "rocksdb.live-sst-files-size"));
  }

  /** Returns the size of the blob files without their known garbage. */
  long liveBlobBytes() {
    return bytes - garbageBytes;
  }

  /** Returns true if there is enough garbage to look for files that are cheap to empty. */
  boolean hasMuchGarbage() {
    return garbageBytes > GARBAGE_BYTES_FREE;
  }

  /** Returns true if a collection is due without a request, on a disk with so many free bytes. */
  boolean isDue(long freeBytes, SpaceLimits limits) {
    long live = liveBlobBytes() + tableBytes;
    boolean scarce = freeBytes < Math.max(limits.freeBytesMin(), 2 * garbageBytes);
    return garbageBytes > GARBAGE_BYTES_FREE + GARBAGE_PER_LIVE_BYTE * live
        || (scarce && garbageBytes > live / GARBAGE_SHARE_MIN)
        || (files > FILES_FREE + (bytes + tableBytes) / MEAN_FILE_BYTES_MIN
            && stepFiles(freeBytes) >= JOINED_FILES_MIN);
  }

  /**
   * Returns the number of the oldest files that the next step empties; 0 if the disk is too full.
   */
  long stepFiles(long freeBytes) {
    double share = (double) Math.max(STEP_BYTES_MIN, tableBytes) / bytes;
    long wanted = Math.min(files, (long) Math.ceil(files * share));
    // A step writes before it frees anything, and a full disk stops RocksDB.
    long room = freeBytes / 2 - tableBytes;
    return liveBlobBytes() <= room ? wanted : Math.clamp(room / FILE_BYTES, 0, wanted);
  }
}
