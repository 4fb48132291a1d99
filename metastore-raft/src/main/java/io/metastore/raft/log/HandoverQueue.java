package io.metastore.raft.log;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.ToLongFunction;

/**
 * Bounded queue between many writers and one reader. After a close it accepts no more elements. The
 * reader still gets the remaining ones, and then an empty list, which ends its loop.
 *
 * <p>Thread-safe. Closing twice is harmless.
 */
public final class HandoverQueue<T> {
  /** Result of {@link #offer}. */
  public enum Offer {
    /** The element is in the queue. */
    ACCEPTED,
    /** The queue has no room. */
    FULL,
    /** The queue is closed. */
    CLOSED
  }

  private final int capacity;
  private final ToLongFunction<T> weight;
  private final long weightMax;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition notEmpty = lock.newCondition();
  private final Condition notFull = lock.newCondition();
  // Guarded by lock, like the fields below.
  private final Deque<T> elements = new ArrayDeque<>();
  private long waitingWeight;
  private boolean closed;

  /** Creates a queue that is bounded by the number of elements only. */
  public HandoverQueue(int capacity) {
    this(capacity, element -> 0, Long.MAX_VALUE);
  }

  /**
   * Creates a queue that is bounded by the number and the total weight of its elements.
   *
   * @param weight weight of an element; constant and not negative
   * @param weightMax maximum total weight; a single element may exceed it
   */
  public HandoverQueue(int capacity, ToLongFunction<T> weight, long weightMax) {
    if (capacity < 1) {
      throw new IllegalArgumentException("capacity must be at least 1: " + capacity);
    }
    this.capacity = capacity;
    this.weight = weight;
    this.weightMax = weightMax;
  }

  /** Adds an element if there is room, without waiting. */
  public Offer offer(T element) {
    lock.lock();
    try {
      if (closed) {
        return Offer.CLOSED;
      }
      if (!hasRoom(element)) {
        return Offer.FULL;
      }
      add(element);
      return Offer.ACCEPTED;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Adds an element. Waits for room.
   *
   * @return false if the queue is closed
   */
  public boolean put(T element) throws InterruptedException {
    lock.lockInterruptibly();
    try {
      while (!closed && !hasRoom(element)) {
        notFull.await();
      }
      if (closed) {
        return false;
      }
      add(element);
      return true;
    } finally {
      lock.unlock();
    }
  }

  private boolean hasRoom(T element) {
    return elements.isEmpty()
        || (elements.size() < capacity && waitingWeight + weight.applyAsLong(element) <= weightMax);
  }

  private void add(T element) {
    elements.addLast(element);
    waitingWeight += weight.applyAsLong(element);
    // The one reader waits only if the queue was empty.
    if (elements.size() == 1) {
      notEmpty.signal();
    }
  }

  /**
   * Takes the oldest elements. Waits until there is at least one.
   *
   * @param countMax maximum number of elements
   * @param takenWeightMax maximum total weight; the first element may exceed it
   * @return empty if the queue is closed and has no more elements
   */
  public List<T> take(int countMax, long takenWeightMax) throws InterruptedException {
    lock.lockInterruptibly();
    try {
      while (elements.isEmpty()) {
        if (closed) {
          return List.of();
        }
        notEmpty.await();
      }
      List<T> taken = new ArrayList<>(Math.min(countMax, elements.size()));
      long takenWeight = 0;
      while (!elements.isEmpty() && taken.size() < countMax) {
        long next = weight.applyAsLong(elements.getFirst());
        if (takenWeight + next > takenWeightMax && !taken.isEmpty()) {
          break;
        }
        takenWeight += next;
        taken.add(elements.removeFirst());
      }
      waitingWeight -= takenWeight;
      notFull.signalAll();
      return taken;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Closes the queue and takes all remaining elements. They are returned, not passed to a callback,
   * so that the caller processes them without the queue's lock.
   */
  public List<T> closeAndDrain() {
    lock.lock();
    try {
      close();
      List<T> left = List.copyOf(elements);
      elements.clear();
      waitingWeight = 0;
      return left;
    } finally {
      lock.unlock();
    }
  }

  /** Returns true if the queue accepts no more elements. */
  public boolean isClosed() {
    lock.lock();
    try {
      return closed;
    } finally {
      lock.unlock();
    }
  }

  /** Accepts no more elements. Those in the queue can still be taken. */
  public void close() {
    lock.lock();
    try {
      closed = true;
      notEmpty.signalAll();
      notFull.signalAll();
    } finally {
      lock.unlock();
    }
  }
}
