package io.metastore.core.mvcc;

/** Change of leases by a command, for the expirer. */
public sealed interface LeaseChange {
  /** Grant of a lease. A fixed-term lease is one that its client does not mean to renew. */
  record Granted(long id, long ttlSeconds, boolean fixedTerm) implements LeaseChange {}

  /** Record of the time that a lease has left; 0 removes the record. */
  record Checkpoint(long id, long remainingSeconds) implements LeaseChange {}

  /** Revoke of a lease, whose keys were deleted. */
  record Revoked(long id) implements LeaseChange {}

  /** Replacement of the time that each lease has left. The new times are in the store. */
  record TimesReplaced() implements LeaseChange {}
}
