package io.metastore.core.keyindex;

import io.metastore.api.storage.WriteBatch;
import io.metastore.core.compact.Compactor;
import io.metastore.core.message.AlarmType;
import io.metastore.core.mvcc.KnownCounts;
import io.metastore.core.mvcc.OperationCounts;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.StoreState;
import io.metastore.core.quota.Alarms;
import io.metastore.core.task.TaskScope;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Background task that runs the passes of the key index, with the time that the writes leave. No
 * read and no purge waits for it: where the index lags, a reader scans.
 *
 * <p>Passes begin only for a while after a scan has wanted the index. An index that nobody wants
 * stays until a compaction has passed its position, and is then removed.
 *
 * <p>One thread runs it.
 */
public final class KeyIndexer {
  private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** Time for which a scan keeps the index current. */
  static final long WANTED_NANOS = TimeUnit.MINUTES.toNanos(15);

  /** Number of revisions that are worth another pass before the next look. */
  private static final long LAG_MIN = 256;

  /** Changes per second from which a pass would never catch up. */
  private static final long RATE_MAX = 2000;

  /** Changes per second for each multiple of a step's time in the pause after it. */
  private static final long RATE_PER_PAUSE = 20;

  private static final long PAUSE_FACTOR_MAX = 30;

  /** Store and state that need no pass, so that an idle member does not ask its engine again. */
  private record Indexed(KnownCounts store, StoreState state) {}

  /** Store that has no rows of the index to remove before its next compaction. */
  private record Kept(KnownCounts store, long compactedRevision) {}

  private final Supplier<PublishedView> views;
  private final OperationCounts counts;
  private final LongSupplier nanoTime;
  private long lookedNanos;
  private long lookedChanges;
  private long rate;
  private @Nullable Indexed indexed;
  private long wantedUntilNanos;
  private @Nullable Kept kept;

  /**
   * Creates an indexer. {@link #start} starts it.
   *
   * @param views returns the newest published view, which the indexer closes
   * @param counts counts the changes of keys
   * @param nanoTime a monotonic clock
   */
  public KeyIndexer(Supplier<PublishedView> views, OperationCounts counts, LongSupplier nanoTime) {
    this.views = views;
    this.counts = counts;
    this.nanoTime = nanoTime;
    lookedNanos = nanoTime.getAsLong();
    lookedChanges = counts.changes();
    wantedUntilNanos = lookedNanos;
  }

  /** Starts the passes as a task of a scope. */
  public void start(TaskScope scope, Compactor.Applier applier) {
    // A platform thread: engine calls would pin a virtual thread's carrier.
    scope.forkPlatform("keys", scope.outlastingDamage(() -> run(applier)));
  }

  private void run(Compactor.Applier applier) throws InterruptedException, ExecutionException {
    while (true) {
      TaskScope.pause(LOOK_NANOS);
      look(applier);
    }
  }

  /** Does the work that is due. */
  void look(Compactor.Applier applier) throws InterruptedException, ExecutionException {
    long lagMin = 1;
    while (measureRate() < RATE_MAX && runPass(applier, lagMin)) {
      // The next pass follows at once, because a pass takes only a section of LOG.
      lagMin = LAG_MIN;
    }
  }

  private boolean isWanted(PublishedView view) {
    long now = nanoTime.getAsLong();
    if (view.pollKeyIndexWanted()) {
      wantedUntilNanos = now + WANTED_NANOS;
      kept = null;
    }
    return wantedUntilNanos - now > 0;
  }

  /** Returns deletes for a part of an index that a compaction has passed. */
  private WriteBatch removalIfOutdated(PublishedView view) {
    Kept now = new Kept(view.knownCounts(), view.compactedRevision());
    if (now.equals(kept)) {
      return new WriteBatch();
    }
    boolean usable =
        KeyIndexRows.position(view.view())
            .filter(position -> position.main() >= now.compactedRevision())
            .isPresent();
    WriteBatch removal = usable ? new WriteBatch() : KeyIndexRows.removal(view.view());
    kept = removal.isEmpty() ? now : null;
    return removal;
  }

  private long measureRate() {
    long now = nanoTime.getAsLong();
    if (now - lookedNanos >= LOOK_NANOS) {
      long count = counts.changes();
      rate = (long) ((count - lookedChanges) * 1e9 / (now - lookedNanos));
      lookedNanos = now;
      lookedChanges = count;
    }
    return rate;
  }

  /**
   * Returns false if no pass is due, if space is lacking, or if the store is replaced or closed.
   */
  private boolean runPass(Compactor.Applier applier, long lagMin)
      throws InterruptedException, ExecutionException {
    Optional<KeyIndexPass> pass = Optional.empty();
    WriteBatch removal = new WriteBatch();
    // Stands for the store, because a snapshot that replaces the store brings a new cache.
    KnownCounts store;
    try (PublishedView view = views.get()) {
      store = view.knownCounts();
      boolean wanted = isWanted(view);
      if (lacksSpace(view) || new Indexed(store, view.state()).equals(indexed)) {
        return false;
      }
      if (wanted) {
        pass =
            KeyIndexPass.next(view, lagMin, counts.largePutRevision(), KeyIndexPass.Limits.DEFAULT);
        indexed = lagMin == 1 && pass.isEmpty() ? new Indexed(store, view.state()) : null;
      } else {
        removal = removalIfOutdated(view);
      }
    }
    if (!removal.isEmpty()) {
      boolean unused = applier.applyMaintenance(removal, () -> isStore(store)).get();
    }
    while (pass.isPresent() && !pass.get().isComplete()) {
      long started = nanoTime.getAsLong();
      WriteBatch batch;
      try (PublishedView view = views.get()) {
        if (!view.knownCounts().equals(store) || lacksSpace(view)) {
          return false;
        }
        batch = pass.get().step(view.view());
      }
      long stepNanos = nanoTime.getAsLong() - started;
      if (!batch.isEmpty() && !applier.applyMaintenance(batch, () -> isStore(store)).get()) {
        return false;
      }
      long factor = Math.min(measureRate() / RATE_PER_PAUSE, PAUSE_FACTOR_MAX);
      // Never 0, because a pass that writes nothing notices only here that the member closes.
      TaskScope.pause(Math.max(1, stepNanos * factor));
    }
    return pass.isPresent();
  }

  /** Returns true during the alarm, when the rest of a disk is for deletes and compaction. */
  private static boolean lacksSpace(PublishedView view) {
    return Alarms.isRaised(view.state().alarms(), AlarmType.NOSPACE);
  }

  private boolean isStore(KnownCounts store) {
    try (PublishedView view = views.get()) {
      return view.knownCounts().equals(store);
    }
  }
}
