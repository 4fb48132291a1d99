package io.metastore.api.storage;

/**
 * Ordered maps of an engine. A batch changes several of them atomically; otherwise they are
 * independent, and the same key may occur in each.
 *
 * <p>An engine names them on disk by {@link #name()}, and takes their list from {@link #values()}.
 * An engine that is opened on a directory without a keyspace treats it as empty. A checkpoint
 * should not name an empty keyspace, so that a release without that keyspace can restore it.
 */
public enum Keyspace {
  /** Maps each live user key to its newest record. */
  CURRENT,
  /** Maps user key and revision to the records that were overwritten or deleted. */
  VERSIONS,
  /** Maps each revision to the user keys that it changed. */
  LOG,
  /** Figures of the state machine as a whole, among them the applied position. */
  META,
  /** Leases, and the keys attached to them. */
  LEASE,
  /** Users, roles and permissions. */
  AUTH,
  /** Raised alarms. */
  ALARM,
  /** Members of the cluster. */
  MEMBER,
  /**
   * Maps the revision of a put to its large value. Keys are short and ascend. Values are compressed
   * already, or do not compress. Each is put once and deleted once.
   */
  VALUES
}
