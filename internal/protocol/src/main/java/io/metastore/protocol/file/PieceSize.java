package io.metastore.protocol.file;

import java.util.concurrent.TimeUnit;

/**
 * Size of the pieces of a {@link SteadyStream}, which follows the speed of the disk. A piece should
 * delay other writes by about 10 ms. But where even the smallest sync takes longer, a piece may
 * take twice that time, so that the stream keeps half of the disk's speed. Not thread-safe.
 */
final class PieceSize {
  private static final int BYTES_MIN = 256 << 10;
  private static final int BYTES_MAX = 5 << 20;
  private static final long DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private int bytes = BYTES_MIN;

  // Shortest sync since the pieces last had the smallest size.
  private long shortestNanos;

  int bytes() {
    return bytes;
  }

  /** Takes the time of the latest sync into account. */
  void synced(long nanos) {
    shortestNanos = bytes == BYTES_MIN ? nanos : Math.min(shortestNanos, nanos);
    boolean quick = nanos < shortestNanos + Math.max(shortestNanos, DELAY_NANOS);
    bytes = Math.clamp(quick ? bytes + bytes / 2 : bytes - bytes / 3, BYTES_MIN, BYTES_MAX);
  }
}
