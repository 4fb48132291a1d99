package io.metastore.core.count;

import io.metastore.core.compact.Compactor;
import io.metastore.core.mvcc.Change;
import io.metastore.core.mvcc.KnownCounts;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.StoreState;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.LogLine;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Background task that keeps the count index near the newest revision, in {@link CountStep}s.
 *
 * <p>{@link CountPace} decides when a step begins. A compaction or a new store starts one at once.
 *
 * <p>Thread-safe. One thread runs the steps.
 */
public final class CountIndexer {
  private static final Logger LOG = LoggerFactory.getLogger(CountIndexer.class);

  private final Supplier<PublishedView> views;
  private final LongSupplier nanoTime;
  private final CountLimits limits;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition needed = lock.newCondition();
  // Guarded by lock, as are all fields below.
  private StoreState newest;
  // Stands for the store, because a snapshot that replaces the store brings a new cache.
  private KnownCounts store;
  private final CountPace pace;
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
    pace = new CountPace(nanoTime.getAsLong());
    try (PublishedView view = views.get()) {
      newest = view.state();
      store = view.knownCounts();
    }
  }

  /** Starts the steps as a task of a scope. */
  public void start(TaskScope scope, Compactor.Applier applier) {
    // A platform thread: engine calls would pin a virtual thread's carrier.
    scope.forkPlatform("count", scope.outlastingDamage(() -> run(applier)));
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
      boolean wanted = pace.isStepWanted();
      // A mirror lists no changes, and has no index.
      boolean unlisted =
          published.isEmpty() && state.revision() != newest.revision() && !state.isMirror();
      pace.wrote(unlisted ? CountPace.CHANGES_MAX : published.size());
      urgent |=
          !view.knownCounts().equals(store)
              || state.compactedRevision() != newest.compactedRevision()
              || state.isMirror() != newest.isMirror();
      store = view.knownCounts();
      newest = state;
      if (urgent || pace.isStepDue() || (!wanted && pace.isStepWanted())) {
        needed.signal();
      }
    } finally {
      lock.unlock();
    }
  }

  private void run(Compactor.Applier applier) throws InterruptedException, ExecutionException {
    boolean complete = false;
    boolean building = false;
    while (true) {
      awaitWork(complete);
      long started = nanoTime.getAsLong();
      CountStep step;
      KnownCounts source;
      boolean exists;
      long keys;
      try (PublishedView view = views.get()) {
        step = CountStep.next(view, limits);
        source = view.knownCounts();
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
        LogLine.info(LOG).addKeyValue("keys", keys).log("count index built");
      }
      building = !exists || (building && !complete);
      pause(step, stepNanos);
    }
  }

  private void awaitWork(boolean complete) throws InterruptedException {
    lock.lockInterruptibly();
    try {
      while (complete && !urgent && !pace.isStepWanted()) {
        needed.await();
      }
      pace.stepStarted(nanoTime.getAsLong());
      urgent = false;
    } finally {
      lock.unlock();
    }
  }

  private void pause(CountStep step, long stepNanos) throws InterruptedException {
    lock.lockInterruptibly();
    try {
      long left = pace.pauseNanos(step, stepNanos);
      while (left > 0 && !urgent && !pace.isStepDue()) {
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
