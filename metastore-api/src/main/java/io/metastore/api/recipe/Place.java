package io.metastore.api.recipe;

import io.metastore.api.Bytes;
import io.metastore.api.Compare;
import io.metastore.api.Delete;
import io.metastore.api.Keys;
import io.metastore.api.Lease;
import io.metastore.api.Metastore;
import io.metastore.api.Put;
import io.metastore.api.Txn;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;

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
