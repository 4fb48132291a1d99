package io.metastore.api.recipe;

import io.metastore.api.Bytes;
import io.metastore.api.Compare;
import io.metastore.api.Delete;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Lease;
import io.metastore.api.Metastore;
import io.metastore.api.Put;
import io.metastore.api.Txn;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.api.host.Backoff;

/**
 * Key that represents a client in the store as long as a lease lives.
 *
 * @param revision the revision in which the key was created; it distinguishes the key from a later
 *     one of the same name
 */
record Place(Bytes key, long revision, Lease lease) {
  /** Returns the key of a lease in a queue. */
  static Bytes keyOf(Bytes prefix, Lease lease) {
    return prefix.concat(Bytes.of(Long.toString(lease.id(), 16)));
  }

  /** Returns a condition that holds as long as the key exists. */
  Compare stillTaken() {
    return Compare.createRevision(Keys.one(key)).equalTo(revision);
  }

  /**
   * Like {@link #stillTaken()}, but the condition means the same key in every view of the store.
   */
  Compare fence(RecipeHost store) {
    Compare own = stillTaken();
    return new Compare(store.wholeKeys(own.keys()), own.relation(), own.operand(), true);
  }

  /**
   * Undoes a put by hand that has taken the key off its lease, after which the key would stay for
   * ever. The value of that put stays. If the lease has ended, the key is deleted.
   *
   * @param entry the key as it was last seen
   */
  void returnToLease(Metastore store, KeyValue entry) {
    if (entry.lease() != 0 || entry.createRevision() != revision) {
      return;
    }
    Txn ifDetached = Txn.when(stillTaken(), Compare.lease(Keys.one(key)).equalTo(0L));
    try {
      store.txn(ifDetached.then(Put.keepingValue(key).withLease(lease)));
    } catch (RefusedException e) {
      if (e.code() != ErrorCode.LEASE_NOT_FOUND) {
        throw e;
      }
      store.txn(ifDetached.then(Delete.of(key)));
    }
  }

  /**
   * Removes the key after its lease was closed, if a put has just taken it off that lease. If the
   * store does not answer soon, this is repeated in the background until the store is closed.
   */
  void removeIfDetached(Metastore store) {
    Background.despiteInterrupt(
        () -> {
          if (!trySweep(store.withTimeout(Background.CHECK_INTERVAL))) {
            Background.start("departure", () -> sweepPersistently(store));
          }
        });
  }

  private void sweepPersistently(Metastore store) {
    Backoff backoff = Backoff.forOutage();
    boolean over = false;
    while (!over) {
      over = !backoff.pause() || trySweep(store);
    }
  }

  /** Returns false if a later attempt may succeed. */
  private boolean trySweep(Metastore store) {
    try {
      store.get(key).ifPresent(entry -> returnToLease(store, entry));
      return true;
    } catch (MetastoreException e) {
      return e instanceof RefusedException;
    }
  }

  /**
   * Replaces the value of the key.
   *
   * @throws RefusedException if the place was lost
   */
  void update(Metastore store, Bytes value) {
    if (!store.txn(Txn.when(stillTaken()).then(Put.of(key, value).withLease(lease))).succeeded()) {
      throw lost();
    }
  }

  /** Deletes the key, if the place still exists. Returns true in that case. */
  boolean delete(Metastore store) {
    return store.txn(Txn.when(stillTaken()).then(Delete.of(key))).succeeded();
  }

  /** Returns the failure that tells a caller of the loss of the place. */
  RefusedException lost() {
    return lease.isAlive()
        ? new RefusedException(
            ErrorCode.KEY_NOT_FOUND,
            key + ": the place in the queue is lost because its key was deleted")
        : new RefusedException(
            ErrorCode.LEASE_NOT_FOUND,
            key + ": the place in the queue is lost because its lease has ended");
  }
}
