package io.metastore.core.count;

import io.metastore.core.compact.Compactor;
import io.metastore.core.mvcc.Change;
import io.metastore.core.mvcc.KnownCounts;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.StoreState;
import io.metastore.core.task.TaskScope;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Background task that keeps the count index near the newest revision, in {@link CountStep}s.
 *
 * <p>It runs when enough changes have been published, and at once when a purge waits for it. After
 * each step it pauses for a multiple of the step's time, which grows with the rate of writes: the
 * index is built quickly on a quiet member, and takes a thirtieth of a processor on a busy one.
 *
 * <p>Thread-safe. One thread runs the steps.
 */
public final class CountIndexer {
  private static final Logger LOG = LoggerFactory.getLogger(CountIndexer.class);

  /** Number of changes that start a step. A reader passes as many entries of LOG. */
  private static final int CHANGES_MIN = 512;

  /** Changes per second for each multiple of a step's time in the pause. */
  private static final long RATE_PER_PAUSE = 500;

  private static final long PAUSE_FACTOR_MAX = 30;
  private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

  /** Shortest time between rounds of steps, each of which also costs the apply thread a commit. */
  private static final long ROUND_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(100);

  private final Supplier<PublishedView> views;
  private final LongSupplier nanoTime;
  private final CountLimits limits;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition needed = lock.newCondition();
  // Guarded by lock, as are all fields below.
  private StoreState newest;
  // Stands for the store, because a snapshot that replaces the store brings a new cache.
  private KnownCounts store;
  // Number of changes since the last step began.
  private long changes;
  private boolean urgent = true;

  /**
   * Creates an indexer. {@link #start} starts it.
   *
   * @param views returns the newest published view, which the indexer closes
   * @param nanoTime a monotonic clock
   */
  public CountIndexer(Supplier<PublishedView> views, LongSupplier nanoTime, CountLimits limits) {
    this.views = views;
    this.nanoTime = nanoTime;
    this.limits = limits;
    try (PublishedView view = views.get()) {
      newest = view.state();
      store = view.knownCounts();
    }
  }

  /** Starts the steps as a task of a scope. */
  public void start(TaskScope scope, Compactor.Applier applier) {
    // A platform thread: engine calls would pin a virtual thread's carrier.
    scope.forkPlatform("count", () -> run(applier));
  }

  /**
   * Called on the apply thread for every published view.
   *
   * @param published the changes since the last view; empty if there are too many to list
   */
  public void published(PublishedView view, List<Change> published) {
    StoreState state = view.state();
    lock.lock();
    try {
      boolean waiting = changes < CHANGES_MIN;
      boolean unlisted = published.isEmpty() && state.revision() != newest.revision();
      changes += unlisted ? CHANGES_MIN : published.size();
      urgent |=
          !view.knownCounts().equals(store)
              || state.compactedRevision() != newest.compactedRevision()
              || state.isMirror() != newest.isMirror();
      store = view.knownCounts();
      newest = state;
      if (urgent || (waiting && changes >= CHANGES_MIN)) {
        needed.signal();
      }
    } finally {
      lock.unlock();
    }
  }

  private void run(Compactor.Applier applier) throws InterruptedException, ExecutionException {
    long lastStarted = nanoTime.getAsLong();
    boolean complete = false;
    boolean building = false;
    while (true) {
      long folded = awaitWork(complete);
      long started = nanoTime.getAsLong();
      CountStep step;
      KnownCounts source;
      boolean blocksPurge;
      boolean exists;
      long keys;
      try (PublishedView view = views.get()) {
        step = CountStep.next(view, limits);
        source = view.knownCounts();
        blocksPurge = !CountIndex.allowsPurge(view);
        exists = CountIndex.of(view.view()).isPresent();
        keys = view.keys();
      }
      long stepNanos = nanoTime.getAsLong() - started;
      if (!step.batch().isEmpty()
          && !applier.applyMaintenance(step.batch(), () -> isStore(source)).get()) {
        return;
      }
      complete = step.complete();
      if (building && exists && complete) {
        LOG.atInfo().addKeyValue("keys", keys).log("count index built");
      }
      building = !exists || (building && !complete);
      long rate = TimeUnit.SECONDS.toNanos(folded) / Math.max(1, started - lastStarted);
      lastStarted = started;
      long factor = blocksPurge ? 1 : Math.clamp(rate / RATE_PER_PAUSE, 1, PAUSE_FACTOR_MAX);
      pause(Math.clamp(factor * stepNanos, complete ? ROUND_NANOS_MIN : 0, PAUSE_NANOS_MAX));
    }
  }

  /** Waits for the need of a step. Returns the number of changes since the last step. */
  private long awaitWork(boolean complete) throws InterruptedException {
    lock.lockInterruptibly();
    try {
      while (complete && !urgent && changes < CHANGES_MIN) {
        needed.await();
      }
      long since = changes;
      changes = 0;
      urgent = false;
      return since;
    } finally {
      lock.unlock();
    }
  }

  private void pause(long nanos) throws InterruptedException {
    lock.lockInterruptibly();
    try {
      for (long left = nanos; left > 0 && !urgent; ) {
        left = needed.awaitNanos(left);
      }
    } finally {
      lock.unlock();
    }
  }

  private boolean isStore(KnownCounts source) {
    lock.lock();
    try {
      return source.equals(store);
    } finally {
      lock.unlock();
    }
  }
}
