package io.metastore.api;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Place that its holder has won at the front of a {@link ContenderQueue}: a lock, a leadership or a
 * permit. It is held until it is closed or lost. Thread-safe.
 */
abstract sealed class HeldPlace implements AutoCloseable
    permits Lock.Held, Election.Leadership, FairSemaphore.Permit {
  final ContenderQueue.Front front;
  private final AtomicBoolean closed = new AtomicBoolean();

  HeldPlace(ContenderQueue.Front front) {
    this.front = front;
  }

  /** Returns the key that represents the holder in the store. */
  public Bytes key() {
    front.keyShown().set(true);
    return front.place().key();
  }

  /** Returns the revision in which the key was created. It is the {@link #fencingToken()}. */
  public long revision() {
    return front.place().revision();
  }

  /**
   * Returns a number that is higher for each holder that joined the queue later. Send it along with
   * requests to another system. If that system rejects numbers below the highest that it has seen,
   * a former holder of a lock or a leadership can do no harm there.
   */
  public long fencingToken() {
    return revision();
  }

  /**
   * Adds a listener for the loss. The listener runs once, on a thread of its own; at once if the
   * loss has happened already. A release by {@link #close()} is no loss.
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
  public void onLost(Runnable listener) {
    front.tenure().onLost(Arguments.present(listener, "listener"));
  }

  /**
   * Waits for the {@linkplain #onLost loss}, for a limited time.
   *
   * @return true after a loss; false if the time has passed, or after a release
   * @throws InterruptedException if the calling thread is interrupted
   */
  public boolean awaitLost(Duration timeout) throws InterruptedException {
    return front.tenure().awaitLost(Arguments.timeoutNanos(timeout));
  }

  /**
   * Releases the lock or the permit, or resigns the leadership. If the store cannot be reached, the
   * release is repeated in the background until it is done or the lease has ended. Closing twice is
   * harmless.
   */
  @Override
  public void close() {
    // First, so that nobody here counts as the holder when the next one begins.
    front.tenure().release();
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    try {
      front.release().run();
    } catch (RuntimeException e) {
      // The key still blocks the queue, so the next call must try again.
      closed.set(false);
      throw e;
    }
  }
}
