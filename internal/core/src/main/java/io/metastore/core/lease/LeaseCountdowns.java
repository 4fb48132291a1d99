package io.metastore.core.lease;

import io.metastore.core.mvcc.LeaseChange;
import io.metastore.core.mvcc.LeaseRecord;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Time left of the fixed-term leases, which every member counts in case it becomes the leader.
 *
 * <p>A leader removes a lease's checkpoint before it renews the lease. So while the store has the
 * checkpoint, a member may count from the moment at which it got the checkpoint:
 *
 * <pre>
 *    0.0 s  the leader grants a lease, TTL 30
 *    0.4 s  this member applies the checkpoint "30 s left"    ends at 30.4
 *    3.9 s  this member applies the checkpoint "27 s left"    still 30.4, the earlier end
 *    5.0 s  this member becomes the leader                    25.4 s left
 * </pre>
 *
 * <p>A member that gets a checkpoint late, from a replay or a snapshot, counts too little but never
 * too much. Thread-safe.
 */
final class LeaseCountdowns {
  /** End of a lease before its first checkpoint. A leader of 0.3.0 renews it without the log. */
  private static final long NOT_COUNTED = Long.MAX_VALUE;

  private final LongSupplier clock;
  private final Map<Long, Long> ends = new ConcurrentHashMap<>();
  // Time since which the store has had each checkpoint that the map lacks. Written by restart().
  private volatile long storeSince;

  /**
   * Starts to count for a store that is open.
   *
   * @param clock nanoseconds that start near 0, and never run faster than the real time
   */
  LeaseCountdowns(LongSupplier clock) {
    this.clock = clock;
    this.storeSince = clock.getAsLong();
  }

  /** Follows a change. Called on the apply thread. */
  void applied(LeaseChange change) {
    switch (change) {
      case LeaseChange.Granted granted -> {
        if (granted.fixedTerm()) {
          ends.put(granted.id(), NOT_COUNTED);
        }
      }
      case LeaseChange.Checkpoint(long id, long seconds) when seconds > 0 ->
          ends.merge(id, after(clock.getAsLong(), seconds), Math::min);
      case LeaseChange.Checkpoint removal -> ends.remove(removal.id());
      case LeaseChange.Revoked revoked -> ends.remove(revoked.id());
      case LeaseChange.TimesReplaced replaced -> {
        restart();
        ends.clear();
      }
    }
  }

  /** Counts all checkpoints in the store from now. */
  void restart() {
    storeSince = clock.getAsLong();
    ends.values().removeIf(end -> end != NOT_COUNTED);
  }

  /** Returns the time left of a lease, which may be negative; empty if it is not fixed-term. */
  OptionalLong leftNanos(LeaseRecord lease) {
    Long known = ends.get(lease.id());
    if (known != null && (known == NOT_COUNTED || lease.remainingSeconds() <= 0)) {
      return OptionalLong.of(TimeUnit.SECONDS.toNanos(lease.toLiveSeconds()));
    }
    if (lease.remainingSeconds() <= 0) {
      return OptionalLong.empty();
    }
    long end = known != null ? known : after(storeSince, lease.remainingSeconds());
    return OptionalLong.of(end - clock.getAsLong());
  }

  private static long after(long time, long seconds) {
    return LeaseDeadlines.saturatedSum(time, TimeUnit.SECONDS.toNanos(seconds));
  }
}
