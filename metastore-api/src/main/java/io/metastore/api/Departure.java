package io.metastore.api;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.UnavailableException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Removal of a contender's key from a lease that lives on. A key that stayed would block the queue
 * as long as the lease is renewed, so a removal that fails is repeated in the background.
 *
 * <p>The lease must not join the queue again meanwhile: it would adopt the key, and the removal
 * would take the lock from its new holder. Thread-safe.
 */
record Departure(Lease lease, Bytes key) {
  // Static, because any Lock object may be used with the lease. An entry ends with its lease.
  private static final Map<Departure, CountDownLatch> PENDING = new ConcurrentHashMap<>();

  /** Returns the departure of a key. One lease can have equal keys in two namespaces. */
  static Departure of(Metastore store, Lease lease, Bytes key) {
    return new Departure(lease, Namespace.wholeKey(store, key));
  }

  /** Runs a removal that may be repeated: now, and in the background if the store is away. */
  void run(Runnable removal) {
    try {
      removal.run();
    } catch (MetastoreException e) {
      if (Backoff.isTransient(e) || Thread.currentThread().isInterrupted()) {
        runLater(removal);
      } else if (!Backoff.isStopped(e)) {
        throw e;
      }
    }
  }

  /** Repeats a removal in the background until it succeeds or the lease ends. */
  void runLater(Runnable removal) {
    CountDownLatch done = new CountDownLatch(1);
    if (PENDING.putIfAbsent(this, done) != null) {
      return;
    }
    Background.start(
        "departure",
        () -> {
          try {
            repeat(removal);
          } finally {
            PENDING.remove(this);
            done.countDown();
          }
        });
  }

  private void repeat(Runnable removal) {
    Backoff backoff = Backoff.forOutage();
    while (lease.isAlive() && backoff.pause()) {
      try {
        removal.run();
        return;
      } catch (MetastoreException e) {
        if (!Backoff.isTransient(e)) {
          return;
        }
      }
    }
  }

  /**
   * Waits until no removal of the key is pending.
   *
   * @throws UnavailableException if the time has passed
   */
  void await(long nanos) {
    CountDownLatch done = PENDING.get(this);
    try {
      if (done != null && !done.await(nanos, TimeUnit.NANOSECONDS)) {
        throw new UnavailableException(
            ErrorCode.TIMEOUT, key + ": the store has not confirmed the previous release yet");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw MetastoreException.of(ErrorCode.CANCELED);
    }
  }
}
