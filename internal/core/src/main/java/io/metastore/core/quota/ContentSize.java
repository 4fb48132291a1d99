package io.metastore.core.quota;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.task.Signals;
import io.metastore.core.task.TaskScope;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Size of the store's contents, which decides on the quota while readers inflate the engine's size.
 *
 * <p>A slow list or backup holds a view, so the engine keeps all that was overwritten or purged
 * since, and frees it only some time after the reader has ended. No engine can tell how much that
 * is. So if the engine reaches the quota after such readers, the newest view is measured by a scan.
 * Writes go on until a scan finds that the contents have reached the quota too.
 *
 * <p>Thread-safe.
 */
public final class ContentSize implements Quota.Contents {
  /** Writes through other members are not counted here, so a measurement ages. */
  private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Supplier<PublishedView> views;
  private final BooleanSupplier readersHoldViews;
  private final LongSupplier nanoTime;
  private final Semaphore wanted = new Signals();

  // Size of the writes that were admitted since the begin of the last scan.
  private final AtomicLong addedBytes = new AtomicLong();

  // Only the task writes these fields.
  private volatile boolean inflated;
  private volatile long measuredBytes;
  private volatile long validUntilNanos;

  /**
   * Creates the size. It is measured only while {@link #run} runs.
   *
   * @param readersHoldViews true while a view is held for a client
   */
  public ContentSize(
      Supplier<PublishedView> views, BooleanSupplier readersHoldViews, LongSupplier nanoTime) {
    this.views = views;
    this.readersHoldViews = readersHoldViews;
    this.nanoTime = nanoTime;
    this.validUntilNanos = nanoTime.getAsLong();
  }

  @Override
  public boolean admits(long cost, long quotaBytes) {
    if (!inflated && !readersHoldViews.getAsBoolean()) {
      return false;
    }
    long measured = measuredBytes;
    if (measured + addedBytes.addAndGet(cost) >= quotaBytes
        || nanoTime.getAsLong() - validUntilNanos >= 0) {
      wanted.release();
    }
    return measured + cost < quotaBytes;
  }

  /** Follows the readers and measures on demand, until the thread is interrupted. */
  public void run(Quota quota) throws InterruptedException {
    while (true) {
      step(quota);
    }
  }

  private void step(Quota quota) throws InterruptedException {
    if (wanted.tryAcquire(1, TimeUnit.SECONDS)) {
      inflated = true;
      long begin = nanoTime.getAsLong();
      addedBytes.set(0);
      measuredBytes = scan();
      long took = nanoTime.getAsLong() - begin;
      validUntilNanos = nanoTime.getAsLong() + Math.max(VALID_NANOS, 10 * took);
      wanted.drainPermits();
      TaskScope.pause(took);
    } else if (readersHoldViews.getAsBoolean()) {
      inflated = true;
    } else if (inflated && quota.isHalfEmpty()) {
      inflated = false;
      measuredBytes = 0;
    }
  }

  private long scan() throws InterruptedException {
    long bytes = 0;
    try (PublishedView view = views.get()) {
      for (Keyspace keyspace : Keyspace.values()) {
        try (Cursor rows =
            view.view().scan(keyspace, KeyRange.from(new byte[0]), ScanDirection.FORWARD)) {
          while (rows.next()) {
            if (Thread.interrupted()) {
              throw new InterruptedException();
            }
            bytes += rows.key().length + rows.value().length;
          }
        }
      }
    }
    return bytes;
  }
}
