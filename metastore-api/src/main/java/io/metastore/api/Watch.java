package io.metastore.api;

import io.metastore.api.error.UnknownOutcomeException;
import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;

/**
 * Stream of the changes of some keys: in order, each exactly once, without gaps, until it is
 * closed. {@link #hasNext()} waits for the next change. It returns false when the watch has ended,
 * and {@link #outcome()} then gives the reason.
 *
 * <pre>{@code
 * try (Watch watch = store.watch(Keys.prefix("/app/"))) {
 *   watch.forEachRemaining(event -> ...);
 * }
 * }</pre>
 *
 * <p>The changes of one revision arrive together. A slow reader costs no memory. Over a network, a
 * watch survives a lost connection and continues where it was. If it then finds another cluster or
 * a lower revision, as after a restore from a backup, it ends with {@link WatchOutcome.Compacted}.
 *
 * <p>One thread iterates; any thread may close. A thread that is interrupted while it waits gets an
 * {@link UnknownOutcomeException}; no event is lost.
 */
public interface Watch extends Iterator<WatchEvent>, AutoCloseable {
  /** Waits for the next event. Returns false if the watch has ended. */
  @Override
  boolean hasNext();

  /**
   * Waits for the next event and takes it.
   *
   * @throws java.util.NoSuchElementException if the watch has ended
   */
  @Override
  WatchEvent next();

  /**
   * Waits for the next event for a limited time and takes it. Empty if none arrived in time, or if
   * the watch has ended.
   */
  Optional<WatchEvent> poll(Duration timeout);

  /**
   * Returns the revision up to which every change has been taken. A later watch that starts at the
   * next revision misses nothing and repeats nothing. While the keys are quiet, it follows the
   * store's revision: after about a second in an embedded store, and ten seconds over a network.
   */
  long revision();

  /**
   * Asks the store to move {@link #revision()} up to its current revision, even without changes of
   * the watched keys. Does not wait. The store ignores the request while the watch is behind, so
   * repeat it.
   */
  void requestProgress();

  /**
   * Returns how often the watch has continued after a lost connection, or at another member. A
   * watch cannot notice a restore that has kept the cluster's id, once the store has passed the
   * watch's revision again. To rule that out, read the keys again when this number changes.
   */
  long reconnections();

  /**
   * Sets the action that tells a reader when to {@linkplain #poll poll}, so that no thread needs to
   * wait. The action runs when events have arrived, after a reconnection, and at the watch's end;
   * at once if one of these has happened already. It may also run without a reason. It runs on the
   * store's threads, so it must neither block nor throw.
   */
  void onActivity(Runnable action);

  /** Returns the reason why the watch ended; empty while there may be more events. */
  Optional<WatchOutcome> outcome();

  /** Ends the watch. Closing twice is harmless. */
  @Override
  void close();
}
