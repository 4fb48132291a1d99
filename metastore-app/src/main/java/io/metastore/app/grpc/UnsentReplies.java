package io.metastore.app.grpc;

import io.metastore.core.consensus.Backlog;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limit for the bytes of replies that clients have not received yet. A reply stays in memory until
 * its client reads it, and a client can send requests without reading the replies.
 *
 * <p>Thread-safe.
 */
final class UnsentReplies {
  /** Smaller replies are not counted, because {@link CallMemoryLimit} limits their number. */
  static final int COUNTED_BYTES_MIN = 4 << 10;

  private final AtomicLong bytes = new AtomicLong();
  private final long bytesMax;

  UnsentReplies(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  Backlog backlog() {
    return new Backlog("replies", bytes.get(), bytesMax);
  }

  /**
   * Adds a reply that is about to be sent.
   *
   * @return false if the limit would be exceeded: the reply is not added
   */
  boolean add(int replyBytes) {
    if (bytes.addAndGet(replyBytes) <= bytesMax) {
      return true;
    }
    bytes.addAndGet(-replyBytes);
    return false;
  }

  /** Removes a reply that was added. Its client has received it, or is gone. */
  void remove(int replyBytes) {
    bytes.addAndGet(-replyBytes);
  }
}
