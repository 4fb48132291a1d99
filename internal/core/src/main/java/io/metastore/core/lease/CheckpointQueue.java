package io.metastore.core.lease;

import io.metastore.core.lease.TimedLease.Due;
import io.metastore.core.message.LeaseCheckpoint;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * Decides when the leader records the time left of each lease in the log.
 *
 * <p>Urgent checkpoints follow the grant of a fixed-term lease, and precede the stop of the leader.
 * Routine checkpoints only limit the time that a crash loses, so their rate is low.
 *
 * <p>Guarded by the lock of {@link LeaseDeadlines}.
 */
final class CheckpointQueue {
  /** Largest number of routine checkpoints in one check: 500 in a second. */
  private static final int ROUTINE_MAX = 250;

  /** The same number if leases that clients renew get checkpoints too. */
  private static final int ROUTINE_OF_ALL_MAX = 1000;

  private static final int CHECKPOINTS_PER_TTL = 10;
  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long INTERVAL_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

  private final long renewedIntervalNanos;
  private final long leaderSince;
  private final PriorityQueue<Due> routine = new PriorityQueue<>(Comparator.comparingLong(Due::at));
  private final Queue<TimedLease> urgent = new ArrayDeque<>();
  private final Queue<TimedLease> strays = new ArrayDeque<>();

  /**
   * Creates an empty queue at the start of a leadership.
   *
   * @param renewedIntervalNanos time between two checkpoints of a lease that is not fixed-term; 0
   *     for no checkpoints
   */
  CheckpointQueue(long renewedIntervalNanos, long now) {
    this.renewedIntervalNanos = renewedIntervalNanos;
    this.leaderSince = now;
  }

  /** Plans the next routine checkpoint of a lease, if the lease needs any. */
  void schedule(TimedLease lease, long now) {
    if (lease.fixedTerm) {
      // Shorter at first, so that leases also age under leaders that all crash early.
      long interval = Math.min(ttlNanos(lease) / CHECKPOINTS_PER_TTL, now - leaderSince);
      routine.add(new Due(lease, now + Math.clamp(interval, SECOND_NANOS, INTERVAL_NANOS_MAX)));
    } else if (isLong(lease)) {
      routine.add(new Due(lease, now + renewedIntervalNanos));
    }
  }

  /** Plans an urgent checkpoint, if the lease is fixed-term. */
  void hurry(TimedLease lease) {
    if (lease.fixedTerm) {
      urgent.add(lease);
    }
  }

  /**
   * Called when the log has recorded a checkpoint. Plans its removal if it is a stray, such as a
   * checkpoint that was in flight when the leader read all leases again.
   */
  void recorded(TimedLease lease) {
    if (!lease.checkpointed || lease.checkpointSequence == 0) {
      mark(lease);
      strays.add(lease);
      hurry(lease);
    }
  }

  /** Returns the checkpoints that are due, in the order in which they must be applied. */
  List<LeaseCheckpoint> take(long now, int max) {
    List<LeaseCheckpoint> taken = new ArrayList<>();
    while (taken.size() < max && !strays.isEmpty()) {
      taken.add(LeaseCheckpoint.newBuilder().setID(strays.remove().id).build());
    }
    while (taken.size() < max && !urgent.isEmpty()) {
      addCheckpoint(urgent.remove(), now, taken);
    }
    int routineMax = renewedIntervalNanos > 0 ? ROUTINE_OF_ALL_MAX : ROUTINE_MAX;
    int limit = Math.min(max, taken.size() + routineMax);
    while (taken.size() < limit && !routine.isEmpty() && routine.peek().at() <= now) {
      TimedLease lease = routine.remove().lease();
      if (!lease.revoked && lease.deadline > now) {
        schedule(lease, now);
        addCheckpoint(lease, now, taken);
      }
    }
    return taken;
  }

  private void addCheckpoint(TimedLease lease, long now, List<LeaseCheckpoint> taken) {
    long seconds = lease.checkpointSeconds(now);
    boolean needed = lease.fixedTerm || (isLong(lease) && seconds < lease.ttlSeconds);
    if (needed && !lease.revoked) {
      // Now, because the moment at which the log holds the checkpoint is not known.
      mark(lease);
      taken.add(LeaseCheckpoint.newBuilder().setID(lease.id).setRemainingTTL(seconds).build());
    }
  }

  private static void mark(TimedLease lease) {
    lease.checkpointed = true;
    lease.checkpointSequence++;
  }

  private boolean isLong(TimedLease lease) {
    return renewedIntervalNanos > 0 && ttlNanos(lease) > renewedIntervalNanos;
  }

  private static long ttlNanos(TimedLease lease) {
    return TimeUnit.SECONDS.toNanos(lease.ttlSeconds);
  }
}
