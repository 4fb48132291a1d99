package io.metastore.vertx;

import io.metastore.api.Metastore;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.error.UnknownOutcomeException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Wait for the removal of keys that would also end with their lease. It gives up on a store without
 * a leader. Otherwise Vert.x would close only after a timeout for each removal. Thread-safe.
 */
final class LeaderWait {
  private static final Duration LOOK_INTERVAL = Duration.ofMillis(100);

  /** Longer than an ordinary election. */
  private static final Duration OUTAGE_MAX = Duration.ofSeconds(3);

  private final Metastore store;
  private final ReentrantLock looking = new ReentrantLock();
  // Guarded by looking. The store had no leader at any look between these two times.
  private long ledNanos = System.nanoTime();
  private long lookedNanos = ledNanos;

  LeaderWait(Metastore store) {
    this.store = store.withTimeout(OUTAGE_MAX);
  }

  /** Returns true when the latch is open, or false if the store has no leader to wait for. */
  boolean await(CountDownLatch done) throws InterruptedException {
    while (!done.await(LOOK_INTERVAL.toNanos(), TimeUnit.NANOSECONDS)) {
      if (isInOutage()) {
        return false;
      }
    }
    return true;
  }

  private boolean isInOutage() throws InterruptedException {
    looking.lockInterruptibly();
    try {
      long now = System.nanoTime();
      if (now - lookedNanos > LOOK_INTERVAL.toNanos()) {
        if (ledNanos == lookedNanos) {
          // The leader of the last look may have led until now.
          ledNanos = now;
        }
        // After a long time without a look, the count begins anew.
        boolean led = now - lookedNanos > OUTAGE_MAX.toNanos() || mayHaveLeader();
        lookedNanos = System.nanoTime();
        ledNanos = led ? lookedNanos : ledNanos;
      }
      return lookedNanos - ledNanos >= OUTAGE_MAX.toNanos();
    } finally {
      looking.unlock();
    }
  }

  private boolean mayHaveLeader() {
    try {
      return store.status().raft().leaderId() != 0;
    } catch (MetastoreException e) {
      // A server may refuse the status to this user.
      return !(e instanceof UnavailableException || e instanceof UnknownOutcomeException);
    }
  }
}
