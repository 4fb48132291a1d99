package io.metastore.spring.lock;

import io.metastore.api.Keys;
import io.metastore.api.Lease;
import io.metastore.api.Lock;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.RangeResult;
import io.metastore.api.Txn;
import io.metastore.api.Watch;
import io.metastore.api.WatchOptions;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.api.host.RenewedLease;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.CannotAcquireLockException;

/**
 * Lock in the store, on a lease of its own. With a shared lease, a release that fails would leave
 * the lock held for as long as the application runs.
 */
record StoreHold(Metastore store, Lease lease, Lock.Held held) {
  private static final Logger LOG = LoggerFactory.getLogger(StoreHold.class);

  /**
   * Waits up to this length do not join the queue while the lock is taken. Candidates of a leader
   * election repeat such waits for ever, and each place in the queue costs writes.
   */
  private static final Duration SHORT_WAIT = Duration.ofSeconds(1);

  private static final Duration PAUSE = Duration.ofMillis(200);

  /**
   * Waits for the lock, also while the store has no quorum.
   *
   * @return empty if others have held the lock until the time passed
   * @throws CannotAcquireLockException if the store refuses, or has not answered in the end
   */
  static Optional<StoreHold> acquire(Metastore store, String name, Duration ttl, Duration wait)
      throws InterruptedException {
    long start = System.nanoTime();
    boolean queues = wait.compareTo(SHORT_WAIT) > 0;
    for (boolean first = true; ; first = false) {
      try {
        return queues || becomesFree(store, name, start, wait)
            ? queue(store, name, ttl, left(start, wait))
            : Optional.empty();
      } catch (MetastoreException e) {
        if (Thread.interrupted()) {
          throw new InterruptedException("interrupted while waiting for the lock " + name);
        }
        if (!isTransient(e) || left(start, wait).isZero()) {
          throw new CannotAcquireLockException(name + " cannot be locked: " + e.getMessage(), e);
        }
        if (first && queues) {
          LOG.warn("The lock {} waits for the store: {}", name, e.getMessage());
        }
        LockSupport.parkNanos(PAUSE.toNanos());
      }
    }
  }

  private static boolean isTransient(MetastoreException failure) {
    return !(failure instanceof RefusedException)
        // The place in the queue was lost.
        || failure.code() == ErrorCode.LEASE_NOT_FOUND
        || failure.code() == ErrorCode.KEY_NOT_FOUND;
  }

  private static Duration left(long start, Duration wait) {
    return Duration.ofNanos(Math.max(0, wait.toNanos() - (System.nanoTime() - start)));
  }

  private static boolean becomesFree(Metastore store, String name, long start, Duration wait) {
    Keys queue = Keys.prefix(name + "/");
    while (true) {
      RangeResult contenders = store.range(Range.of(queue).countOnly());
      // Other keys below the name do not hold the lock. An election has the same keys as a lock.
      boolean free = contenders.count() == 0 || store.election(name).leader().isEmpty();
      if (free || left(start, wait).isZero()) {
        return free;
      }
      WatchOptions ends = WatchOptions.of(queue).from(contenders.revision() + 1).deletesOnly();
      try (Watch watch = store.watch(ends)) {
        if (watch.poll(left(start, wait)).isEmpty() && watch.outcome().isEmpty()) {
          return false;
        }
      }
    }
  }

  private static Optional<StoreHold> queue(
      Metastore store, String name, Duration ttl, Duration wait) {
    Lease lease = store.lease(ttl);
    Optional<Lock.Held> held = Optional.empty();
    try {
      held = store.lock(name).tryAcquire(lease, wait);
      return held.map(acquired -> new StoreHold(store, lease, acquired));
    } finally {
      if (held.isEmpty()) {
        despiteInterrupt(lease::close);
      }
    }
  }

  /** Returns false if the lock is lost or may be lost, as far as is known without asking. */
  boolean isHeld() {
    return held.isHeld();
  }

  /**
   * Releases the lock. Returns false if it was lost before.
   *
   * @param lastStep closes the lease, now or later
   */
  boolean release(Consumer<RenewedLease> lastStep) {
    boolean interrupted = Thread.interrupted();
    boolean alive = isHeld();
    try {
      return alive && store.txn(Txn.when(held.stillHeld())).succeeded();
    } catch (MetastoreException e) {
      LOG.debug("The store has not confirmed {}, whose lease was alive", held.key(), e);
      return true;
    } finally {
      despiteInterrupt(
          lease instanceof RenewedLease own ? () -> lastStep.accept(own) : lease::close);
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private static void despiteInterrupt(Runnable call) {
    boolean interrupted = Thread.interrupted();
    try {
      call.run();
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
