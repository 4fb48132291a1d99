package io.metastore.core.watch;

import io.metastore.api.error.ErrorCode;
import io.metastore.core.auth.Identity;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchResponse;
import org.slf4j.LoggerFactory;

/**
 * Client side of a watch stream, implemented by a front end. {@link #send}, {@link
 * #readyForRequest} and {@link #end} are called one at a time, by different threads. None of them
 * may block.
 */
public interface WatchReceiver {
  /** Returns true if a response can be taken now without piling up. Called by any thread. */
  boolean isReady();

  /**
   * Returns true if the client is known to join fragments that it has not requested. Any other one
   * would resume behind a revision of which it has only a part. Called by any thread.
   */
  default boolean joinsFragments() {
    return true;
  }

  /** Takes a response. */
  void send(WatchResponse response);

  /** Called when the stream can take another request. */
  void readyForRequest();

  /** Called when a running watch is cancelled for lack of a permission. Must not block. */
  default void denied(Identity caller, WatchCreateRequest keys, ErrorCode reason) {}

  /** Called before {@link #end} for a watch that has received all its events before a revision. */
  default void resumableAt(long watchId, long revision) {}

  /**
   * Called when the stream has closed because a response was not sent. By default it ends, so that
   * its client resumes.
   */
  default void aborted() {
    try {
      end(ErrorCode.STOPPED);
    } catch (RuntimeException | OutOfMemoryError e) {
      LoggerFactory.getLogger(WatchReceiver.class).debug("the receiver has failed, too", e);
    }
  }

  /** Called when the server has ended the stream. No further calls follow. */
  void end(ErrorCode reason);
}
