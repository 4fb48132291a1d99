package io.metastore.api.recipe;

import io.metastore.api.Bytes;
import io.metastore.api.Compare;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Put;
import io.metastore.api.Range;
import io.metastore.api.Txn;
import io.metastore.api.TxnResult;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.error.UnknownOutcomeException;
import io.metastore.api.host.Arguments;
import io.metastore.api.host.Backoff;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * Compare-and-set loop on one key. It computes a new value only when it is certain that the write
 * of the previous one has not happened and never will.
 *
 * <p>A write without an answer is sent once more. Both copies compare the same revision, so at most
 * one takes effect. For a write of 6 over version 3 with the value 5:
 *
 * <pre>
 *   the second copy succeeds       done, once
 *   it finds version 4, value 9    another client has won: compute again
 *   it finds version 4, value 6    unknown: another client may have written 6 too
 *   it finds a later version       unknown
 * </pre>
 */
final class UpdateLoop {
  /** Number of lost races after which the caller is told; about a minute of backoff. */
  static final int ATTEMPTS_MAX = 1000;

  private UpdateLoop() {}

  static KeyValue run(Metastore store, Bytes key, Function<Optional<Bytes>, Bytes> change) {
    if (Arguments.present(key, "key").isEmpty()) {
      throw new IllegalArgumentException("key must not be empty");
    }
    Arguments.present(change, "change");
    Backoff backoff = Backoff.forConflict();
    for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      Optional<KeyValue> written = attempt(store, key, change);
      if (written.isPresent()) {
        return written.get();
      }
      if (!backoff.pause()) {
        throw MetastoreException.of(ErrorCode.CANCELED);
      }
    }
    throw exhausted(key);
  }

  /** Reads and writes once. Returns empty if another write came first. */
  static Optional<KeyValue> attempt(
      Metastore store, Bytes key, Function<Optional<Bytes>, Bytes> change) {
    Optional<KeyValue> old = store.get(key);
    Bytes value = result(change.apply(old.map(KeyValue::value)));
    return old.isEmpty() ? create(store, key, value) : replace(store, old.get(), value);
  }

  /** Returns the failure of a call that has lost too many races. */
  static UnavailableException exhausted(Bytes key) {
    return new UnavailableException(
        ErrorCode.REQUEST_TOO_MANY_REQUESTS,
        key + " was not updated: other writes came first " + ATTEMPTS_MAX + " times");
  }

  /** Checks the result of the caller's function. */
  static <T> T result(T value) {
    return Objects.requireNonNull(value, "change must not return null");
  }

  /** Sends no second copy: after a deletion the key is missing again, and both could succeed. */
  private static Optional<KeyValue> create(Metastore store, Bytes key, Bytes value) {
    TxnResult result = store.txn(Txn.when(Compare.missing(key)).then(Put.of(key, value)));
    return result.succeeded()
        ? Optional.of(new KeyValue(key, value, result.revision(), result.revision(), 1, 0))
        : Optional.empty();
  }

  private static Optional<KeyValue> replace(Metastore store, KeyValue old, Bytes value) {
    if (old.value().equals(value)) {
      return Optional.of(old);
    }
    Txn swap =
        Txn.when(Compare.modRevision(Keys.one(old.key())).equalTo(old.modRevision()))
            .then(Put.of(old.key(), value).keepingLease());
    TxnResult result;
    try {
      result = store.txn(swap);
    } catch (UnknownOutcomeException unknown) {
      result = resend(store, swap.otherwise(Range.of(old.key())), unknown);
      if (!result.succeeded()
          && result.range(0).first().filter(now -> isRival(now, old, value)).isEmpty()) {
        throw unknown;
      }
    }
    return result.succeeded() ? Optional.of(next(old, value, result.revision())) : Optional.empty();
  }

  private static TxnResult resend(Metastore store, Txn swap, UnknownOutcomeException unknown) {
    if (!Backoff.isTransient(unknown)) {
      throw unknown;
    }
    try {
      return store.txn(swap);
    } catch (MetastoreException e) {
      // Whatever this failure says about the second copy, the first one may have taken effect.
      throw unknown;
    }
  }

  /** Returns true if the only write since the old entry is not the one of this value. */
  private static boolean isRival(KeyValue now, KeyValue old, Bytes value) {
    return now.createRevision() == old.createRevision()
        && now.version() == old.version() + 1
        && !now.value().equals(value);
  }

  private static KeyValue next(KeyValue old, Bytes value, long revision) {
    return new KeyValue(
        old.key(), value, old.createRevision(), revision, old.version() + 1, old.lease());
  }
}
