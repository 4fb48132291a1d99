package io.metastore.core.lease;

import io.metastore.core.lease.TimedLease.Due;
import io.metastore.core.message.LeaseCheckpoint;
import io.metastore.core.mvcc.LeaseRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Deadlines of all leases during one leadership.
 *
 * <p>A renewal changes only the deadline in the lease. The lease's place in the queue stays, and is
 * corrected when it comes to the front. So the cost of a renewal does not depend on the number of
 * leases:
 *
 * <pre>
 *    0 s  granted, TTL 10            deadline 10   queued at 10
 *    7 s  renewed                    deadline 17   queued at 10
 *   10 s  at the front, still valid  deadline 17   queued at 17
 *   17 s  at the front, over         expired: from now on no renewal succeeds
 * </pre>
 *
 * <p>Thread-safe; no call holds the lock for longer than its limit of leases takes. Times are
 * nanoseconds of the caller's clock, which starts near 0.
 */
final class LeaseDeadlines {
  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by lock, as are all fields below.
  private final Map<Long, TimedLease> leases = new HashMap<>();
  private final PriorityQueue<Due> due = new PriorityQueue<>(Comparator.comparingLong(Due::at));
  private final CheckpointQueue checkpoints;
  private final Set<Long> revokedWhileLoading = new HashSet<>();
  private boolean loading = true;
  private boolean ended;

  /** Creates an instance without leases, which owns the empty queue. */
  LeaseDeadlines(CheckpointQueue checkpoints) {
    this.checkpoints = checkpoints;
  }

  /**
   * Adds leases that were granted before this leadership. Grants and revokes that arrived meanwhile
   * take precedence.
   */
  void load(
      List<LeaseRecord> records,
      LeaseCountdowns countdowns,
      LongSupplier clock,
      long extensionNanos) {
    lock.lock();
    try {
      for (LeaseRecord record : records) {
        if (!leases.containsKey(record.id()) && !revokedWhileLoading.contains(record.id())) {
          OptionalLong counted = countdowns.leftNanos(record);
          // Read after the count, or a pause between the two would shorten the lease.
          long now = clock.getAsLong();
          long left = counted.orElse(nanos(record.ttlSeconds()));
          long toLive =
              left < 0 ? Math.max(0, left + extensionNanos) : saturatedSum(left, extensionNanos);
          TimedLease lease =
              add(record.id(), record.ttlSeconds(), now, toLive, counted.isPresent());
          lease.extensionNanos = extensionNanos;
          if (record.remainingSeconds() == 0) {
            checkpoints.hurry(lease);
          }
        }
      }
    } finally {
      lock.unlock();
    }
  }

  /** Ends the loading: {@link #load} is not called again. */
  void loaded() {
    lock.lock();
    try {
      loading = false;
      revokedWhileLoading.clear();
    } finally {
      lock.unlock();
    }
  }

  /** Adds a lease that was granted. */
  void granted(long id, long ttlSeconds, boolean fixedTerm, long now) {
    lock.lock();
    try {
      if (!leases.containsKey(id)) {
        checkpoints.hurry(add(id, ttlSeconds, now, nanos(ttlSeconds), fixedTerm));
      }
    } finally {
      lock.unlock();
    }
  }

  private TimedLease add(long id, long ttlSeconds, long now, long toLiveNanos, boolean fixedTerm) {
    TimedLease lease = new TimedLease(id, ttlSeconds, saturatedSum(now, toLiveNanos));
    leases.put(id, lease);
    due.add(new Due(lease, lease.deadline));
    lease.fixedTerm = fixedTerm;
    lease.checkpointed = fixedTerm;
    checkpoints.schedule(lease, now);
    return lease;
  }

  /** Removes a lease that was revoked. */
  void revoked(long id) {
    TimedLease lease;
    lock.lock();
    try {
      lease = leases.remove(id);
      if (lease != null) {
        lease.revoked = true;
      }
      if (loading) {
        revokedWhileLoading.add(id);
      }
    } finally {
      lock.unlock();
    }
    if (lease != null) {
      // Outside the lock, because dependent stages run here.
      lease.settled.complete(null);
    }
  }

