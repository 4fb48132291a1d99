package io.metastore.core.lease;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Lease as the leader keeps it. The lock of {@link LeaseDeadlines} guards all fields. */
final class TimedLease {
  /** Place of a lease in a queue that is ordered by time. */
  record Due(TimedLease lease, long at) {}

  final long id;
  final long ttlSeconds;
  final CompletableFuture<Void> settled = new CompletableFuture<>();
  long deadline;
  boolean expired;
  boolean revoked;

  /** True while no renewal is expected. The next leader then continues the lease's time. */
  boolean fixedTerm;

  /** Part of a fixed-term lease's deadline that this leader added when it was elected. */
  long extensionNanos;

  /** True if members may count the lease's time, so that a renewal must go through the log. */
  boolean checkpointed;

  /** Number of checkpoints of the lease in this leadership. */
  long checkpointSequence;

  TimedLease(long id, long ttlSeconds, long deadline) {
    this.id = id;
    this.ttlSeconds = ttlSeconds;
    this.deadline = deadline;
  }

  /** Returns the time left for a checkpoint; at least 1, because 0 removes a checkpoint. */
  long checkpointSeconds(long now) {
    // Without the extension, or the extensions of all leaders would add up.
    long left = deadline - now - (fixedTerm ? extensionNanos : 0);
    return Math.max(1, Math.ceilDiv(left, TimeUnit.SECONDS.toNanos(1)));
  }
}
