package io.metastore.raft.disk;

import java.io.File;
import java.nio.file.Path;

/**
 * Space on a disk at one moment, with the limits that follow from it (ADR 12). They depend on the
 * size of the store, and on that of the disk only if it is small: others may use most of a disk.
 *
 * <pre>
 *   disk     store    warning below   puts refused below   accepted again from
 *   256 MiB  50 MiB   228 MiB         114 MiB              151 MiB
 *   100 GiB  0          1 GiB         128 MiB              192 MiB
 *   100 GiB  80 GiB    20 GiB         4.1 GiB              4.6 GiB
 * </pre>
 *
 * @param disk {@code log} or {@code store}
 * @param path a folder on the disk
 * @param totalBytes size of the file system; 0 if it does not tell, and then all limits are 0
 * @param freeBytes bytes that this process can still write
 * @param storeBytes size of the store; 0 for the disk of the log
 */
public record DiskSpace(String disk, Path path, long totalBytes, long freeBytes, long storeBytes) {
  /** Room for a flush, for new segments of the log, and for writes that are on their way. */
  private static final long WORKING_BYTES = 128L << 20;

  /** More than an engine rewrites at once, unless its store is very large. */
  private static final long REWRITE_BYTES = 2L << 30;

  private static final long WARNING_BYTES = 1L << 30;

  /** Less than the log needs to grow once more. */
  private static final long EXHAUSTED_BYTES = 4L << 20;

  /** Measures a disk. */
  public static DiskSpace of(WatchedDisk disk, long storeBytes) {
    // Not Files.getFileStore, which fails in some containers.
    File folder = disk.path().toFile();
    long freeBytes = folder.getUsableSpace();
    return new DiskSpace(disk.name(), disk.path(), folder.getTotalSpace(), freeBytes, storeBytes);
  }

  /** Returns the space after bytes were freed on a disk. Disks of equal size count as one. */
  public DiskSpace after(DiskSpace freed, long bytes) {
    return freed.totalBytes == totalBytes
        ? new DiskSpace(disk, path, totalBytes, freeBytes + bytes, storeBytes)
        : this;
  }

  private long workingBytes() {
    return Math.min(WORKING_BYTES, totalBytes / 4);
  }

  /**
   * Returns the room that it takes to make the store smaller: a delete copies values into the
   * history, and an engine writes new files before it removes the old ones.
   */
  private long rewriteBytes() {
    return totalBytes == 0 ? 0 : Math.min(storeBytes, Math.max(REWRITE_BYTES, storeBytes / 20));
  }

  /** Returns the free space below which puts are refused. */
  public long reserveBytes() {
    return workingBytes() + rewriteBytes();
  }

  /** Returns true if there is no room even for deletes. */
  boolean isExhausted() {
    return freeBytes < Math.min(EXHAUSTED_BYTES, reserveBytes());
  }

  /** Returns the free space from which puts are accepted again. */
  long resumeBytes() {
    return reserveBytes() + workingBytes() / 2 + rewriteBytes() / 10;
  }

  /** Returns the free space below which the log is kept short, and garbage is freed early. */
  public long shortLogBytes() {
    return Math.max(resumeBytes(), reserveBytes() + 2 * workingBytes());
  }

  /** Returns the free space below which the operator is warned. */
  long warningBytes() {
    return Math.max(
        2 * reserveBytes(), Math.min(totalBytes / 5, Math.max(storeBytes, WARNING_BYTES)));
  }
}
