package io.metastore.core.compact;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.storage.WriteBatch;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.ReadState;
import io.metastore.core.mvcc.StoreState;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.LogLine;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Background removal of the data that compactions made unreadable. It works in {@linkplain
 * PurgeStep bounded steps}: each is computed on a published view and committed by the apply thread.
 * {@link PurgePace} leaves the machine to the writers, but keeps the removal ahead of them. After a
 * restart the removal continues after the last committed step.
 *
 * <p>Thread-safe. One thread runs the steps.
 */
public final class Compactor {
  /** Access to the apply thread. */
  @FunctionalInterface
  public interface Applier {
    /**
     * Commits a batch that changes nothing readable.
     *
     * @param wanted called on the apply thread just before the commit; if it returns false, the
     *     batch is dropped
     * @return true as soon as the batch is committed and published, or dropped; false if the node
     *     stops before that
     */
    CompletableFuture<Boolean> applyMaintenance(WriteBatch batch, BooleanSupplier wanted);
  }

  /** Listener for complete purges. */
  @FunctionalInterface
  public interface Removal {
    /**
     * Called by the compactor's thread when the data that a mark made unreadable has been removed,
     * if there was any. The engine can now free its space.
     *
     * @param awaited true if a caller waits for the purge. The removal must then be durable when
     *     this method returns, because otherwise a restart would repeat it
     */
    void done(boolean awaited);
  }

  private static final Logger LOG = LoggerFactory.getLogger(Compactor.class);

  /** Largest ratio of the pause after a step to the time of the step, while there are writes. */
  private static final int PAUSE_FACTOR =
      Math.max(1, Integer.getInteger("metastore.compaction.rest", 60));

  /** Pause before a purge that is not allowed yet is tried again. */
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private final Supplier<PublishedView> views;
  private final LongSupplier nanoTime;
  private final Predicate<ReadState> allowed;
  private final LongSupplier storeBytes;
  // Replaced with the store, whose contents may have been wrong.
  private volatile CompactionHashes hashes;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition marked = lock.newCondition();
  private final Condition stepDue = lock.newCondition();
  // Guarded by lock, as are all fields below.
  private final TreeMap<Long, List<CompletableFuture<Void>>> waiting = new TreeMap<>();
  private long mark;
  private long done;
  // The newest published revision.
  private long written;
  // The count of changes that came with it.
  private long changes;
  private final PurgePace pace;
  // Number of times that a snapshot replaced the store.
  private long replacements;
  private boolean ended;

  /**
   * Creates a compactor that waits for another reader of LOG. {@link #start} starts it.
   *
   * @param views returns the newest published view, which the compactor closes
   * @param nanoTime a monotonic clock
   * @param allowed returns false while the reader needs entries below a view's compaction mark
   * @param storeBytes returns the size of the store
   */
  public Compactor(
      Supplier<PublishedView> views,
      LongSupplier nanoTime,
      Predicate<ReadState> allowed,
      LongSupplier storeBytes) {
    this.storeBytes = storeBytes;
    hashes = new CompactionHashes(storeBytes);
    this.allowed = allowed;
    this.views = views;
    this.nanoTime = nanoTime;
    try (PublishedView view = views.get()) {
      mark = view.state().compactedRevision();
      written = view.state().revision();
      done = PurgeProgress.read(view.view()).done();
    }
    pace = new PurgePace(PAUSE_FACTOR, written);
  }

  /**
   * Starts the removal as a task of a scope. It continues where an earlier run ended.
   *
   * @param removal called after each complete purge
   */
  public void start(TaskScope scope, Applier applier, Removal removal) {
    // A platform thread: engine calls would pin a virtual thread's carrier.
    scope.forkPlatform(
        "compact",
        () -> {
          try {
            scope.outlastingDamage(() -> run(applier, removal)).run();
          } finally {
            end();
          }
        });
  }

