package io.metastore.core.mvcc;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;

/**
 * Limit for the keys and values in one reply. A request of a few bytes can read the whole store,
 * and a reply that is larger than the heap would end the member.
 *
 * <p>Not thread-safe.
 */
public final class ReplyRoom {
  /** Memory of a key in a reply, without the bytes of the key and the value. */
  private static final int KEY_OVERHEAD_BYTES = 200;

  private final long bytesMax;
  private long left;
  private boolean exceeded;
  // Room at the begin of the running reply.
  private long leftBefore;

  public ReplyRoom(long bytesMax) {
    this.bytesMax = bytesMax;
    reset();
  }

  /** Returns the limit. */
  public long bytesMax() {
    return bytesMax;
  }

  /**
   * Adds a key and its value to the reply.
   *
   * @return false if the limit is exceeded: the reply must not be sent
   */
  public boolean take(int bytes) {
    left -= bytes + KEY_OVERHEAD_BYTES;
    exceeded = left < 0;
    return !exceeded;
  }

  /** Returns the memory of the keys and values so far. */
  public long takenBytes() {
    return bytesMax - left;
  }

  /** Returns true if the limit was exceeded. */
  public boolean isExceeded() {
    return exceeded;
  }

  /**
   * Checks that the limit was not exceeded.
   *
   * @throws MetastoreException with {@code REPLY_TOO_LARGE} if it was
   */
  public void check() {
    if (isExceeded()) {
      throw MetastoreException.of(ErrorCode.REPLY_TOO_LARGE);
    }
  }

  /** Begins the next reply. The last one keeps its room, unless it was too large to be sent. */
  void next() {
    left = exceeded ? leftBefore : left;
    leftBefore = left;
    exceeded = false;
  }

  /** Frees the room of all replies. */
  void reset() {
    left = bytesMax;
    leftBefore = bytesMax;
    exceeded = false;
  }
}
