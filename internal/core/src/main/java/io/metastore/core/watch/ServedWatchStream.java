package io.metastore.core.watch;

import io.metastore.core.auth.Identity;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchRequest;
import java.util.function.Consumer;

/** Stream of watches for a client whose permissions may be limited. */
public interface ServedWatchStream extends WatchStream {
  @Override
  default void request(WatchRequest request) {
    request(request, "");
  }

  /**
   * Names the caller for whom the stream works from now on. Nothing is sent to a watcher whose keys
   * this caller may not read at that time; the watcher is cancelled instead.
   */
  void restrictTo(Identity caller);

  /** Passes the keys of each watch to an action, on the calling thread. */
  void forEachWatch(Consumer<WatchCreateRequest> action);

  /**
   * Handles a request whose caller may lack the permission for it.
   *
   * @param denied the reason for a denial, or empty. If it is not empty, the creation of a watch is
   *     answered with this reason, and the stream stays open
   */
  void request(WatchRequest request, String denied);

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
