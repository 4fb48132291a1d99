package io.metastore.api;

import io.metastore.api.error.RefusedException;
import java.util.Optional;

/**
 * Receiver of the changes of typed values. Calls come one at a time and in order. Whatever a
 * listener throws is logged, and the next change follows.
 *
 * @param <T> type of the values
 */
@FunctionalInterface
public interface TypedListener<T> {
  /** Receives the new value of an id; empty after a deletion. */
  void changed(String id, Optional<T> value);

  /**
   * Learns that the new value of an id cannot be decoded. By default the failure is thrown, and so
   * logged.
   */
  default void undecodable(String id, RefusedException failure) {
    throw failure;
  }

  /** Receives the reason why a watch has ended; see {@link WatchListener#ended}. Not for caches. */
  default void ended(WatchOutcome outcome) {}
}
