package io.metastore.api;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.error.UnknownOutcomeException;
import io.metastore.api.host.Arguments;
import io.metastore.api.host.CheckReturnValue;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Replicated, strongly consistent store of keys, either in this JVM ({@link #embedded}) or on
 * servers ({@link #remote}).
 *
 * <pre>{@code
 * try (Metastore store = Metastore.inMemory().open()) {
 *   store.put("/greeting", "hello");
 *   store.get("/greeting").ifPresent(entry -> System.out.println(entry.valueText()));
 * }
 * }</pre>
 *
 * <p><b>Threads.</b> Thread-safe; one instance is enough for a program. Methods block until the
 * answer arrives, so call them from virtual threads where many calls wait, or use {@link #async()}.
 *
 * <p><b>Consistency.</b> A read sees every write that was acknowledged before the read began,
 * whichever client made it, unless the {@link Range} allows older data. A write that returned is on
 * disk on a majority of the members.
 *
 * <p><b>Errors.</b> Methods throw a {@link MetastoreException}, whose {@link ErrorCode} gives the
 * reason:
 *
 * <ul>
 *   <li>{@link RefusedException}: the request was not done, and repeating it is useless.
 *   <li>{@link UnavailableException}: the request was not done, and may be repeated.
 *   <li>{@link UnknownOutcomeException}: the request may have been done. An interrupted thread gets
 *       this one, with {@link ErrorCode#CANCELED}, and stays interrupted.
 * </ul>
 *
 * <p>After the store was closed, or has {@linkplain #failure() stopped because of a failure}, every
 * request is refused with {@link ErrorCode#STOPPED}. Calls under way at that moment may fail with
 * {@link UnavailableException} or {@link UnknownOutcomeException}.
 */
public interface Metastore extends AutoCloseable {
  /**
   * Begins the setup of a store in this JVM, with the rocksdb engine. The store keeps one hour of
   * {@linkplain EmbeddedSetup#keepingHistory history}.
   *
   * @param directory is created if it is missing. Characters beyond ASCII need a UTF-8 locale
   */
  static EmbeddedSetup embedded(Path directory) {
    return inMemory().withStorage("rocksdb").withDirectory(directory);
  }

  /** Like {@link #embedded}, for a store that leaves nothing behind when it is closed. */
  static EmbeddedSetup inMemory() {
    return new EmbeddedSetup(new OpenOptions());
  }

  /**
   * Begins the setup of a connection to servers with the etcd v3 API.
   *
   * @param endpoints URLs of the members of one cluster, for example {@code http://127.0.0.1:2379}
   * @throws IllegalArgumentException if an endpoint is malformed, or http and https are mixed
   */
  static RemoteSetup remote(String... endpoints) {
    return new RemoteSetup(ConnectOptions.to(endpoints));
  }

  /**
   * Reads keys, at the current revision or an earlier one. The whole result is held in memory; use
   * {@link #stream} for results that may not fit.
   *
   * @throws RefusedException with {@link ErrorCode#COMPACTED} if the revision was compacted, with
   *     {@link ErrorCode#FUTURE_REV} if it does not exist yet
   */
  RangeResult range(Range range);

  /**
   * Reads keys in key order, all at the same revision, and fetches them in pieces while the stream
   * is consumed. This suits ranges that are larger than memory.
   *
   * <p>One piece is held at a time: up to 16 MiB over a network, a few MiB in this JVM, or one
   * entry that is larger. The timeout for calls applies to each piece. The stream needs no close.
   * It throws a {@link RefusedException} with {@link ErrorCode#COMPACTED} if its revision is
   * compacted before the end is reached.
   *
   * @throws IllegalArgumentException if the range asks for another order, or only for a count
   */
  Stream<KeyValue> stream(Range range);

  /**
   * Writes a key.
   *
   * @throws RefusedException with {@link ErrorCode#LEASE_NOT_FOUND} if the lease does not exist,
   *     with {@link ErrorCode#KEY_NOT_FOUND} if the put keeps the value or lease of a key that does
   *     not exist, with {@link ErrorCode#NO_SPACE} if the store is full, with {@link
   *     ErrorCode#QUOTA_EXCEEDED} if the put would exceed the {@linkplain PrefixQuota quota of a
   *     prefix}
   */
  PutResult put(Put put);

  /** Deletes keys, in one revision. */
  DeleteResult delete(Delete delete);

  /**
   * Runs a transaction: all of its operations in one revision, or none.
   *
   * @throws RefusedException with {@link ErrorCode#TOO_MANY_OPS} for more than 128 conditions or
   *     operations of a branch (a server may be set to another limit), with {@link
   *     ErrorCode#DUPLICATE_KEY} if a key is put twice
   */
  TxnResult txn(Txn txn);

  /**
   * Runs a function as a transaction, and returns its result. The function reads one revision, and
   * its writes take effect together.
   *
   * <pre>{@code
   * boolean paid = store.transact(tx -> {
   *   long left = tx.get(budgets, "blue").orElseThrow();
   *   if (left < 5) return false;
   *   tx.put(budgets, "blue", left - 5);
   *   tx.put(jobs, "7", job);
   *   return true;
   * });
   * }</pre>
   *
   * <p>Transactions are serializable, and see every write that was acknowledged before the call. If
   * anything that the function has read changes before the commit, the function runs again. That
   * includes a key that enters or leaves a listed range. It also runs again after an outage. So the
   * function should have no other effects. It runs on the calling thread. If it throws, nothing is
   * written, and the caller gets the exception. If it writes keys of this store without its {@link
   * Transaction}, that call throws {@link IllegalStateException}.
   *
   * <p>The call gives up at the first conflict or failure after the {@linkplain #withTimeout
   * timeout} of this store.
   *
   * @return the result of the run whose writes have taken effect, exactly once
   * @throws RefusedException with {@link ErrorCode#CONDITION_FAILED} if a {@linkplain
   *     Transaction#require required} condition does not hold; with {@link ErrorCode#TOO_MANY_OPS}
   *     or {@link ErrorCode#REQUEST_TOO_LARGE} beyond a limit of the store, which the message
   *     names; with {@link ErrorCode#CANCELED} if the thread is interrupted before the commit is
   *     sent
   * @throws UnavailableException if nothing was written, because conflicts or an outage have lasted
   *     for the whole timeout
   * @throws UnknownOutcomeException if the last run has taken effect once or not at all
   */
  default <T> T transact(Function<Transaction, T> function) {
    return transactWithRevision(function).result();
  }

  /** Like {@link #transact}, with the revision for which a cache can wait. */
  <T> Committed<T> transactWithRevision(Function<Transaction, T> function);

  /** Like {@link #transact}, for a function that has no result. */
  default void transactWithoutResult(Consumer<Transaction> function) {
    Arguments.present(function, "function");
    transact(
        transaction -> {
          function.accept(transaction);
          return true;
        });
  }

  /**
   * Returns the keys below a prefix, with values of a codec's type. End the prefix with a slash.
   */
  @CheckReturnValue
  <T> TypedKeys<T> typed(String prefix, Codec<T> codec);

  /** Returns the work queue with this name, which must not be empty. */
  @CheckReturnValue
  <T> WorkQueue<T> queue(String name, Codec<T> codec);

  /**
   * Starts a watch. Wrong options do not throw here; see {@link Watch#outcome()}. Without a start
   * revision, the call waits for the store, and the watch sees every write that begins afterwards.
   *
   * @throws UnavailableException if that wait exceeds the timeout; see {@link #watchWhenAvailable}
   */
  Watch watch(WatchOptions options);

  /**
   * Returns a watch at once, which waits for the store however long the store is down. Without a
   * start revision, the watch misses the writes before it has reached the store. Until then its
   * {@link Watch#revision()} is 0.
   */
  Watch watchWhenAvailable(WatchOptions options);

  /** Like {@link #watchWhenAvailable(WatchOptions)}, with a listener on a thread of its own. */
  ListeningWatch watchWhenAvailable(WatchOptions options, WatchListener listener);

  /**
   * Creates a lease and renews it in the background until it is closed.
   *
   * @param ttl how long the lease lives after its last renewal; fractions of a second are cut off,
   *     and the store raises a TTL that is too short
   * @throws RefusedException with {@link ErrorCode#LEASE_TTL_TOO_LARGE} if it is longer than
   *     9,000,000,000 seconds
   */
  Lease lease(Duration ttl);

  /** Returns the ids of all leases, in the order in which they end. */
  List<Long> leases();

  /** Returns the state of a lease; empty if there is no such lease. */
  Optional<LeaseStatus> leaseStatus(long id);

  /** Ends a lease of any client, and deletes its keys. Returns false if there is no such lease. */
  boolean revokeLease(long id);

  /** Renews any lease once, and returns its TTL; empty if there is no such lease. */
  Optional<Duration> renewLease(long id);

  /**
   * Returns when and by whom keys were changed, by revision. A revision is left out if it changed
   * none of the keys, is compacted, or has an unknown origin. The caller must be allowed to read
   * the keys.
   *
   * @throws RefusedException with {@link ErrorCode#NOT_CAPABLE} from etcd
   */
  Map<Long, RevisionOrigin> origins(Keys keys, List<Long> revisions);

  /**
   * Returns the last revision that was made at or before a time.
   *
   * @throws RefusedException with {@link ErrorCode#COMPACTED} before the oldest known time, which
   *     the message has; with {@link ErrorCode#FUTURE_REV} if the time is in the future, or a wrong
   *     clock leaves its revision in doubt; with {@link ErrorCode#NOT_CAPABLE} if no revision has a
   *     time
   */
  long revisionAt(Instant time);

  /**
   * Discards the history before a revision. Reads and watches from that revision on still work.
   *
   * @throws RefusedException with {@link ErrorCode#COMPACTED} if the history is already discarded
   *     up to there, with {@link ErrorCode#FUTURE_REV} if the revision does not exist yet
   */
  void compact(long revision);

  /**
   * Returns the same store with another timeout for calls. Both share everything, so closing either
   * closes both. Leases and watches that are already open keep their timeout.
   *
   * @throws IllegalArgumentException if the timeout is not positive
   */
  @CheckReturnValue
  Metastore withTimeout(Duration timeout);

  /** Returns the state of the member that answers. */
  Status status();

  /** Returns the URLs at which other programs reach this store; empty if only this JVM can. */
  List<URI> endpoints();

  /** Returns true if this store is a replica in this JVM. Its caches open without a leader. */
  boolean isLocalCopy();

  /**
   * Returns the failure that stopped the store, for example a {@link
   * io.metastore.api.storage.StorageException} for a failing disk. Empty while the store works, and
   * after it was closed.
   *
   * <p>An embedded member that fails first tries to start again, usually for half a minute. Calls
   * fail with {@link UnavailableException} meanwhile. The store stops only if that does not help.
   *
   * <p>A stopped store can only be closed; afterwards it may be opened again. A store on servers
   * never stops in this way, because the servers may come back.
   */
  Optional<Throwable> failure();

  /** Waits until the store is closed or has stopped because of a {@link #failure()}. */
  void awaitEnd() throws InterruptedException;

  /**
   * Closes the store. Calls that wait for a lock or at a barrier leave their queues, and the
   * candidates of elections are {@linkplain ElectionCandidate#close() closed}. Then watches end,
   * leases are no longer renewed and end by their TTL, and all threads of the store end.
   *
   * <p>Any number of threads may call this method, any number of times: the store is closed once,
   * and every call returns when that is done.
   */
  @Override
  void close();

  /**
   * Returns the operations on the cluster: members, leadership, snapshots, alarms, quotas, users
   * and roles.
   */
  Administration admin();

  /** Returns the calls on keys as futures, for callers that must not block. */
  AsyncMetastore async();

  /** Reads one key; empty if it does not exist. */
  default Optional<KeyValue> get(Bytes key) {
    return range(Range.of(Keys.one(key))).first();
  }

  /** Reads one key; empty if it does not exist. */
  default Optional<KeyValue> get(String key) {
    return get(Bytes.of(key));
  }

  /** Writes a key, without a lease. */
  default PutResult put(Bytes key, Bytes value) {
    return put(Put.of(key, value));
  }

  /** Writes a key, without a lease. */
  default PutResult put(String key, String value) {
    return put(Put.of(key, value));
  }

  /** Deletes a key. Returns true if it existed. */
  default boolean delete(Bytes key) {
    return delete(Delete.of(key)).deleted() > 0;
  }

  /** Deletes a key. Returns true if it existed. */
  default boolean delete(String key) {
    return delete(Bytes.of(key));
  }

  /** Watches the changes of these keys from now on. */
  default Watch watch(Keys keys) {
    return watch(WatchOptions.of(keys));
  }

  /** Starts a watch that passes its changes to a listener, on a thread of its own. */
  ListeningWatch watch(WatchOptions options, WatchListener listener);

  /** Passes the changes of these keys from now on to a listener, on a thread of its own. */
  default ListeningWatch watch(Keys keys, WatchListener listener) {
    return watch(WatchOptions.of(keys), listener);
  }

  /**
   * Returns a view of the keys below a prefix, which must not be empty. All calls and recipes of
   * the view add the prefix to their keys, and remove it from their results. Revisions, leases,
   * {@link #compact} and {@link #admin()} are those of the whole store. Closing the view has no
   * effect: close the store itself.
   */
  @CheckReturnValue
  Metastore namespace(String prefix);

  /** Returns the lock with this name, for which etcd's clients can compete too. */
  Lock lock(String name);

  /** Returns the read-write lock with this name, which must not be empty. */
  FairReadWriteLock readWriteLock(String name);

  /** Returns the barrier with this name, which must not be empty, for 1 to 128 parties. */
  Barrier barrier(String name, int parties);

  /** Returns the election with this name, in which etcd's clients can take part too. */
  Election election(String name);

  /** Returns the semaphore with this name, which must not be empty, for 1 or more permits. */
  FairSemaphore semaphore(String name, int permits);

  /** Returns the counter in this key, which must not be empty. */
  SharedCounter counter(String key);

  /** Returns the registry of live instances with this name, which must not be empty. */
  InstanceRegistry registry(String name);

  /** Reads the keys with a prefix into a cache that follows the store until it is closed. */
  default PrefixCache cache(String prefix) {
    return cache(Keys.prefix(Arguments.present(prefix, "prefix")), Duration.ofSeconds(10));
  }

  /**
   * Reads keys into a cache that follows the store until it is closed.
   *
   * @param staleness limit for {@link PrefixCache#isInTouch()}, at least 100 ms. Four times in this
   *     time, the cache asks the store for its revision
   */
  PrefixCache cache(Keys keys, Duration staleness);

  /**
   * Changes a value by compare-and-set. This is a {@linkplain #transact transaction} on one key, so
   * it tries again if another write came first. The key keeps its lease. An unchanged value is not
   * written.
   *
   * @param change computes the new value from the present one, which is empty for a missing key. It
   *     may run several times. If it throws, nothing is written
   * @return the entry after the change, which has taken effect exactly once
   * @throws UnknownOutcomeException if the change has taken effect once or not at all
   * @throws UnavailableException if the change has not taken effect, because an outage has lasted
   *     for the timeout, or other writes have come first for a minute
   */
  KeyValue update(Bytes key, Function<Optional<Bytes>, Bytes> change);

  /** Changes a text by compare-and-set; see {@link #update(Bytes, Function)}. */
  KeyValue update(String key, Function<Optional<String>, String> change);

  /**
   * Writes a key that the store deletes after a time, whether or not this program still runs. The
   * key gets a lease of its own, which the next such put of the key revokes. With authentication,
   * the user must be allowed to read the key too.
   *
   * @param ttl rounded up to seconds; the store raises a TTL that is too short. The time goes on
   *     when the leader changes, except in etcd. It stands still while there is no leader
   * @throws IllegalArgumentException if the TTL is not positive, or the put has a lease
   */
  PutResult put(Put put, Duration ttl);

  /** Writes a key that the store deletes after a time; see {@link #put(Put, Duration)}. */
  default PutResult put(String key, String value, Duration ttl) {
    return put(Put.of(Arguments.present(key, "key"), Arguments.present(value, "value")), ttl);
  }

  /**
   * Creates a lease that nobody renews, and returns its id.
   *
   * @param id the id to request; 0 lets the store choose
   * @param ttl as for {@link #lease}
   * @throws RefusedException with {@link ErrorCode#LEASE_EXIST} if the id is in use
   */
  long grantLease(long id, Duration ttl);
}
