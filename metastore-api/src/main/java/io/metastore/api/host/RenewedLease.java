package io.metastore.api.host;

/** Lease that can be left to expire. Thread-safe. */
public interface RenewedLease {
  /**
   * Ends the renewals without a revocation, so the keys stay for the rest of the TTL. The lease is
   * no longer alive. Closing it still revokes it.
   */
  void stopRenewing();

  /** Ends the renewals, and revokes the lease. */
  void close();
}
