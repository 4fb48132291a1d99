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
  /**
   * Change of one value.
   *
   * @param id the value's id
   * @param value the new value; empty after a deletion
   * @param revision the revision of the change
   * @param previous the value before the change; empty if there was none, or if it is compacted or
   *     cannot be decoded
   * @param <T> type of the values
   */
  record Change<T>(String id, Optional<T> value, long revision, Optional<T> previous) {}

  /** Receives a change. */
  void changed(Change<T> change);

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
