package io.metastore.raft.log;

import io.metastore.core.consensus.Backlog;
import io.metastore.core.fair.FairQueue;
import io.metastore.core.fair.FairQueue.Queued;
import io.metastore.core.fair.Flow;
import io.metastore.core.fair.Holdings;
import io.metastore.core.fair.Ticket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Bounded queue between any threads and the one loop that empties it (ADR 66).
 *
 * <p><b>A batch is what has arrived while its stage was busy.</b> No batch waits for a time, or for
 * a caller. A batch stays in the queue's {@link Window} until it is answered, and a full window
 * holds the next batch back.
 *
 * <p>The queue reports its changes, and the stage's {@link Wakeup} decides whether the stage runs.
 *
 * <p>Thread-safe. Only {@link #awaitAnswered} blocks. Closing twice is harmless.
 */
public final class StageQueue<T> {
  /** Maximum number of elements in a batch. More would not make the batches fewer. */
  public static final int COUNT_MAX = 1024;

  /** Maximum size of a batch in bytes, unless a single element is larger. */
  public static final long BYTES_MAX = 1L << 20;

  /** Elements of this mean size cost more than a batch does, so few of them make a full batch. */
  private static final long LARGE_ELEMENT_BYTES = 64 << 10;

  /** Size of a full batch of such elements. */
  private static final long LARGE_BATCH_BYTES = 256 << 10;

  /** More batches in flight add little to the rate, and each delays the other callers. */
  private static final int OVERLAPPING_MAX = 2;

  /** Bytes of a short batch for one sender, unless its one element is larger. */
  static final long SHORT_BYTES = 128 << 10;

  /** Elements of a short batch for one sender. Small ones cost more than their bytes. */
  static final int SHORT_COUNT = 128;

  /** A connection with no more waiting bytes needs a short wait rather than a high rate. */
  private static final long LIGHT_BYTES_MAX = 16 << 10;

  /** Number of short batches after a light connection has waited beside another one. */
  static final int SHORT_BATCHES = 64;

  private record Element<T>(T value, Flow flow, long bytes) {}

  /** Result of {@link #offer}. */
  public enum Offer {
    /** The element is in the queue. */
    ACCEPTED,
    /** The queue has no room. */
    FULL,
    /** The queue is closed. */
    CLOSED
  }

  /**
   * Elements that pass the stage together.
   *
   * @param elements each flow's oldest first; the list is the stage's own
   * @param answered completed by the stage when the batch has its answer or is given up, which
   *     makes room in the window
   */
  public record Batch<T>(List<T> elements, CompletableFuture<Void> answered) {}

  private final int capacity;
  private final ToLongFunction<T> size;
  private final long capacityBytes;
  private final Runnable changed;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition ending = lock.newCondition();
  // Guarded by lock, like the fields below.
  private final FairQueue<Element<T>> waiting = new FairQueue<>();
  private final Window window = new Window();
  private int pauses;
  private int shortBatches;
  // These three are read without the lock.
  private volatile boolean ready;
  private volatile boolean full;
  private volatile boolean closed;

  /**
   * Creates a queue.
   *
   * @param capacity maximum number of waiting elements, at least 1
   * @param size size of an element in bytes; constant
   * @param capacityBytes maximum size of the waiting elements; a single one may exceed it
   * @param changed called without the queue's lock, after each change that leaves it ready or
   *     closed
   */
  public StageQueue(int capacity, ToLongFunction<T> size, long capacityBytes, Runnable changed) {
    this.capacity = capacity;
    this.size = size;
    this.capacityBytes = capacityBytes;
    this.changed = changed;
  }

  /** Returns true if an element waits, and neither the window nor a pause holds it back. */
  public boolean isReady() {
    return ready;
  }

  /** Returns true if the next batch would gain nothing by growing, and at most one is in flight. */
  boolean hasFullBatch() {
    return full;
  }

  /** Returns true if the queue accepts no more elements. */
  public boolean isClosed() {
    return closed;
  }

  /** Adds an element if there is room. */
  public Offer offer(T element) {
    return offer(element, Ticket.MEMBER.flow(), false);
  }

  /**
   * Adds an element.
   *
   * @param always true to add it even if there is no room
   */
  Offer offer(T element, Flow flow, boolean always) {
    long bytes = size.applyAsLong(element);
    return change(
        () -> {
          if (closed) {
            return Offer.CLOSED;
          }
          if (!always && !hasRoom(flow, bytes)) {
            return Offer.FULL;
          }
          if (shortBatches < SHORT_BATCHES && isLightBesideOthers(flow, bytes)) {
            shortBatches = SHORT_BATCHES;
          }
          waiting.add(flow, new Element<>(element, flow, bytes), bytes);
          return Offer.ACCEPTED;
        });
  }

  private boolean isLightBesideOthers(Flow flow, long bytes) {
    Queued own = waiting.ofConnection(flow);
    return own.count() < waiting.queued().count() && own.cost() + bytes <= LIGHT_BYTES_MAX;
  }

  /** One connection may fill the capacity. The room that it leaves to others comes on top. */
  private boolean hasRoom(Flow flow, long bytes) {
    return waiting.isEmpty()
        || (fits(flow, Queued::count, 1, capacity)
            && fits(flow, Queued::cost, bytes, capacityBytes));
  }

  private boolean fits(Flow flow, ToLongFunction<Queued> measure, long more, long limit) {
    long excess = measure.applyAsLong(waiting.queued()) + more - limit;
    if (excess <= 0) {
      return true;
    }
    long ofCaller =
        Holdings.counted(
                measure.applyAsLong(waiting.ofUser(flow)),
                measure.applyAsLong(waiting.ofCaller(flow)))
            + more;
    long ofConnection = measure.applyAsLong(waiting.ofConnection(flow)) + more;
    return (double) excess + Holdings.spared(ofCaller, ofConnection)
        <= Holdings.spared(limit, limit);
  }

  /** Takes the oldest element, for a loop that is done with each element before the next. */
  public Optional<T> poll() {
    return ready ? change(() -> Optional.ofNullable(ready ? next() : null)) : Optional.empty();
  }

  /** Takes the next batch; empty unless the queue is ready. */
  public Optional<Batch<T>> pollBatch() {
    return ready ? change(() -> Optional.ofNullable(ready ? nextBatch() : null)) : Optional.empty();
  }

  private T next() {
    var first = Objects.requireNonNull(waiting.peek());
    waiting.take(first);
    return first.item().value();
  }

  private Batch<T> nextBatch() {
    List<T> elements = new ArrayList<>();
    Map<Object, Long> senders = new HashMap<>();
    Queued all = waiting.queued();
    boolean shortened = shortBatches > 0 && (all.cost() > SHORT_BYTES || all.count() > SHORT_COUNT);
    long bytes = 0;
    while (!waiting.isEmpty() && elements.size() < COUNT_MAX) {
      Element<T> next = Objects.requireNonNull(waiting.peek()).item();
      // Small writes count by connection: short batches of them would lower the rate of a pool.
      Object sender = next.bytes() > LIGHT_BYTES_MAX ? next.flow().userOrCaller() : next.flow();
      long counted = Math.max(next.bytes(), SHORT_BYTES / SHORT_COUNT);
      long own = shortened ? senders.merge(sender, counted, Long::sum) : 0;
      if (own > Math.max(SHORT_BYTES, next.bytes())
          || (!elements.isEmpty() && bytes + next.bytes() > BYTES_MAX)) {
        break;
      }
      elements.add(next());
      bytes += next.bytes();
    }
    shortBatches = Math.max(0, shortBatches - 1);
    Window.Slot slot = window.add(bytes);
    Batch<T> batch = new Batch<>(elements, new CompletableFuture<>());
    var _ = batch.answered().thenRun(() -> update(slot::answered));
    return batch;
  }

  /** Holds the elements back until a future has completed, normally or not. */
  void pauseUntil(CompletableFuture<?> resumed) {
    update(() -> pauses++);
    var _ = resumed.whenComplete((done, failure) -> update(() -> pauses--));
  }

  private void update(Runnable change) {
    var _ =
        change(
            () -> {
              change.run();
              return true;
            });
  }

  private <R> R change(Supplier<R> change) {
    R result;
    boolean reported;
    lock.lock();
    try {
      result = change.get();
      ready = !waiting.isEmpty() && pauses == 0 && window.isOpen();
      full =
          ready && shortBatches == 0 && isFull(waiting.queued()) && window.size() < OVERLAPPING_MAX;
      reported = ready || closed;
      if (closed) {
        ending.signalAll();
      }
    } finally {
      lock.unlock();
    }
    if (reported) {
      changed.run();
    }
    return result;
  }

  private static boolean isFull(Queued queued) {
    return queued.cost() >= BYTES_MAX
        || queued.cost() >= Math.max(LARGE_BATCH_BYTES, queued.count() * LARGE_ELEMENT_BYTES);
  }

  /** Returns the waiting elements. */
  List<T> waiting() {
    lock.lock();
    try {
      return waiting.items().stream().map(Element::value).toList();
    } finally {
      lock.unlock();
    }
  }

  /** Returns the size of the waiting elements. */
  Backlog backlog(String name) {
    lock.lock();
    try {
      return new Backlog(name, waiting.queued().cost(), capacityBytes);
    } finally {
      lock.unlock();
    }
  }

  /** Accepts no more elements. Those in the queue can still be taken. */
  public void close() {
    update(() -> closed = true);
  }

  /** Closes the queue, and takes all remaining elements. */
  public List<T> closeAndDrain() {
    return change(
        () -> {
          closed = true;
          List<T> rest = new ArrayList<>();
          while (!waiting.isEmpty()) {
            rest.add(next());
          }
          return rest;
        });
  }

  /** Waits until a closed queue is empty and all batches are answered. Returns false if not yet. */
  boolean awaitAnswered(long nanos) throws InterruptedException {
    lock.lockInterruptibly();
    try {
      long left = nanos;
      while (!isAnswered() && left > 0) {
        left = ending.awaitNanos(left);
      }
      return isAnswered();
    } finally {
      lock.unlock();
    }
  }

  private boolean isAnswered() {
    return closed && waiting.isEmpty() && window.isEmpty();
  }
}