  /** Tries to renew a lease. */
  Renewal renew(long id, long now) {
    lock.lock();
    try {
      TimedLease lease = leases.get(id);
      if (lease == null) {
        return new Renewal.Unknown();
      }
      if (ended || lease.expired || lease.deadline <= now) {
        return new Renewal.Expired(lease.settled);
      }
      lease.fixedTerm = false;
      if (lease.checkpointed) {
        return new Renewal.Checkpointed(lease.checkpointSequence);
      }
      // Never earlier: the place in the queue can only be corrected to a later time.
      lease.deadline = Math.max(lease.deadline, saturatedSum(now, nanos(lease.ttlSeconds)));
      return new Renewal.Renewed(lease.ttlSeconds);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Records that the log no longer holds a remaining TTL for a lease. Has no effect if there was a
   * newer checkpoint.
   */
  void uncheckpointed(long id, long sequence) {
    lock.lock();
    try {
      TimedLease lease = leases.get(id);
      if (lease != null && lease.checkpointSequence == sequence) {
        lease.checkpointed = false;
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns the time left of a lease in whole seconds, rounded down; empty if there is no such
   * lease.
   */
  OptionalLong remainingSeconds(long id, long now) {
    lock.lock();
    try {
      TimedLease lease = leases.get(id);
      return lease == null
          ? OptionalLong.empty()
          : OptionalLong.of(TimeUnit.NANOSECONDS.toSeconds(lease.deadline - now));
    } finally {
      lock.unlock();
    }
  }

  /** Tests a lease under the lock; empty if there is no such lease. */
  Optional<Boolean> test(long id, Predicate<TimedLease> condition) {
    lock.lock();
    try {
      return Optional.ofNullable(leases.get(id)).map(condition::test);
    } finally {
      lock.unlock();
    }
  }

  /** Returns the ids of all leases, in the order in which they end. */
  List<Long> ids() {
    record End(long id, long deadline) {}
    List<End> ends = new ArrayList<>();
    lock.lock();
    try {
      leases.values().forEach(lease -> ends.add(new End(lease.id, lease.deadline)));
    } finally {
      lock.unlock();
    }
    ends.sort(Comparator.comparingLong(End::deadline).thenComparingLong(End::id));
    return ends.stream().map(End::id).toList();
  }

  /** Returns true if {@link #takeExpired} may return leases. */
  boolean isAnyDue(long now) {
    lock.lock();
    try {
      return !due.isEmpty() && due.peek().at() <= now;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns leases that have expired, to be revoked. Each is returned once, unless {@link #retry}
   * adds it again.
   */
  List<Long> takeExpired(long now, int max) {
    List<Long> expired = new ArrayList<>();
    lock.lock();
    try {
      while (expired.size() < max && !due.isEmpty() && due.peek().at() <= now) {
        TimedLease lease = due.remove().lease();
        if (lease.revoked) {
          continue;
        }
        if (lease.deadline > now) {
          due.add(new Due(lease, lease.deadline));
        } else {
          lease.expired = true;
          expired.add(lease.id);
        }
      }
    } finally {
      lock.unlock();
    }
    return expired;
  }

  /**
   * Adds an expired lease that could not be revoked: {@link #takeExpired} returns it again at the
   * given time.
   */
  void retry(long id, long at) {
    lock.lock();
    try {
      TimedLease lease = leases.get(id);
      if (lease != null) {
        due.add(new Due(lease, at));
      }
    } finally {
      lock.unlock();
    }
  }

  /** Returns the checkpoints that the caller must now record in the log. */
  List<LeaseCheckpoint> takeCheckpoints(long now, int max) {
    lock.lock();
    try {
      return ended ? List.of() : checkpoints.take(now, max);
    } finally {
      lock.unlock();
    }
  }

  /** Makes a checkpoint of each fixed-term lease due. */
  void hurryCheckpoints() {
    lock.lock();
    try {
      leases.values().forEach(checkpoints::hurry);
    } finally {
      lock.unlock();
    }
  }

  /** Called when the log has recorded the time left of a lease. */
  void checkpointRecorded(long id) {
    lock.lock();
    try {
      TimedLease lease = leases.get(id);
      if (lease != null) {
        checkpoints.recorded(lease);
      }
    } finally {
      lock.unlock();
    }
  }

  /** Ends the leadership: no lease can be renewed, and no caller waits any longer. */
  void end() {
    List<TimedLease> all;
    lock.lock();
    try {
      ended = true;
      all = List.copyOf(leases.values());
    } finally {
      lock.unlock();
    }
    all.forEach(lease -> lease.settled.complete(null));
  }

  private static long nanos(long seconds) {
    return TimeUnit.SECONDS.toNanos(seconds);
  }

  /**
   * Returns the sum of two numbers that are not negative, or the largest number if it overflows.
   */
  static long saturatedSum(long a, long b) {
    long sum = a + b;
    return sum < 0 ? Long.MAX_VALUE : sum;
  }
}
