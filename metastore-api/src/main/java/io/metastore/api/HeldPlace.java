package io.metastore.api;

/**
 * Place that its holder has won at the front of a {@link ContenderQueue}: a lock or a leadership.
 * It is held until it is closed or its lease ends. Thread-safe.
 */
abstract sealed class HeldPlace implements AutoCloseable permits Lock.Held, Election.Leadership {
  final ContenderQueue.Front front;

  HeldPlace(ContenderQueue.Front front) {
    this.front = front;
  }

  /** Returns the key that represents the holder in the store. */
  public Bytes key() {
    return front.place().key();
  }

  /**
   * Returns the revision in which the key was created. Later holders have higher ones, so it can
   * serve as a fencing token.
   */
  public long revision() {
    return front.place().revision();
  }

  /** Releases the lock or resigns the leadership. Closing twice is harmless. */
  @Override
  public void close() {
    if (front.ownsLease()) {
      front.place().lease().close();
    } else {
      front.queue().leave(front.place());
    }
  }
}
