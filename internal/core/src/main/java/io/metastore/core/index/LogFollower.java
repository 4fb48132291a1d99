package io.metastore.core.index;

import io.metastore.api.storage.WriteBatch;
import io.metastore.core.compact.Compactor;
import io.metastore.core.mvcc.KnownCounts;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.task.TaskScope;
import java.util.concurrent.ExecutionException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Background task that moves the position of an index in LOG. It computes each step on the newest
 * view, and the apply thread commits the step, unless a snapshot has replaced the store meanwhile.
 * A subclass says when a step is due, and which rows the step writes.
 *
 * <p>Each index has a thread of its own. A purge waits for the count index, and must not wait for a
 * step of the key index, which may read large values from the disk.
 */
public abstract class LogFollower {
  private final String task;
  private final Supplier<PublishedView> views;
  private final LongSupplier nanoTime;
  // The fields below belong to the task.
  // Stands for the store of the last step, because a snapshot brings a new cache.
  private @Nullable KnownCounts lastStore;
  private long stepNanos;

  /**
   * Creates a follower. {@link #start} starts it.
   *
   * @param views returns the newest published view, which the follower closes
   * @param nanoTime a monotonic clock
   */
  protected LogFollower(String task, Supplier<PublishedView> views, LongSupplier nanoTime) {
    this.task = task;
    this.views = views;
    this.nanoTime = nanoTime;
  }

  /** Waits until the next step is due. The last step is committed, dropped or has failed. */
  protected abstract void awaitStep() throws InterruptedException;

  /**
   * Returns the rows of the next step; none if there is nothing to write.
   *
   * @param continued false if earlier steps were for another store, or the last one has failed
   */
  protected abstract WriteBatch step(PublishedView view, boolean continued);

  /** Returns the time that the last step took to compute. */
  protected final long stepNanos() {
    return stepNanos;
  }

  /** Starts the steps as a task of a scope. */
  public final void start(TaskScope scope, Compactor.Applier applier) {
    // A platform thread: engine calls would pin a virtual thread's carrier.
    scope.forkPlatform(task, scope.outlastingDamage(() -> run(applier)));
  }

  private void run(Compactor.Applier applier) throws InterruptedException, ExecutionException {
    lastStore = null;
    do {
      awaitStep();
    } while (advance(applier));
  }

  /** Computes one step, and waits for its commit. Returns false if the member stops first. */
  public final boolean advance(Compactor.Applier applier)
      throws InterruptedException, ExecutionException {
    long started = nanoTime.getAsLong();
    KnownCounts store;
    WriteBatch batch;
    try (PublishedView view = views.get()) {
      store = view.knownCounts();
      batch = step(view, store.equals(lastStore));
    }
    lastStore = store;
    stepNanos = nanoTime.getAsLong() - started;
    return batch.isEmpty() || applier.applyMaintenance(batch, () -> isStore(store)).get();
  }

  private boolean isStore(KnownCounts store) {
    try (PublishedView view = views.get()) {
      return view.knownCounts().equals(store);
    }
  }
}
