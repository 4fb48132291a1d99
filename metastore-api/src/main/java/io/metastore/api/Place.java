package io.metastore.api;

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
}
