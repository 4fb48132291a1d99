package io.metastore.api;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Calls on keys that return futures, for callers on event loops. {@link Metastore#async()} returns
 * it. Each method does what the method of {@link Metastore} with the same name does.
 *
 * <p><b>Threads.</b> Thread-safe. No method blocks, not even for a connection, a token or a disk. A
 * future completes on a virtual thread of its own, never on a thread of the member or the client's
 * event loop, so dependent stages may block.
 *
 * <p><b>Order.</b> Calls that are in flight together may be executed in any order. Start a call in
 * a dependent stage if it must follow another one.
 *
 * <p><b>Errors.</b> A future fails with the exception that the blocking method throws, within the
 * store's timeout. Above {@link #IN_FLIGHT_MAX} it fails at once, with {@link
 * io.metastore.api.error.ErrorCode#REQUEST_TOO_MANY_REQUESTS}. Cancelling a future does not
 * withdraw its request.
 */
public interface AsyncMetastore {
  /** Largest number of calls in flight for one instance. */
  int IN_FLIGHT_MAX = 65_536;

  /** Reads keys. */
  CompletableFuture<RangeResult> range(Range range);

  /** Writes a key. */
  CompletableFuture<PutResult> put(Put put);

  /** Deletes keys, in one revision. */
  CompletableFuture<DeleteResult> delete(Delete delete);

  /** Runs a transaction. */
  CompletableFuture<TxnResult> txn(Txn txn);

  /** Reads one key; empty if it does not exist. */
  CompletableFuture<Optional<KeyValue>> get(Bytes key);

  /** Deletes a key. The result is true if it existed. */
  CompletableFuture<Boolean> delete(Bytes key);

  /** Reads one key; empty if it does not exist. */
  default CompletableFuture<Optional<KeyValue>> get(String key) {
    return get(Bytes.of(key));
  }

  /** Writes a key, without a lease. */
  default CompletableFuture<PutResult> put(Bytes key, Bytes value) {
    return put(Put.of(key, value));
  }

  /** Writes a key, without a lease. */
  default CompletableFuture<PutResult> put(String key, String value) {
    return put(Put.of(key, value));
  }

  /** Deletes a key. The result is true if it existed. */
  default CompletableFuture<Boolean> delete(String key) {
    return delete(Bytes.of(key));
  }
}
