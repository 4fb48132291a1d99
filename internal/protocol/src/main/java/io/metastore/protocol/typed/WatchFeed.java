package io.metastore.protocol.typed;

import io.metastore.core.message.WatchRequest;
import java.util.Optional;

/** Source of the responses of one watch. Thread-safe; no call blocks for long. */
public interface WatchFeed {
  /** Creates the watch, or later asks for its progress. A refusal arrives as a response. */
  void request(WatchRequest request);

  /** Called when the {@link WatchSink} has become ready. */
  void ready();

  /** Ends the watch. Closing twice is harmless. */
  void close();

  /** Returns how often the feed has continued after a broken stream. */
  default long reconnections() {
    return 0;
  }

  /** Returns the reason why the feed's last stream has failed; empty if none has. */
  default Optional<String> obstacle() {
    return Optional.empty();
  }

  /** Returns the exception that keeps the feed from a server; empty if none is known. */
  default Optional<Throwable> obstacleCause() {
    return Optional.empty();
  }
}
