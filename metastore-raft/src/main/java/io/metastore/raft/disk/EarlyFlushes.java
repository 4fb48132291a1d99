package io.metastore.raft.disk;

import java.time.Duration;
import java.util.List;

/**
 * Rule for flushes that keep the log short while space is scarce. The log is kept for a number of
 * flushes, so it shrinks if they come more often. And while puts are refused, too little is written
 * to cause any.
 *
 * <p>Belongs to one task.
 */
public final class EarlyFlushes {
  /** Largest size of a segment of the log. A purge removes whole segments. */
  static final long SEGMENT_BYTES = 16L << 20;

  static final Duration INTERVAL = Duration.ofSeconds(2);

  /** Room for the small files that every flush writes. */
  private static final long FLUSH_BYTES_MIN = 1L << 20;

  private final int flushesMax;
  private long lastNanos;
  private long lastLoggedBytes;
  // Flushes since the log has last grown.
  private int idleFlushes;

  /**
   * Creates the rule.
   *
   * @param flushesMax number of flushes for which the log may be kept
   */
  public EarlyFlushes(int flushesMax, long nowNanos) {
    this.flushesMax = flushesMax;
    this.lastNanos = nowNanos;
  }

  /**
   * Returns true if the caller shall request a flush now.
   *
   * @param loggedBytes size of all entries since the start
   * @param unflushedBytes the part of them since the last flush
   */
  public boolean isDue(
      List<DiskSpace> disks, long loggedBytes, long unflushedBytes, long nowNanos) {
    // A flush that does not fit would stop the member.
    if (disks.stream()
        .anyMatch(
            disk ->
                disk.freeBytes() < FLUSH_BYTES_MIN + Math.min(unflushedBytes, disk.storeBytes()))) {
      return false;
    }
    boolean grown = loggedBytes != lastLoggedBytes;
    boolean bySize =
        loggedBytes - lastLoggedBytes >= SEGMENT_BYTES
            && disks.stream().anyMatch(disk -> disk.freeBytes() < disk.shortLogBytes());
    boolean byTime =
        nowNanos - lastNanos >= INTERVAL.toNanos()
            && (grown || idleFlushes < flushesMax)
            && disks.stream().anyMatch(disk -> disk.freeBytes() < disk.resumeBytes());
    if (!bySize && !byTime) {
      return false;
    }
    idleFlushes = grown ? 0 : idleFlushes + 1;
    lastLoggedBytes = loggedBytes;
    lastNanos = nowNanos;
    return true;
  }
}
