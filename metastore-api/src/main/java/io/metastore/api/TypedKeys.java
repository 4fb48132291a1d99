package io.metastore.api;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;

/**
 * The keys below a prefix, with values of one type. An id is the part of a key behind the prefix,
 * and must not be empty. A {@code Transaction} takes these keys too. Thread-safe.
 *
 * <pre>{@code
 * TypedKeys<Job> jobs = store.typed("/jobs/", codec);
 * jobs.put("7", job);                   // writes /jobs/7
 * Optional<Job> found = jobs.get("7");
 * }</pre>
 *
 * <p>The methods fail like those of {@code Metastore}. A read of a value that cannot be decoded
 * throws a {@link RefusedException} with {@link ErrorCode#UNDECODABLE_VALUE} and the key. Such a
 * value can still be replaced or deleted, and stops neither a watch nor a cache.
 *
 * @param <T> type of the values
 */
public interface TypedKeys<T> {
  /** Reads a value; empty if there is none. */
  Optional<T> get(String id);

  /** Reads all values at one revision, by their ids. */
  SortedMap<String, T> list();

  /** Writes a value, without a lease. */
  PutResult put(String id, T value);

  /** Writes a value that is deleted when a lease ends. */
  PutResult put(String id, T value, Lease lease);

  /** Writes a value that is deleted after a time; see {@code Metastore.put}. */
  PutResult put(String id, T value, Duration ttl);

  /** Deletes a value. Returns true if it existed. */
  boolean delete(String id);

  /**
   * Changes a value by compare-and-set, and returns the new value; see {@code Metastore.update}.
   */
  T update(String id, Function<Optional<T>, T> change);

  /** Passes the changes from now on to a listener, on a thread of its own. */
  ListeningWatch watch(TypedListener<T> listener);

  /** Reads the values into a cache that follows the store until it is closed. */
  TypedCache<T> cache();
}
