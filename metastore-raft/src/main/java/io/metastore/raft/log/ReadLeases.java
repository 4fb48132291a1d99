package io.metastore.raft.log;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Read leases of a member: the one that it holds, and those that it has granted as the leader. A
 * member with a read lease uses its last read index again, and asks nobody (ADR 44).
 *
 * <p>A lease ends 20 ms after the member asked for it, or as soon as the member sees a later entry.
 * No leader commits a later entry before that. The leader that granted the lease waits until the
 * holder has the entry, and a new leader waits until all leases of earlier terms have run out.
 *
 * <pre>
 * follower  asks ──┐      ┌─▶ reads at 7, 7, 7 …    ┌─▶ sees 8: no lease ──┐
 * leader           └─▶ grants 7            sends 8 ─┘                      └─▶ may commit 8
 * </pre>
 *
 * <p>So a holder that is cut off delays one write, by at most 25 ms. The difference between the two
 * times allows for clocks that run at different rates.
 *
 * <p>Thread-safe; only {@link #awaitHolders} blocks.
 */
public final class ReadLeases {
  /** Time for which a member uses a lease, from the moment at which it asked. */
  static final Duration USED = Duration.ofMillis(20);

  /** Time for which a leader respects a lease. */
  static final Duration RESPECTED = Duration.ofMillis(25);

  /** Longest time between two rounds of a member that reads often enough to gain by a lease. */
  static final Duration GAP_MAX = Duration.ofMillis(5);

  /**
   * Start of a round of the read barrier.
   *
   * @param nanos time by the monotonic clock
   * @param millis time by the wall clock
   * @param wantsLease true if the member asks for a lease
   */
  public record Round(long nanos, long millis, boolean wantsLease) {}

  /** Index in the log of the leader of a term. */
  private record Position(long term, long index) {
    boolean isAfter(Position other) {
      return term != other.term ? term > other.term : index > other.index;
    }
  }

  /** Read index, and the time by both clocks until which it may be used. */
  private record Held(Position position, long untilNanos, long untilMillis) {}

  private record Granted(Position position, long untilNanos) {}

  private final boolean enabled;
  private final LongSupplier nanoTime;
  private final LongSupplier wallMillis;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition returned = lock.newCondition();

  // Outcome of the last round. Without a lease, its time ends where the round began.
  private volatile @Nullable Held held;

  // Newest entry that this member has sent or received. Written under the lock.
  private volatile Position seen = new Position(0, 0);

  // Guarded by lock: leases by their holders, and the end of all leases of earlier terms.
  private final Map<Long, Granted> granted = new HashMap<>();
  private long ledTerm;
  private long earlierUntilNanos;

  /**
   * Creates the leases of a member.
   *
   * @param enabled false to hold and grant none. A new leader waits for those of others all the
   *     same
   * @param nanoTime monotonic clock
   * @param wallMillis wall clock, which also runs while the machine is suspended. It can only end a
   *     lease earlier
   */
  public ReadLeases(boolean enabled, LongSupplier nanoTime, LongSupplier wallMillis) {
    this.enabled = enabled;
    this.nanoTime = nanoTime;
    this.wallMillis = wallMillis;
    this.earlierUntilNanos = nanoTime.getAsLong();
  }

  /** Returns true if this member has a lease, and thus has applied every committed entry. */
  public boolean isHeld() {
    Held last = held;
    return last != null
        && !seen.isAfter(last.position())
        && nanoTime.getAsLong() - last.untilNanos() < 0
        && wallMillis.getAsLong() <= last.untilMillis();
  }

  /**
   * Begins a round, before the member looks at its term. It wants a lease if one in the last round
   * would have spared it this one. So members that read rarely or are far away delay no write.
   */
  public Round begin() {
    long now = nanoTime.getAsLong();
    Held last = held;
    boolean wanted =
        enabled
            && last != null
            && !seen.isAfter(last.position())
            && now - last.untilNanos() < GAP_MAX.toNanos();
    return new Round(now, wallMillis.getAsLong(), wanted);
  }

  /** Ends a round, after this member has applied the log up to the read index. */
  public void end(Round round, long term, ReadIndex answer) {
    Duration length = answer.leased() ? USED : Duration.ZERO;
    held =
        new Held(
            new Position(term, answer.index()),
            round.nanos() + length.toNanos(),
            round.millis() + length.toMillis());
  }

  /**
   * Ends this member's lease. Called before it sends entries as the leader, or accepts them.
   *
   * @param term term of the leader
   * @param index index of the last entry
   */
  public void see(long term, long index) {
    Position entry = new Position(term, index);
    lock.lock();
    try {
      if (entry.isAfter(seen)) {
        seen = entry;
      }
    } finally {
      lock.unlock();
    }
  }

  /** Called after this member has won the election of a term, before it sends entries. */
  public void lead(long term) {
    lock.lock();
    try {
      if (term > ledTerm) {
        ledTerm = term;
        earlierUntilNanos = nanoTime.getAsLong() + RESPECTED.toNanos();
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Grants a lease to another member, unless a later entry is on its way. This member must be
   * unable to commit without {@link #awaitHolders}.
   *
   * @param index read index, which a majority has confirmed
   * @return true if the lease is granted
   */
  public boolean grant(long holder, long term, long index) {
    Position position = new Position(term, index);
    lock.lock();
    try {
      if (!enabled || seen.isAfter(position)) {
        return false;
      }
      granted.put(holder, new Granted(position, nanoTime.getAsLong() + RESPECTED.toNanos()));
      return true;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Waits until no member has a lease for an earlier index than that of an entry, at most 25 ms.
   * Called when a follower has stored the entry, before its copy counts for the majority.
   */
  public void awaitHolders(long follower, long term, long index) throws InterruptedException {
    Position entry = new Position(term, index);
    lock.lock();
    try {
      Granted own = granted.get(follower);
      if (own != null && entry.isAfter(own.position())) {
        granted.remove(follower);
        returned.signalAll();
      }
      for (long left = leftNanos(entry); left > 0; left = leftNanos(entry)) {
        long unused = returned.awaitNanos(left);
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns the time until all leases before an entry have run out, and forgets those that have.
   */
  private long leftNanos(Position entry) {
    long now = nanoTime.getAsLong();
    granted.values().removeIf(lease -> lease.untilNanos() - now <= 0);
    long left = earlierUntilNanos - now;
    for (Granted lease : granted.values()) {
      if (entry.isAfter(lease.position())) {
        left = Math.max(left, lease.untilNanos() - now);
      }
    }
    return left;
  }
}
