package io.metastore.api;

import java.time.Duration;

/**
 * Place that its holder has won: a lock, a leadership or a permit. It is held until it is closed or
 * lost. Thread-safe.
 */
public interface HeldPlace extends AutoCloseable {
  /** Returns the key that represents the holder in the store. */
  Bytes key();

  /** Returns the revision in which the key was created. It is the {@link #fencingToken()}. */
  long revision();

  /**
   * Returns a number that is higher for each holder that joined the queue later. Send it along with
   * requests to another system. If that system rejects numbers below the highest that it has seen,
   * a former holder of a lock or a leadership can do no harm there.
   */
  long fencingToken();

  /**
   * Adds a listener for the loss. The listener runs once, on a thread of its own; at once if the
   * loss has happened already. What it throws is logged. A release by {@link #close()} is no loss.
   *
   * <ul>
   *   <li>If the holder is cut off from the store, its own monotonic clock reports the loss a tenth
   *       of the TTL before the store can hand over to another client.
   *   <li>If another client deletes the key or revokes the lease, a watch reports the loss. The
   *       next holder may learn of it first.
   *   <li>Closing the lease or the store is a loss too.
   * </ul>
   *
   * <p>A paused program cannot be told in time, so writes still need fencing. A loss is final, and
   * {@link #close()} must be called all the same.
   */
  void onLost(Runnable listener);

  /**
   * Waits for the {@linkplain #onLost loss}, for a limited time.
   *
   * @return true after a loss; false if the time has passed, or after a release
   * @throws InterruptedException if the calling thread is interrupted
   */
  boolean awaitLost(Duration timeout) throws InterruptedException;

  /**
   * Releases the lock or the permit, or resigns the leadership. If the store cannot be reached, the
   * release is repeated in the background until it is done or the lease has ended. Closing twice is
   * harmless.
   */
  @Override
  void close();
}
