package io.metastore.api;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;

/**
 * Key that represents a client in the store as long as a lease lives.
 *
 * @param revision the revision in which the key was created; it distinguishes the key from a later
 *     one of the same name
 */
record Place(Bytes key, long revision, Lease lease) {
  /** Returns a condition that holds as long as the key exists. */
  Compare stillTaken() {
    return Compare.createRevision(Keys.one(key)).equalTo(revision);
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

  /** Deletes the key, and repeats that if it fails. Works on an interrupted thread too. */
  void leave(Metastore store) {
    Background.despiteInterrupt(() -> Departure.of(store, lease, key).run(() -> delete(store)));
  }

  /** Deletes the key, if the place still exists. */
  void delete(Metastore store) {
    store.txn(Txn.when(stillTaken()).then(Delete.of(key)));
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
