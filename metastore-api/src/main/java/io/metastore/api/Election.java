package io.metastore.api;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.api.host.Causes;
import io.metastore.api.host.CheckReturnValue;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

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
public abstract class Election {

  /** For MetaStore's own implementation. */
  protected Election() {}

  /** Leadership of the winner. It lasts until it is closed or lost. Thread-safe. */
  public abstract static class Leadership implements HeldPlace {

    /** For MetaStore's own implementation. */
    protected Leadership() {}

    /**
     * Returns a condition that holds as long as this leadership lasts. A transaction with it has no
     * effect after the leadership was lost.
     */
    public abstract Compare stillLeading();

    /** Returns false once the leadership is closed or {@linkplain #onLost lost}. */
    public abstract boolean isLeading();

    /**
     * Replaces the value that other clients see for this leader.
     *
     * @throws RefusedException if the leadership was lost
     */
    public abstract void proclaim(String value);

    /**
     * Resigns. If the store cannot be reached, the resignation is repeated in the background.
     * Closing twice is harmless.
     *
     * <p>A {@linkplain #join candidate} gives up its key after its callbacks have returned, and
     * then queues again. This method waits for that for a second at most.
     */
    @Override
    public abstract void close();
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
  public abstract static class Leaders implements Iterator<KeyValue>, AutoCloseable {

    /** For MetaStore's own implementation. */
    protected Leaders() {}

    /**
     * Waits for the next leader, or for the next value of the current one. Returns false after
     * {@link #close()}.
     */
    @Override
    public abstract boolean hasNext();

    /** Ends the iteration. Closing twice is harmless. */
    @Override
    public abstract void close();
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
  public abstract Election withTtl(Duration ttl);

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
  public abstract Election withStopTimeout(Duration timeout);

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
  public abstract ElectionCandidate join(
      String value, Consumer<Leadership> onElected, Runnable onDeposed);

  /**
   * Like {@link #join(String, Consumer, Runnable)}, with work that may throw {@link
   * InterruptedException}. A lambda selects this method.
   */
  public final ElectionCandidate join(String value, Work onElected, Runnable onDeposed) {
    return join(value, (Consumer<Leadership>) onElected, onDeposed);
  }

  /** Work of a leader, which may block. It is interrupted when the leadership ends. */
  @FunctionalInterface
  public interface Work extends Consumer<Leadership> {
    /**
     * Does the work. An {@link InterruptedException} ends the leadership, unless that has ended.
     */
    void lead(Leadership leadership) throws InterruptedException;

    /** Calls {@link #lead}. An {@link InterruptedException} becomes {@link ErrorCode#CANCELED}. */
    @Override
    @SuppressWarnings("FunctionalInterfaceMethodChanged") // It only wraps the exception.
    default void accept(Leadership leadership) {
      try {
        lead(leadership);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw Causes.with(MetastoreException.of(ErrorCode.CANCELED), e);
      }
    }
  }

  /**
   * Waits until this candidate wins, on a lease that ends with the leadership. If this program
   * dies, <b>the failover takes 60 seconds</b>, or the time of {@link #withTtl}.
   *
   * @param value the value that other clients see for this leader
   */
  public abstract Leadership campaign(String value);

  /**
   * Waits until this candidate wins, on a lease of the caller.
   *
   * @param value the value that other clients see for this leader
   * @throws RefusedException if the lease ends, or the candidate's key is deleted, while waiting
   */
  public abstract Leadership campaign(Lease lease, String value);

  /**
   * Waits for a limited time until this candidate wins, on a lease as {@link #campaign(String)}
   * does.
   *
   * @param value the value that other clients see for this leader
   * @param timeout time to wait; with zero it wins only if there is no leader
   * @return empty if the time has passed; the candidate has withdrawn then
   * @throws RefusedException if the lease ends, or the candidate's key is deleted, while waiting
   */
  public abstract Optional<Leadership> tryCampaign(String value, Duration timeout);

  /**
   * Waits for a limited time until this candidate wins, on a lease of the caller. Calls with the
   * same lease lead together, so close the result of each call to resign.
   *
   * @param value the value that other clients see for this leader
   * @param timeout time to wait; with zero it wins only if there is no leader
   * @return empty if the time has passed; the candidate has withdrawn then
   * @throws RefusedException if the lease ends, or the candidate's key is deleted, while waiting
   */
  public abstract Optional<Leadership> tryCampaign(Lease lease, String value, Duration timeout);

  /**
   * Returns the current leader's entry, with the value that it announced; empty if there is no
   * leader.
   */
  public abstract Optional<KeyValue> leader();

  /**
   * Returns the entries of all candidates, with the values that they announced. The leader is the
   * first, and the others follow in the order in which they would win.
   */
  public abstract List<KeyValue> candidates();

  /** Returns the current leader and then every later one. */
  public abstract Leaders observe();
}
