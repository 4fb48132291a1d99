package io.metastore.api;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import java.time.Duration;
import java.util.List;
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
  /**
   * Value with its id.
   *
   * @param id the value's id
   * @param value the value
   * @param revision the revision of the value's last write
   * @param <T> type of the value
   */
  record Entry<T>(String id, T value, long revision) {}

  /**
   * Some values, in the order of their keys.
   *
   * @param entries the values
   * @param revision the revision at which they were read
   * @param next the id after which the next page begins; empty on the last page
   * @param <T> type of the values
   */
  record Page<T>(List<Entry<T>> entries, long revision, Optional<String> next) {}

  /** Reads a value; empty if there is none. */
  Optional<T> get(String id);

  /** Reads a value with its revision; empty if there is none. */
  Optional<Entry<T>> entry(String id);

  /**
   * Reads some of the present values.
   *
   * @param after the page has the ids after this one; empty for the first page
   */
  default Page<T> page(String after, int sizeMax) {
    return page(after, sizeMax, 0);
  }

  /**
   * Reads some values as they were at a revision, such as that of the first page.
   *
   * @param revision 0 for the present values
   * @throws RefusedException with {@link ErrorCode#COMPACTED} if the revision was compacted
   */
  Page<T> page(String after, int sizeMax, long revision);

  /** Reads all values at one revision, by their ids. */
  SortedMap<String, T> list();

  /** Writes a value, without a lease. */
  PutResult put(String id, T value);

  /** Writes a value that is deleted when a lease ends. */
  PutResult put(String id, T value, Lease lease);

  /** Writes a value that is deleted after a time; see {@code Metastore.put}. */
  PutResult put(String id, T value, Duration ttl);

  /** Writes a value without a lease, unless the id has one. Returns true if it was written. */
  default boolean putIfAbsent(String id, T value) {
    return putIfUnchanged(id, value, 0);
  }

  /**
   * Writes a value if the present one still has the revision of its {@link #entry}. The key keeps
   * its lease. Returns true if the value was written.
   *
   * @param revision 0 if the id must have no value
   */
  boolean putIfUnchanged(String id, T value, long revision);

  /** Deletes a value. Returns true if it existed. */
  boolean delete(String id);

  /**
   * Changes a value by compare-and-set, and returns the new value; see {@code Metastore.update}.
   */
  T update(String id, Function<Optional<T>, T> change);

  /** Passes the changes from now on to a listener, on a thread of its own. */
  default ListeningWatch watch(TypedListener<T> listener) {
    return watch(0, listener);
  }

  /**
   * Passes the changes from a revision on to a listener, on a thread of its own. To miss nothing
   * after a {@link #page}, begin with its revision plus one.
   *
   * @param firstRevision 0 for the changes from now on
   */
  ListeningWatch watch(long firstRevision, TypedListener<T> listener);

  /** Reads the values into a cache that follows the store until it is closed. */
  TypedCache<T> cache();
}
