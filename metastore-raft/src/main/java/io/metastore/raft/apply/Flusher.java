package io.metastore.raft.apply;

import io.metastore.api.storage.StorageEngine;
import io.metastore.core.apply.PublishedViews;
import io.metastore.core.mvcc.StoreState;
import io.metastore.core.task.Pace;
import io.metastore.core.task.Signals;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.LogLine;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Task that flushes the engine from time to time, so that the log up to that point can be purged
 * and a restart replays few entries. It flushes after a fixed amount of log, in which each entry
 * counts with a fixed size besides its own. It spends about a tenth of the time on flushes, because
 * the cost of a flush may grow with the size of the store.
 *
 * <p>The limit of the log comes before that share: no pause outlasts {@link #PAUSE_BYTES_MAX} of
 * log. The cost of a flush may also grow with the log before it. Each pause would then be longer
 * than the last, and so would the log.
 *
 * <p>Thread-safe.
 */
public final class Flusher {
  private static final Logger LOG = LoggerFactory.getLogger(Flusher.class);

  /** Amount of log after which the engine is flushed, in bytes. */
  public static final long FLUSH_BYTES = 64L << 20;

  /**
   * Bytes that each entry counts besides its own size, because the replay of a small entry takes
   * time too, and a member serves no client before it has replayed all. So a restart replays about
   * 10 000 entries at most.
   */
  public static final long ENTRY_BYTES = 6 << 10;

  /**
   * Size of the entries since the last flush began that ends the pause. The log has two such
   * intervals and what arrives during a flush, which together should fit into its limit.
   */
  static final long PAUSE_BYTES_MAX = LogRetention.BYTES_MAX / 8 * 3;

  /** Longest time of the last flush with which the close flushes again for a faster next start. */
  private static final Duration LAST_FLUSH_MAX = Duration.ofSeconds(1);

  /** Length of the pause after a flush, as a multiple of the flush's time. */
  private static final int PAUSE_FACTOR = 9;

  private final StorageEngine engine;
  private final PublishedViews views;
  private final AtomicLong unflushedBytes = new AtomicLong();
  private final AtomicLong loggedBytes = new AtomicLong();
  // Without the fixed sizes, and since the loop's own last flush, because only that purges the log.
  private final AtomicLong intervalBytes = new AtomicLong();
  private final Semaphore due = new Signals();
  private final Semaphore overdue = new Signals();
  // Never goes back.
  private final AtomicReference<StoreState> flushed;
  private volatile long lastFlushNanos;
  // Belongs to the apply loop.
  private boolean sealed;

  /** Creates a flusher without starting it. */
  public Flusher(StorageEngine engine, PublishedViews views) {
    this.engine = engine;
    this.views = views;
    // The contents of a newly opened engine came from its disk.
    this.flushed = new AtomicReference<>(views.state());
    this.sealed = views.state().isSealed();
  }

  /**
   * Starts the loop as a task of a scope.
   *
   * @param purge called after each flush with the log index up to which the engine is durable
   */
  public void start(TaskScope scope, LongConsumer purge) {
    start(scope, purge, new Pace(PAUSE_FACTOR, LAST_FLUSH_MAX));
  }

  void start(TaskScope scope, LongConsumer purge, Pace pace) {
    // A platform thread: a flush is one long native call.
    scope.forkPlatform("flush", () -> flushLoop(purge, pace));
  }

  /** Returns the state up to which the engine is durable. */
  public StoreState flushed() {
    return flushed.get();
  }

  /** Returns the size of all log entries since the start, each with its fixed size. */
  public long loggedBytes() {
    return loggedBytes.get();
  }

  /** Returns the part of {@link #loggedBytes} since the last flush. */
  public long unflushedBytes() {
    return unflushedBytes.get();
  }

  /** Called when the engine was replaced by one that holds this state durably. */
  public void engineReplaced(StoreState state) {
    unflushedBytes.set(0);
    advance(state);
  }

  private void advance(StoreState state) {
    var _ =
        flushed.accumulateAndGet(
            state,
            (before, reached) -> reached.appliedIndex() > before.appliedIndex() ? reached : before);
  }

  /** Called by the apply loop after each drain, with the number and the size of its log entries. */
  void applied(int entries, long logBytes) {
    long added = entries * ENTRY_BYTES + logBytes;
    loggedBytes.addAndGet(added);
    long unflushed = unflushedBytes.addAndGet(added);
    // Only the drain that passes the limit requests a flush, which covers those that follow.
    if (unflushed >= FLUSH_BYTES && unflushed - added < FLUSH_BYTES) {
      request();
    }
    long interval = intervalBytes.addAndGet(logBytes);
    if (interval >= PAUSE_BYTES_MAX && interval - logBytes < PAUSE_BYTES_MAX) {
      overdue.release();
      request();
    }
    // After a crash, a store that still looks sealed would give way to a restore of the archive.
    boolean wasSealed = sealed;
    sealed = views.state().isSealed();
    if (wasSealed && !sealed) {
      request();
    }
  }

  /**
   * Called when a purge has removed much data, which takes memory until the next flush.
   *
   * @param awaited true if the removal must be durable when this returns
   */
  public void removed(boolean awaited) {
    if (awaited) {
      flush();
    }
    // Also after that flush, because the loop purges the log.
    request();
  }

  /** Requests a flush, after which the log is purged. Does not wait for it. */
  public void request() {
    if (due.availablePermits() == 0) {
      due.release();
    }
  }

  private void flushLoop(LongConsumer purge, Pace pace) throws InterruptedException {
    while (true) {
      due.acquire();
      // In this order, so that no signal for the next interval is lost.
      overdue.drainPermits();
      intervalBytes.set(0);
      flush();
      purge.accept(flushed.get().appliedIndex());
      var _ = overdue.tryAcquire(pace.pauseNanos(lastFlushNanos), TimeUnit.NANOSECONDS);
    }
  }

  /** Makes everything durable that was applied before the call. */
  public void flush() {
    unflushedBytes.set(0);
    StoreState reached = views.state();
    long started = System.nanoTime();
    engine.flush();
    lastFlushNanos = System.nanoTime() - started;
    advance(reached);
    LogLine.debug(LOG)
        .addKeyValue("applied-index", reached.appliedIndex())
        .addKeyValue("took-ms", TimeUnit.NANOSECONDS.toMillis(lastFlushNanos))
        .log("engine flushed");
  }

  /** Flushes before the engine is closed, unless that takes long: the log has all entries. */
  public void flushAtClose() {
    if (unflushedBytes.get() > 0 && lastFlushNanos < LAST_FLUSH_MAX.toNanos()) {
      flush();
    }
  }
}
