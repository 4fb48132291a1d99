package io.metastore.core.watch;

import io.metastore.api.error.ErrorCode;
import io.metastore.core.auth.Identity;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchRequest;
import java.util.function.Consumer;

/** Server side of a watch stream. Thread-safe; no call blocks for long. */
public interface WatchStream {
  /**
   * Handles a request as etcd does: creates or cancels a watch, or reports progress. Every answer
   * is sent as a response, refusals too. Call this once at the start, and then once for each {@link
   * WatchReceiver#readyForRequest()}.
   */
  default void request(WatchRequest request) {
    request(request, "");
  }

  /**
   * Handles a request whose caller may lack the permission for it.
   *
   * @param denied the reason for a denial, or empty. If it is not empty, the creation of a watch is
   *     answered with this reason, and the stream stays open
   */
  void request(WatchRequest request, String denied);

  /** Called when the receiver has become ready. */
  void ready();

  /** Ends the stream from the server's side. */
  void end(ErrorCode reason);

  /**
   * Removes the stream and its watches, because the client has disconnected. Closing twice is
   * harmless.
   */
  void close();

  /**
   * Names the caller for whom the stream works from now on. Nothing is sent to a watcher whose keys
   * this caller may not read at that time; the watcher is cancelled instead.
   */
  void restrictTo(Identity caller);

  /** Passes the keys of each watch to an action, on the calling thread. */
  void forEachWatch(Consumer<WatchCreateRequest> action);

  /**
   * Tries to end the stream so that its client can continue all watches on another stream. The
   * client first gets the waiting events and the progress of each watch. The stream then ends with
   * {@code STOPPED}. Nothing happens while a watch or the client is behind, so repeat the call.
   */
  void handOver();

  /**
   * Like {@link #handOver}, but only watches that asked for notices of progress get one. Nothing
   * happens while any other watch would need a notice to resume at the current revision.
   */
  void handOverSilently();
}
