package io.metastore.raft.log;

import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Limit for the entries that the log has not answered yet. The next entry may be made if at most
 * {@value #MAX} are then unanswered, and no earlier one still blocks it.
 *
 * <p>Thread-safe. One thread makes entries.
 */
final class UnansweredEntries {
  /** Maximum number of unanswered entries. The record of applied entries has room for 64. */
  static final int MAX = 4;

  /** Entry that the log has not answered. All methods may be called again without effect. */
  final class Entry {
    // Guarded by lock.
    private boolean holding;
    private boolean answered;

    private Entry(boolean holding) {
      this.holding = holding;
    }

    /** Lets no further entry follow until {@link #letNext} or {@link #answered}. */
    void hold() {
      update(true, answered);
    }

    /** Lets the next entry follow. */
    void letNext() {
      update(false, answered);
    }

    /** The log has answered, or the entry is given up. */
    void answered() {
      update(false, true);
    }

    private void update(boolean holds, boolean isAnswered) {
      lock.lock();
      try {
        boolean held = holds && !answered;
        holdingCount += (held ? 1 : 0) - (holding ? 1 : 0);
        count -= isAnswered && !answered ? 1 : 0;
        holding = held;
        answered |= isAnswered;
        changed.signalAll();
      } finally {
        lock.unlock();
      }
    }
  }

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  // Guarded by lock.
  private int count;
  private int holdingCount;

  /** Waits until another entry may be made. */
  void awaitRoom() throws InterruptedException {
    lock.lockInterruptibly();
    try {
      while (count >= MAX || holdingCount > 0) {
        changed.await();
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Adds an entry.
   *
   * @param holding whether the next one waits for it
   */
  Entry add(boolean holding) {
    lock.lock();
    try {
      count++;
      holdingCount += holding ? 1 : 0;
      return new Entry(holding);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Waits until all entries are answered.
   *
   * @param deadlineNanos on the clock of {@link System#nanoTime()}
   * @return false if the deadline has passed before that
   */
  boolean awaitNone(long deadlineNanos) throws InterruptedException {
    lock.lockInterruptibly();
    try {
      long left = deadlineNanos - System.nanoTime();
      while (count > 0 && left > 0) {
        left = changed.awaitNanos(left);
      }
      return count == 0;
    } finally {
      lock.unlock();
    }
  }
}
