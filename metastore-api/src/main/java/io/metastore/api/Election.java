package io.metastore.api;

import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.api.host.CheckReturnValue;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Election by name among any number of candidates. One candidate leads at a time, and every client
 * can see which one.
 *
 * <p>If the leader dies or is cut off, the next candidate wins when the leader's lease ends: after
 * 60 seconds, unless {@link #withTtl} sets another time. {@link Leadership#onLost} tells the
 * leader.
 *
 * <p>The keys are those of etcd's {@code etcdctl elect} and {@code concurrency.Election}, so
 * clients of etcd can take part. Thread-safe.
 */
public final class Election {
  private final Metastore store;
  private final ContenderQueue queue;
  private final @Nullable Duration stopTimeout;

  Election(Metastore store, String name) {
    this(store, new ContenderQueue(store, name), null);
  }

  private Election(Metastore store, ContenderQueue queue, @Nullable Duration stopTimeout) {
    this.store = store;
    this.queue = queue;
    this.stopTimeout = stopTimeout;
  }

  /** Leadership of the winner. It lasts until it is closed or lost. Thread-safe. */
  public static final class Leadership extends HeldPlace {
    // Null for the winner of a campaign.
    private final @Nullable Candidature candidature;

    Leadership(ContenderQueue.Front front) {
      this(front, null);
    }

    Leadership(ContenderQueue.Front front, @Nullable Candidature candidature) {
      super(front);
      this.candidature = candidature;
      // leader() and observe() show the key and its lease to every client.
      front.keyShown().set(true);
    }

    /**
     * Returns a condition that holds as long as this leadership lasts. A transaction with it has no
     * effect after the leadership was lost.
     */
    public Compare stillLeading() {
      return front.place().stillTaken();
    }

    /** Returns false once the leadership is closed or {@linkplain #onLost lost}. */
    public boolean isLeading() {
      return front.tenure().isHeld();
    }

    /**
     * Replaces the value that other clients see for this leader.
     *
     * @throws RefusedException if the leadership was lost
     */
    public void proclaim(String value) {
      front.place().update(front.store(), bytes(value));
    }

    /**
     * Resigns. If the store cannot be reached, the resignation is repeated in the background.
     * Closing twice is harmless.
     *
     * <p>A {@linkplain #join candidate} gives up its key after its callbacks have returned, and
     * then queues again. This method waits for that for a second at most.
     */
    @Override
    public void close() {
      if (candidature == null) {
        super.close();
      } else {
        candidature.resign();
      }
    }
  }

  /**
   * Leaders of an election, one after the other, beginning with the current one. A leader that
   * leads only for a moment may be left out. The iteration survives a compaction of the history
   * that it has not read yet, and a restore of the store.
   *
   * <p>One thread iterates; any thread may close. Both methods of the iterator throw a {@link
   * MetastoreException} if the leader cannot be read; the next call reads it again, and no change
   * is lost. If the store refuses the watch, every call throws the reason.
   */
  public static final class Leaders implements Iterator<KeyValue>, AutoCloseable {
    private final Metastore store;
    private final ContenderQueue queue;
    // Written by the iterating thread. It checks closed after writing, and close() closes the watch
    // after setting closed, so one of the two closes a new watch.
    private volatile Watch watch;
    private volatile boolean closed;
    private @Nullable KeyValue last;
    private @Nullable KeyValue next;
    // True if the leader may have changed since it was last read.
    private boolean changed;
    private long reconnections;

    private Leaders(Metastore store, ContenderQueue queue) {
      this.store = store;
      this.queue = queue;
      RangeResult now = queue.front();
      next = now.first().orElse(null);
      watch = watchFrom(now);
    }

    private Watch watchFrom(RangeResult seen) {
      return store.watch(WatchOptions.of(queue.allKeys()).from(seen.revision() + 1));
    }

    /**
     * Waits for the next leader, or for the next value of the current one. Returns false after
     * {@link #close()}.
     */
    @Override
    public boolean hasNext() {
      while (next == null) {
        if (changed) {
          update(queue.front());
        } else if (watch.outcome().isPresent()) {
          if (!resume()) {
            return false;
          }
        } else if (watch.reconnections() != reconnections) {
          reconnections = watch.reconnections();
          changed = true;
        } else {
          changed = watch.poll(ContenderQueue.CHECK_INTERVAL).isPresent();
        }
      }
      return true;
    }

    private void update(RangeResult now) {
      next = now.first().filter(leader -> !leader.equals(last)).orElse(null);
      changed = false;
    }

    /** Restarts the watch after the compacted history; returns false if it was closed. */
    private boolean resume() {
      return switch (watch.outcome().orElseThrow()) {
        case WatchOutcome.Closed closing -> false;
        case WatchOutcome.Failed(MetastoreException cause) -> throw cause.withCallerTrace();
        case WatchOutcome.Compacted compacted -> {
          RangeResult now = queue.front();
          watch.close();
          watch = watchFrom(now);
          reconnections = 0;
          if (closed) {
            watch.close();
          }
          update(now);
          yield true;
        }
      };
    }

    @Override
    public KeyValue next() {
      KeyValue leader = hasNext() ? next : null;
      if (leader == null) {
        throw new NoSuchElementException("the watch of the election has ended: " + watch.outcome());
      }
      last = leader;
      next = null;
      return leader;
    }

    /** Ends the iteration. Closing twice is harmless. */
    @Override
    public void close() {
      closed = true;
      watch.close();
    }
  }

  /**
   * Returns the same election with another TTL for the leases that it makes; the default is 60
   * seconds. The TTL is the time of a failover. A live leader survives an outage of about half the
   * TTL. If the store's own leader fails too, the TTL begins again after the store's election.
   *
   * @param ttl rounded up to seconds; the store raises a TTL that is too short
   * @throws IllegalArgumentException if the TTL is not positive, or too long for a lease
   */
  @CheckReturnValue
  public Election withTtl(Duration ttl) {
    return new Election(store, queue.withTtl(ttl), stopTimeout);
  }

  /**
   * Returns the same election with a limit for the stop of a {@linkplain #join candidate's}
   * leadership. If {@code onElected} and {@code onDeposed} have not returned by then, the candidate
   * logs a warning and stops renewing its lease. The next leader begins when that lease expires, or
   * when the callbacks return.
   *
   * <p>By default there is no limit: the leader keeps its key until the callbacks have returned,
   * and logs warnings after 10 seconds. But then the close of the store waits for only 10 seconds,
   * and leaves the lease to expire. So close the candidate before its store.
   *
   * @throws IllegalArgumentException if the time is not positive
   */
  @CheckReturnValue
  public Election withStopTimeout(Duration timeout) {
    if (!Arguments.present(timeout, "timeout").isPositive()) {
      throw new IllegalArgumentException("the stop timeout must be positive, but is " + timeout);
    }
    return new Election(store, queue, timeout);
  }

  /**
   * Adds a candidate that stays in the election until it is closed. Returns at once, also while the
   * store is down. The two callbacks alternate, on a thread of the candidate. What they throw is
   * logged.
   *
   * <p>A leadership ends when it is lost, when {@code onElected} throws, or when the program closes
   * the leadership, the candidate or the store. The order is always the same: {@code onElected} is
   * interrupted if it still runs, {@code onDeposed} runs, and then the candidate gives up its key.
   * The callbacks may take any time, unless a {@linkplain #withStopTimeout stop timeout} is set.
   *
   * <p>A callback may close any of the three. If {@code onElected} does so, it has half a second to
   * return before it is interrupted. If a callback closes the store or calls {@link System#exit},
   * the key stays until its lease expires.
   *
   * @param value the value that other clients see for this leader
   * @param onElected gets each leadership, which goes on when the callback returns. Unless the
   *     candidate or the store is closed, the candidate queues again after each leadership
   * @param onDeposed runs when that leadership has ended in any way, and {@code onElected} has
   *     returned. A paused program cannot be told in time, so writes still need {@link
   *     Leadership#stillLeading()}
   */
  public ElectionCandidate join(String value, Consumer<Leadership> onElected, Runnable onDeposed) {
    return ElectionCandidate.start(queue, stopTimeout, bytes(value), onElected, onDeposed);
  }

  /**
   * Waits until this candidate wins, on a lease that ends with the leadership. If this program
   * dies, <b>the failover takes 60 seconds</b>, or the time of {@link #withTtl}.
   *
   * @param value the value that other clients see for this leader
   */
  public Leadership campaign(String value) {
    return new Leadership(queue.awaitFront(bytes(value), Long.MAX_VALUE).orElseThrow());
  }

  /**
   * Waits until this candidate wins, on a lease of the caller.
   *
   * @param value the value that other clients see for this leader
   * @throws RefusedException if the lease ends, or the candidate's key is deleted, while waiting
   */
  public Leadership campaign(Lease lease, String value) {
    return new Leadership(queue.awaitFront(lease, bytes(value), Long.MAX_VALUE).orElseThrow());
  }

  /**
   * Waits for a limited time until this candidate wins, on a lease as {@link #campaign(String)}
   * does.
   *
   * @param value the value that other clients see for this leader
   * @param timeout time to wait; with zero it wins only if there is no leader
   * @return empty if the time has passed; the candidate has withdrawn then
   * @throws RefusedException if the lease ends, or the candidate's key is deleted, while waiting
   */
  public Optional<Leadership> tryCampaign(String value, Duration timeout) {
    return queue.awaitFront(bytes(value), Arguments.timeoutNanos(timeout)).map(Leadership::new);
  }

  /**
   * Waits for a limited time until this candidate wins, on a lease of the caller. Calls with the
   * same lease lead together, so close the result of each call to resign.
   *
   * @param value the value that other clients see for this leader
   * @param timeout time to wait; with zero it wins only if there is no leader
   * @return empty if the time has passed; the candidate has withdrawn then
   * @throws RefusedException if the lease ends, or the candidate's key is deleted, while waiting
   */
  public Optional<Leadership> tryCampaign(Lease lease, String value, Duration timeout) {
    return queue
        .awaitFront(lease, bytes(value), Arguments.timeoutNanos(timeout))
        .map(Leadership::new);
  }

  /**
   * Returns the current leader's entry, with the value that it announced; empty if there is no
   * leader.
   */
  public Optional<KeyValue> leader() {
    return queue.front().first();
  }

  /**
   * Returns the entries of all candidates, with the values that they announced. The leader is the
   * first, and the others follow in the order in which they would win.
   */
  public List<KeyValue> candidates() {
    return store.range(queue.inOrder()).entries();
  }

  /** Returns the current leader and then every later one. */
  public Leaders observe() {
    return new Leaders(store, queue);
  }

  private static Bytes bytes(String value) {
    return Bytes.of(Arguments.present(value, "value"));
  }
}
