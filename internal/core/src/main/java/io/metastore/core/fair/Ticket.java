package io.metastore.core.fair;

/** One call, as the queues of a member see it. Thread-safe; no method blocks. */
@FunctionalInterface
public interface Ticket {
  /** Ticket of the member's own work. */
  Ticket MEMBER = of("member", "");

  /** Returns a ticket that records nothing, and whose caller never leaves. */
  static Ticket of(Object caller, Object connection) {
    Flow flow = new Flow(caller, connection);
    return () -> flow;
  }

  /** Returns whose call this is. */
  Flow flow();

  /** Returns true if nobody waits for the answer, so that work which has not begun is dropped. */
  default boolean hasLeft() {
    return false;
  }

  /** Records time that the call has spent in a queue. */
  default void waited(long nanos) {}

  /** Records time that a thread has spent on the call. */
  default void worked(long nanos) {}

  /**
   * Records the times of a proposal that has left this member's queue.
   *
   * @param commitNanos until this member began to apply the proposal, or the call timed out
   * @param applyNanos from then on
   */
  default void replicated(long commitNanos, long applyNanos) {}
}
