package io.metastore.api;

import java.time.Duration;
import java.util.Optional;

/**
 * Watch that passes its changes to a {@link WatchListener}, until it or the store is closed, or
 * until it ends for another {@linkplain WatchOutcome reason}.
 *
 * <pre>{@code
 * ListeningWatch watch = store.watch(Keys.prefix("/jobs/"), event -> ...);
 * }</pre>
 *
 * <p>Thread-safe. The watch's thread is a daemon, so it does not keep the program alive.
 */
public abstract class ListeningWatch implements AutoCloseable {

  /** For MetaStore's own implementation. */
  protected ListeningWatch() {}

  /**
   * Returns the revision up to which the listener has returned from every change. A later watch
   * that starts at the next revision misses nothing.
   */
  public abstract long revision();

  /** Returns the reason why the watch has ended; empty while the listener may get changes. */
  public abstract Optional<WatchOutcome> outcome();

  /**
   * Waits until the listener has returned from its last call, for a limited time. The listener
   * itself must not call this.
   *
   * @return false if the time has passed
   * @throws InterruptedException if the calling thread is interrupted
   */
  public abstract boolean awaitEnd(Duration timeout) throws InterruptedException;

  /**
   * Ends the watch, and does not wait for the listener or interrupt it. The listener may still get
   * one change that is being delivered. The listener may call this. Closing twice is harmless.
   */
  @Override
  public abstract void close();
}
