package io.metastore.api;

import java.time.Duration;
import java.util.Optional;

/**
 * Candidate that stays in an {@link Election} until it or its store is closed. It queues again
 * after each loss of the leadership, and after an outage of any length.
 *
 * <pre>{@code
 * ElectionCandidate me = store.election("/leader").join("host-1", term -> start(), () -> stop());
 * }</pre>
 *
 * <p>Thread-safe. The candidate's thread is a daemon, so it does not keep the program alive.
 */
public abstract class ElectionCandidate implements AutoCloseable {

  /** For MetaStore's own implementation. */
  protected ElectionCandidate() {}

  /**
   * Returns true while this candidate leads. It turns false before another one can win by the TTL,
   * and as soon as the leader is asked to stop.
   */
  public abstract boolean isLeading();

  /** Returns the present leadership, for fencing; empty while this candidate does not lead. */
  public abstract Optional<Election.Leadership> leadership();

  /**
   * Waits until this candidate leads, for a limited time. The candidate stays in the election in
   * either case. {@code onElected} may not have begun yet when this method returns.
   *
   * @return the leadership; empty if the time has passed, or if the candidate or its store is
   *     closed
   * @throws InterruptedException if the calling thread is interrupted
   */
  public abstract Optional<Election.Leadership> awaitLeadership(Duration timeout)
      throws InterruptedException;

  /**
   * Leaves the election. A leader's work is interrupted, {@code onDeposed} runs, and then the
   * leader resigns. Waits for all that, unless a callback is the caller or has called {@link
   * System#exit}. Only a {@linkplain Election#withStopTimeout stop timeout} limits the wait, so the
   * callbacks should not wait for the calling thread. This method notices that, and returns, only
   * if they join that thread or need a lock that it holds. Closing twice is harmless.
   */
  @Override
  public abstract void close();
}
