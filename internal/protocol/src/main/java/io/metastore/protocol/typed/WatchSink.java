package io.metastore.protocol.typed;

import io.metastore.api.error.ErrorCode;
import io.metastore.core.message.WatchResponse;

/**
 * Receiver of the responses of a {@link WatchFeed}. {@link #send} and {@link #end} are called one
 * at a time, by different threads. No method may block.
 */
public interface WatchSink {
  /** Returns true if there is room for a response. Called by any thread. */
  boolean isReady();

  /** Returns true if a feed that would join the fragments of a response must pass each one on. */
  default boolean takesFragments() {
    return false;
  }

  /** Takes a response. */
  void send(WatchResponse response);

  /** Called when the store has ended the watch. No further calls follow. */
  void end(ErrorCode reason);
}
