package io.metastore.core.reply;

import org.jspecify.annotations.Nullable;

/** Client that takes one reply. Any thread may call the methods, which must not block. */
public interface ReplyReader {
  /** Reader inside this process. Only its requests for the next piece count as progress. */
  ReplyReader LOCAL = new ReplyReader() {};

  /** Returns what is equal for all replies to one caller; null if this reply stands alone. */
  default @Nullable Object caller() {
    return null;
  }

  /**
   * Returns true if the client has taken no byte since the last call, about a second ago. A wait
   * that the member has caused counts only if it has lasted long.
   */
  default boolean isStalled() {
    return true;
  }
}
