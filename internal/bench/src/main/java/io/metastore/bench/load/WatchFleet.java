package io.metastore.bench.load;

import io.metastore.bench.client.Connection;
import io.metastore.bench.client.EtcdMethod;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.task.TaskScope;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntFunction;
import java.util.function.IntToLongFunction;
import java.util.function.LongSupplier;
import org.HdrHistogram.AbstractHistogram;
import org.HdrHistogram.AtomicHistogram;

/**
 * Watchers of a run, with the number and the delays of their events.
 *
 * <p>The readers of the streams report events on their event loops. The main thread waits.
 */
public final class WatchFleet {
  private static final String MISSED = "event missed";
  private static final String SURPLUS = "event of no acknowledged put";
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final WatchPlan plan;
  private final List<WatchReader> readers = new ArrayList<>();
  private final AtomicHistogram delays = Tally.histogram();
  private final LongAdder delivered = new LongAdder();
  private final LongAdder withoutPrevious = new LongAdder();
  private final AtomicInteger created = new AtomicInteger();
  private final ErrorCounts errors = new ErrorCounts();
  private volatile long lastNanos = System.nanoTime();

  private WatchFleet(WatchPlan plan) {
    this.plan = plan;
  }

  /** Requests all watches. Stream i is on connection i modulo their number. */
  public static WatchFleet open(WatchPlan plan, List<Connection> connections) {
    return open(plan, connections, watcher -> WatchCreateRequest.newBuilder());
  }

  /** Requests all watches, each with the options that a function returns for its watcher. */
  static WatchFleet open(
      WatchPlan plan,
      List<Connection> connections,
      IntFunction<WatchCreateRequest.Builder> options) {
    WatchFleet fleet = new WatchFleet(plan);
    for (int stream = 0; stream < plan.streams(); stream++) {
      int watchers = plan.watchersOn(stream);
      WatchReader reader = new WatchReader(fleet, watchers);
      fleet.readers.add(reader);
      Connection.Stream requests =
          connections.get(stream % connections.size()).open(EtcdMethod.WATCH, reader);
      List<byte[]> creates = new ArrayList<>(watchers);
      for (int i = 0; i < watchers; i++) {
        creates.add(plan.create(stream, i, options));
      }
      requests.send(creates);
    }
    return fleet;
  }

  void created() {
    created.incrementAndGet();
    lastNanos = System.nanoTime();
  }

  void delay(long nanos) {
    delays.recordValue(Math.clamp(nanos, 0, Tally.LATENCY_MAX_NANOS));
  }

  void delivered(WatchMessage message, long atNanos) {
    withoutPrevious.add(message.withoutPrevious());
    lastNanos = atNanos;
    // Last, because the main thread reads the other figures when this one is complete.
    delivered.add(message.events());
  }

  /** Counts the events of overwritten keys that had no {@code prev_kv} as errors. */
  void checkPrevious() {
    if (withoutPrevious.sum() > 0) {
      errors.add("event without prev_kv", withoutPrevious.sum());
    }
  }

  void failed(String text) {
    errors.add(text);
  }

  /** Waits until all watches are created; returns false after a failure or a long silence. */
  public boolean awaitCreated(Duration silenceMax, Progress progress) throws InterruptedException {
    return await(plan.all(), created::get, silenceMax, progress);
  }

  /** Waits until this many events have arrived; returns false after a failure or a long silence. */
  public boolean awaitEvents(long events, Duration silenceMax, Progress progress)
      throws InterruptedException {
    return await(events, delivered::sum, silenceMax, progress);
  }

  private boolean await(long wanted, LongSupplier got, Duration silenceMax, Progress progress)
      throws InterruptedException {
    long start = System.nanoTime();
    try {
      while (got.getAsLong() < wanted) {
        long now = System.nanoTime();
        if (errors.total() > 0 || now - Math.max(start, lastNanos) > silenceMax.toNanos()) {
          return false;
        }
        progress.show(got.getAsLong(), errors.total(), now - start);
        // Polled, as a signal for each of a million events per second would cost too much.
        TaskScope.pause(POLL_NANOS);
      }
      return true;
    } finally {
      progress.clear();
    }
  }

  /** Counts missing and surplus events as errors. No event may arrive meanwhile. */
  public void checkCounts(WatchedPuts puts) {
    checkCounts(watcher -> puts.acknowledged(plan.blockOf(watcher)));
  }

  /** Does the same, with the number of events that each watcher that is not idle must have. */
  void checkCounts(IntToLongFunction events) {
    for (int watcher = 0; watcher < plan.all(); watcher++) {
      boolean idle = watcher >= plan.watchers();
      long expected = idle ? 0 : events.applyAsLong(watcher);
      long got = readers.get(watcher % plan.streams()).count(watcher / plan.streams());
      if (got < expected) {
        errors.add(MISSED, expected - got);
      } else if (got > expected) {
        errors.add(SURPLUS, got - expected);
      }
    }
  }

  /** Discards the delays so far. No event may arrive meanwhile. */
  public void resetDelays() {
    delays.reset();
  }

  /**
   * Returns the times from sending a put to the arrival of each of its events. The result is a
   * copy, because events may still arrive after a failure.
   */
  public AbstractHistogram delays() {
    return delays.copy();
  }

  /** Returns the number of events so far. */
  public long events() {
    return delivered.sum();
  }

  /** Returns the arrival time of the last event, by {@link System#nanoTime}. */
  public long lastNanos() {
    return lastNanos;
  }

  /** Returns the number of errors so far for each error text. */
  public SortedMap<String, Long> errors() {
    return errors.byText();
  }
}
