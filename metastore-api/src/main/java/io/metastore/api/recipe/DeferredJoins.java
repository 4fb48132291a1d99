package io.metastore.api.recipe;

import io.metastore.api.Compare;
import io.metastore.api.Delete;
import io.metastore.api.Metastore;
import io.metastore.api.Put;
import io.metastore.api.Txn;
import io.metastore.api.TxnResult;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Lets one thread join the queue of a busy lock in the transaction with which another thread
 * releases the lock. A handover then costs one write instead of two (ADR 62).
 *
 * <p>A release takes only one join, because each key needs a revision of its own for its order and
 * its fencing token. Thread-safe.
 */
final class DeferredJoins {
  /** Request to create the key of a contender that has a lease of its own. */
  static final class Join {
    private final Metastore store;
    private final Put put;
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile boolean unanswered;
    // 0 unless a release is known to have created the key.
    private volatile long revision;

    Join(Metastore store, Put put) {
      this.store = store;
      this.put = put;
    }

    /** Returns true if a write has failed that may have created the key, or may still do so. */
    boolean isUnanswered() {
      return unanswered;
    }
  }

  private final long delayMaxNanos;
  // The thread that takes a join out of here must end it.
  private final AtomicReference<@Nullable Join> waiting = new AtomicReference<>();
  private volatile long lastReleaseNanos;

  /**
   * Creates the joins of one queue.
   *
   * @param delayMax longest wait for a release. No join waits if the last release is longer ago
   */
  DeferredJoins(Duration delayMax) {
    delayMaxNanos = delayMax.toNanos();
    lastReleaseNanos = System.nanoTime() - delayMaxNanos;
  }

  /**
   * Waits for a release to create a key. An earlier join stops waiting, and joins by itself.
   *
   * @param mayWait false if the caller should join at once
   * @return the revision of the new key; empty if the caller must join by itself
   */
  OptionalLong await(Join join, boolean mayWait) {
    boolean waits = mayWait && System.nanoTime() - lastReleaseNanos < delayMaxNanos;
    Join earlier = waiting.getAndSet(waits ? join : null);
    if (earlier != null) {
      earlier.ended.countDown();
    }
    try {
      if (waits
          && !join.ended.await(delayMaxNanos, TimeUnit.NANOSECONDS)
          && !waiting.compareAndSet(join, null)) {
        join.ended.await(); // the store's timeout limits the write
      }
    } catch (InterruptedException e) {
      // If a release has taken the join already, the key ends with the caller's lease.
      waiting.compareAndSet(join, null);
      Thread.currentThread().interrupt();
      throw MetastoreException.of(ErrorCode.CANCELED);
    }
    return join.revision == 0 ? OptionalLong.empty() : OptionalLong.of(join.revision);
  }

  /** Like {@link Place#delete}, and creates the key of the waiting join if there is one. */
  @SuppressWarnings("ReferenceEquality") // Another object may have another namespace or timeout.
  boolean release(Metastore store, Place place) {
    lastReleaseNanos = System.nanoTime();
    Join join = waiting.getAndSet(null);
    if (join != null) {
      try {
        if (join.store == store && releaseAndJoin(place, join)) {
          return true;
        }
      } finally {
        join.ended.countDown();
      }
    }
    return place.delete(store);
  }

  private static boolean releaseAndJoin(Place place, Join join) {
    Txn both =
        Txn.when(place.stillTaken(), Compare.missing(join.put.key()))
            .then(Delete.of(place.key()), join.put);
    join.unanswered = true;
    try {
      TxnResult result = join.store.txn(both);
      join.unanswered = false;
      join.revision = result.succeeded() ? result.revision() : 0;
      return result.succeeded();
    } catch (RefusedException e) {
      // The cause may be the join alone, such as its revoked lease. Each side tries by itself.
      // The join counts as unanswered, because etcd applies a write before it reports a full store.
      return false;
    }
  }
}
