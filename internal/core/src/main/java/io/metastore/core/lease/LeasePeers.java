package io.metastore.core.lease;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.message.UserRenewal;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * Port by which a follower forwards requests about leases to the leader, which alone knows the
 * deadlines. Thread-safe; no method blocks. Futures fail with a {@link MetastoreException}.
 */
public interface LeasePeers {
  /** Implementation for a member without peers. Every call fails with {@code NOT_LEADER}. */
  LeasePeers NONE = new LeasePeers() {};

  /**
   * Renews a lease.
   *
   * @param leader id of the called member
   * @return the TTL in seconds, 0 if there is no such lease; fails with {@code LEADER_CHANGED} if
   *     the member does not lead or does not answer
   */
  default CompletableFuture<Long> renew(long leader, long id, Duration timeout) {
    return CompletableFuture.failedFuture(MetastoreException.of(ErrorCode.NOT_LEADER));
  }

  /**
   * Renews a lease if a user may do that, by the permissions that the called member finds.
   *
   * @param leader id of the called member
   */
  default CompletableFuture<Long> renew(long leader, UserRenewal renewal, Duration timeout) {
    return CompletableFuture.failedFuture(MetastoreException.of(ErrorCode.NOT_LEADER));
  }

  /**
   * Returns the time left of a lease.
   *
   * @param leader id of the called member
   * @return the time in whole seconds; empty if there is no such lease. Fails like a renewal
   */
  default CompletableFuture<OptionalLong> remainingSeconds(long leader, long id, Duration timeout) {
    return CompletableFuture.failedFuture(MetastoreException.of(ErrorCode.NOT_LEADER));
  }

  /**
   * Returns the ids of all leases.
   *
   * @param leader id of the called member
   * @return the ids in the order in which the leases end. Fails like a renewal
   */
  default CompletableFuture<List<Long>> ids(long leader, Duration timeout) {
    return CompletableFuture.failedFuture(MetastoreException.of(ErrorCode.NOT_LEADER));
  }
}
