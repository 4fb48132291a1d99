package io.metastore.core.watch;

import java.time.Duration;

/**
 * Options of a {@link WatchHub}.
 *
 * @param progressInterval time between periodic notices of progress; up to a tenth is added at
 *     random
 * @param responseBytesMax size above which responses are sent in fragments to clients that request
 *     it
 * @param streamBytesMax largest size of the responses that wait for one client
 * @param totalBytesMax largest size of the responses that wait for all clients together. A stream
 *     without waiting responses may exceed it
 * @param stuckAfter time after which a client that takes nothing loses its waiting events; it reads
 *     them from the store when it continues
 */
public record WatchHubOptions(
    Duration progressInterval,
    int responseBytesMax,
    int streamBytesMax,
    long totalBytesMax,
    Duration stuckAfter) {
  private static final int STREAM_BYTES_MAX = 4 << 20;
  private static final long TOTAL_BYTES_MAX = 64L << 20;
  private static final Duration STUCK_AFTER = Duration.ofSeconds(1);

  /** Returns options with default limits. */
  public static WatchHubOptions of(Duration progressInterval, int responseBytesMax) {
    return new WatchHubOptions(
        progressInterval, responseBytesMax, STREAM_BYTES_MAX, TOTAL_BYTES_MAX, STUCK_AFTER);
  }
}