  /**
   * Called on the apply thread for every published state.
   *
   * @param changesSoFar number of changes of keys since this compactor was created
   */
  public void published(StoreState state, long changesSoFar) {
    lock.lock();
    try {
      if (mark > done) {
        // The changes of a mirror are not counted, but each revision has at least one.
        pace.wrote(state.isMirror() ? state.revision() - written : changesSoFar - changes);
        if (pace.isStepDue()) {
          stepDue.signal();
        }
      }
      changes = changesSoFar;
      written = state.revision();
      if (state.compactedRevision() > mark) {
        if (mark > done) {
          pace.fellBehind();
        }
        mark = state.compactedRevision();
        marked.signal();
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Called on the apply thread when a snapshot has replaced the store.
   *
   * <p>Steps that were computed for the old store are dropped. If the snapshot contains an
   * unfinished removal, it continues.
   *
   * @param state the published state of the new store
   */
  public void storeReplaced(StoreState state) {
    lock.lock();
    try {
      replacements++;
      hashes = new CompactionHashes(storeBytes);
      written = state.revision();
      pace.caughtUp();
      mark = state.compactedRevision();
      // Removals from the old store do not count: the new one is examined from the start.
      done = StoreState.NEVER_COMPACTED;
      marked.signal();
    } finally {
      lock.unlock();
    }
  }

  /** Returns the hashes at earlier marks. */
  public CompactionHashes hashes() {
    return hashes;
  }

  private long replacements() {
    lock.lock();
    try {
      return replacements;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Waits until the data below a compaction mark is removed.
   *
   * @param revision the compaction's mark
   * @return completes when the data is removed from this member, durably; fails with {@code
   *     STOPPED} if the node stops before that
   */
  public CompletableFuture<Void> whenPurged(long revision) {
    CompletableFuture<Void> purged = new CompletableFuture<>();
    lock.lock();
    try {
      if (revision > done) {
        if (ended) {
          return CompletableFuture.failedFuture(MetastoreException.of(ErrorCode.STOPPED));
        }
        waiting.computeIfAbsent(revision, r -> new ArrayList<>()).add(purged);
        return purged;
      }
    } finally {
      lock.unlock();
    }
    purged.complete(null);
    return purged;
  }

  private void run(Applier applier, Removal removal)
      throws InterruptedException, ExecutionException {
    do {
      awaitMark();
    } while (purge(applier, removal));
  }

  private void awaitMark() throws InterruptedException {
    lock.lockInterruptibly();
    try {
      while (mark <= done) {
        marked.await();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Runs steps until nothing is left to remove. Returns false if the node stops before that. */
  private boolean purge(Applier applier, Removal removal)
      throws InterruptedException, ExecutionException {
    long started = nanoTime.getAsLong();
    long entries = 0;
    while (true) {
      long store = replacements();
      PublishedView view = awaitAllowed();
      long stepStarted = nanoTime.getAsLong();
      Optional<PurgeStep> step = nextStep(view);
      long stepNanos = nanoTime.getAsLong() - stepStarted;
      if (step.isEmpty()) {
        return true;
      }
      if (!applier.applyMaintenance(step.get().batch(), () -> replacements() == store).get()) {
        return false;
      }
      if (replacements() != store) {
        continue;
      }
      entries += step.get().entries();
      PurgeProgress progress = step.get().progress();
      if (progress.done() == progress.target()) {
        LogLine.info(LOG)
            .addKeyValue("revision", progress.done())
            .addKeyValue("entries", entries)
            .addKeyValue("took-ms", TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - started))
            .log("compaction purged");
        if (entries > 0) {
          removal.done(isAwaited(progress.done()));
        }
        CompactionHashes kept = hashes; // before the view, which must not be of an older store
        try (PublishedView purged = views.get()) {
          kept.add(purged);
        }
        completed(progress.done());
      }
      pause(step.get().entries(), stepNanos);
    }
  }

  private boolean isAwaited(long purged) {
    lock.lock();
    try {
      return !waiting.headMap(purged, true).isEmpty();
    } finally {
      lock.unlock();
    }
  }

  private void pause(int entries, long stepNanos) throws InterruptedException {
    lock.lockInterruptibly();
    try {
      pace.removed(entries);
      for (long left = pace.pauseNanos(stepNanos, written); left > 0 && !pace.isStepDue(); ) {
        left = stepDue.awaitNanos(left);
      }
    } finally {
      lock.unlock();
    }
  }

  private int stepEntries() {
    lock.lock();
    try {
      return pace.stepEntries();
    } finally {
      lock.unlock();
    }
  }

  /** Returns the newest view, as soon as a purge up to its mark is allowed. */
  private PublishedView awaitAllowed() throws InterruptedException {
    while (true) {
      try (PublishedView view = views.get()) {
        if (allowed.test(view) && view.retain()) {
          return view;
        }
      }
      TaskScope.pause(RETRY_NANOS);
    }
  }

  /** Computes a step on a view, and closes the view. */
  private Optional<PurgeStep> nextStep(PublishedView view) {
    try (view) {
      Optional<PurgeStep> step = PurgeStep.next(view, stepEntries());
      if (step.isEmpty()) {
        // A snapshot may come from a member that has removed everything already.
        completed(PurgeProgress.read(view.view()).done());
      }
      return step;
    }
  }

  private void completed(long purged) {
    List<CompletableFuture<Void>> reached = new ArrayList<>();
    lock.lock();
    try {
      done = Math.max(done, purged);
      if (done >= mark) {
        pace.caughtUp();
      }
      Iterator<Map.Entry<Long, List<CompletableFuture<Void>>>> waiters =
          waiting.headMap(purged, true).entrySet().iterator();
      while (waiters.hasNext()) {
        reached.addAll(waiters.next().getValue());
        waiters.remove();
      }
    } finally {
      lock.unlock();
    }
    reached.forEach(waiter -> waiter.complete(null));
  }

  private void end() {
    List<CompletableFuture<Void>> left = new ArrayList<>();
    lock.lock();
    try {
      ended = true;
      waiting.values().forEach(left::addAll);
      waiting.clear();
    } finally {
      lock.unlock();
    }
    left.forEach(waiter -> waiter.completeExceptionally(MetastoreException.of(ErrorCode.STOPPED)));
  }
}
