package io.metastore.core.keyindex;

import io.metastore.api.storage.WriteBatch;
import io.metastore.core.index.LogFollower;
import io.metastore.core.message.AlarmType;
import io.metastore.core.mvcc.OperationCounts;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.StoreState;
import io.metastore.core.quota.Alarms;
import io.metastore.core.task.TaskScope;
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
public final class KeyIndexer extends LogFollower {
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

  private final OperationCounts counts;
  private final LongSupplier nanoTime;
  private long lookedNanos;
  private long lookedChanges;
  private long rate;
  // State that needs no pass, so that an idle member does not ask its engine again.
  private @Nullable StoreState indexed;
  private long wantedUntilNanos;
  // Compaction mark at which the store has no rows of the index to remove; null if unknown.
  private @Nullable Long keptAt;
  // Null between passes.
  private @Nullable KeyIndexPass pass;
  private boolean passBegun;
  private long lagMin = 1;

  /**
   * Creates an indexer. {@link #start} starts it.
   *
   * @param views returns the newest published view, which the indexer closes
   * @param counts counts the changes of keys
   * @param nanoTime a monotonic clock
   */
  public KeyIndexer(Supplier<PublishedView> views, OperationCounts counts, LongSupplier nanoTime) {
    super("keys", views, nanoTime);
    this.counts = counts;
    this.nanoTime = nanoTime;
    lookedNanos = nanoTime.getAsLong();
    lookedChanges = counts.changes();
    wantedUntilNanos = lookedNanos;
  }

  @Override
  protected void awaitStep() throws InterruptedException {
    if (!awaitRestOfWork()) {
      do {
        TaskScope.pause(LOOK_NANOS);
      } while (measureRate() >= RATE_MAX);
    }
  }

  /** Pauses after a step of a pass. Returns false if the next step waits for the next look. */
  boolean awaitRestOfWork() throws InterruptedException {
    if (pass != null && passBegun) {
      long factor = Math.min(measureRate() / RATE_PER_PAUSE, PAUSE_FACTOR_MAX);
      // Never 0, because a pass that writes nothing notices only here that the member closes.
      TaskScope.pause(Math.max(1, stepNanos() * factor));
    }
    if (pass != null && !pass.isComplete()) {
      return true;
    }
    // The next pass follows at once, because a pass takes only a section of LOG.
    boolean follows = pass != null && measureRate() < RATE_MAX;
    pass = null;
    lagMin = follows ? LAG_MIN : 1;
    return follows;
  }

  @Override
  protected WriteBatch step(PublishedView view, boolean continued) {
    if (!continued) {
      pass = null;
      indexed = null;
      keptAt = null;
    }
    passBegun = pass != null;
    if (pass != null && !lacksSpace(view)) {
      return pass.step(view.view());
    }
    pass = null;
    boolean wanted = isWanted(view);
    if (lacksSpace(view) || view.state().equals(indexed)) {
      return new WriteBatch();
    }
    if (!wanted) {
      return removalIfOutdated(view);
    }
    pass =
        KeyIndexPass.next(view, lagMin, counts.largePutRevision(), KeyIndexPass.Limits.DEFAULT)
            .orElse(null);
    indexed = lagMin == 1 && pass == null ? view.state() : null;
    return new WriteBatch();
  }

  private boolean isWanted(PublishedView view) {
    long now = nanoTime.getAsLong();
    if (view.pollKeyIndexWanted()) {
      wantedUntilNanos = now + WANTED_NANOS;
      keptAt = null;
    }
    return wantedUntilNanos - now > 0;
  }

  /** Returns deletes for a part of an index that a compaction has passed. */
  private WriteBatch removalIfOutdated(PublishedView view) {
    long mark = view.compactedRevision();
    if (keptAt != null && keptAt == mark) {
      return new WriteBatch();
    }
    boolean usable =
        KeyIndexRows.position(view.view()).filter(position -> position.main() >= mark).isPresent();
    WriteBatch removal = usable ? new WriteBatch() : KeyIndexRows.removal(view.view());
    keptAt = removal.isEmpty() ? mark : null;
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

  /** Returns true during the alarm, when the rest of a disk is for deletes and compaction. */
  private static boolean lacksSpace(PublishedView view) {
    return Alarms.isRaised(view.state().alarms(), AlarmType.NOSPACE);
  }
}
