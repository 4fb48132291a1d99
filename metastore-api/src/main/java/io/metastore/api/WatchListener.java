package io.metastore.api;

/**
 * Receiver of the changes of a {@link ListeningWatch}.
 *
 * <p><b>Order.</b> The listener gets every change once, in the order of the revisions. The changes
 * of one transaction come one after the other. {@link #ended} is the last call.
 *
 * <p><b>Thread.</b> A watch starts a thread of its own for the first call, and ends that thread
 * after half a minute without a change. Calls come one at a time, and each sees the effects of the
 * earlier ones. A listener may block, and may call the store. A slow listener delays only its own
 * watch.
 *
 * <p><b>Errors.</b> Whatever a listener throws is logged, and the watch continues with the next
 * change. The change is not delivered again.
 */
@FunctionalInterface
public interface WatchListener {
  /** Receives a change. */
  void changed(WatchEvent event);

  /**
   * Learns that the watch has continued after a lost connection, or at another member. No change is
   * missed, unless the store was restored meanwhile; see {@link Watch#reconnections()}.
   */
  default void reconnected() {}

  /**
   * Receives the reason why the watch has ended. It is called exactly once, also after a close.
   * Reasons other than a close are logged too.
   */
  default void ended(WatchOutcome outcome) {}
}
