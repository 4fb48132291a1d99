package io.metastore.api;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import java.util.Collection;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Reads and writes of one run of the function that {@code Metastore.transact} calls. All reads see
 * one revision, and the run's own writes. The writes reach the store together, after the function
 * has returned.
 *
 * <p>Keys are those of the store or namespace whose {@code transact} was called. {@link TypedKeys}
 * and a {@link WorkQueue} keep their own namespace, so one transaction can span several namespaces.
 * Those of another store are refused with {@link IllegalArgumentException}.
 *
 * <p>Not thread-safe. After the function has ended, each method throws {@link
 * IllegalStateException}. If a read fails, the run writes nothing, even if the function catches the
 * exception.
 */
public interface Transaction {
  /** Reads a value; empty if the key does not exist. */
  Optional<Bytes> get(Bytes key);

  /** Reads a value as UTF-8 text; empty if the key does not exist. */
  Optional<String> get(String key);

  /** Reads a typed value; empty if there is none. */
  <T> Optional<T> get(TypedKeys<T> keys, String id);

  /** Reads some keys with their values. */
  SortedMap<Bytes, Bytes> list(Keys keys);

  /** Reads the keys that begin with a prefix, with their values. The keys keep the prefix. */
  SortedMap<String, String> list(String prefix);

  /** Reads all typed values, by their ids. */
  <T> SortedMap<String, T> list(TypedKeys<T> keys);

  /** Fetches keys in one request, so that a later {@code get} of them needs no request. */
  void prefetch(Collection<String> keys);

  /** Fetches typed values in one request; see {@link #prefetch(Collection)}. */
  void prefetch(TypedKeys<?> keys, Collection<String> ids);

  /**
   * Writes a key, for example with a lease. A put that keeps the value or the lease reads its key.
   *
   * @throws RefusedException with {@link ErrorCode#KEY_NOT_FOUND} if such a put finds no key
   */
  void put(Put put);

  /** Writes a key, without a lease. */
  void put(String key, String value);

  /** Writes a typed value, without a lease. */
  <T> void put(TypedKeys<T> keys, String id, T value);

  /** Writes a typed value that is deleted when a lease ends. */
  <T> void put(TypedKeys<T> keys, String id, T value, Lease lease);

  /** Deletes a key, if it exists. */
  void delete(Bytes key);

  /** Deletes a key, if it exists. */
  void delete(String key);

  /** Deletes a typed value, if it exists. */
  void delete(TypedKeys<?> keys, String id);

  /**
   * Deletes a range, such as {@code Keys.prefix("/table/")}, without reading it. The deletion
   * includes the keys that enter the range before the commit. Later puts of this run stay.
   */
  void delete(Keys keys);

  /** Deletes all typed values; see {@link #delete(Keys)}. */
  void deleteAll(TypedKeys<?> keys);

  /** Adds an item to a work queue. */
  <T> void offer(WorkQueue<T> queue, T value);

  /**
   * Removes an item from its work queue for good. It is a {@linkplain #require required} condition
   * that the item has not returned to the queue.
   */
  void acknowledge(WorkQueue.Item<?> item);

  /**
   * Adds a condition for the commit, such as {@code stillLeading()} of a leadership. The store
   * checks it after the function has returned, and before the writes. If it does not hold, {@code
   * transact} throws a {@link RefusedException} with {@link ErrorCode#CONDITION_FAILED}, writes
   * nothing, and does not run the function again.
   */
  void require(Compare condition);
}
