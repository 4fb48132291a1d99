package io.metastore.core.count;

import io.metastore.api.storage.WriteBatch;
import io.metastore.core.index.LogFollower;
import io.metastore.core.mvcc.Change;
import io.metastore.core.mvcc.KnownCounts;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.StoreState;
import io.metastore.protocol.logging.LogLine;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Background task that keeps the count index near the newest revision, in {@link CountStep}s.
 *
 * <p>{@link CountPace} decides when a step begins. A compaction or a new store starts one at once.
 *
 * <p>Thread-safe. One thread runs the steps.
 */
public final class CountIndexer extends LogFollower {
  private static final Logger LOG = LoggerFactory.getLogger(CountIndexer.class);

  private final LongSupplier nanoTime;
  private final CountLimits limits;
  // These four belong to the task. The first three describe the last step, and its view.
  private @Nullable CountStep last;
  private boolean exists;
  private long keys;
  private boolean building;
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
    super("count", views, nanoTime);
    this.nanoTime = nanoTime;
    this.limits = limits;
    pace = new CountPace(nanoTime.getAsLong());
    try (PublishedView view = views.get()) {
      newest = view.state();
      store = view.knownCounts();
    }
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

  @Override
  protected void awaitStep() throws InterruptedException {
    CountStep step = last;
    last = null;
    if (step != null) {
      if (building && exists && step.complete()) {
        LogLine.info(LOG).addKeyValue("keys", keys).log("count index built");
      }
      building = !exists || (building && !step.complete());
      pause(step);
    }
    awaitWork(step != null && step.complete());
  }

  @Override
  protected WriteBatch step(PublishedView view, boolean continued) {
    exists = CountIndex.of(view.view()).isPresent();
    keys = view.keys();
    last = CountStep.next(view, limits);
    return last.batch();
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

  private void pause(CountStep step) throws InterruptedException {
    lock.lockInterruptibly();
    try {
      long left = pace.pauseNanos(step, stepNanos());
      while (left > 0 && !urgent && !pace.isStepDue()) {
        left = needed.awaitNanos(left);
      }
    } finally {
      lock.unlock();
    }
  }
}
