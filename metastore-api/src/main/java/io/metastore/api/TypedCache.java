package io.metastore.api;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Copy of typed values in this JVM that follows the store, with the guarantees of a {@link
 * PrefixCache}. Each read decodes its values, so the caller may change them. Thread-safe.
 *
 * @param <T> type of the values
 */
public interface TypedCache<T> extends AutoCloseable {
  /**
   * State of a cache at one revision.
   *
   * @param revision a revision at which the store had exactly these values
   * @param values the values by their ids
   * @param undecodable the failures of the values that cannot be decoded, by their ids
   * @param <T> type of the values
   */
  record Snapshot<T>(
      long revision,
      SortedMap<String, T> values,
      SortedMap<String, RefusedException> undecodable) {}

  /**
   * Returns a value; empty if the cache has none.
   *
   * @throws RefusedException with {@link ErrorCode#UNDECODABLE_VALUE} and the key
   */
  Optional<T> get(String id);

  /** Returns all values at one revision. */
  Snapshot<T> snapshot();

  /**
   * Adds a listener. It first gets all present values, on the calling thread. Later changes come on
   * the cache's thread, which waits for each call.
   */
  void addListener(TypedListener<T> listener);

  /** Waits until the cache has reached a revision; see {@link PrefixCache#awaitRevision}. */
  boolean awaitRevision(long revision, Duration timeout) throws InterruptedException;

  /** Returns false if the cache may be more than 10 seconds behind, and after it was closed. */
  boolean isInTouch();

  /** Stops following the store. Reads return the last state afterwards. */
  @Override
  void close();
}
