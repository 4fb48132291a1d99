package io.metastore.api;

import io.metastore.api.error.RefusedException;
import io.metastore.api.host.CheckReturnValue;
import java.time.Duration;
import java.util.Optional;

/**
 * Distributed lock with a name. One client holds it at a time; waiting clients get it in the order
 * in which they asked. The keys are those of etcd's {@code etcdctl lock} and {@code
 * concurrency.Mutex}, so clients of etcd can compete for the same lock.
 *
 * <pre>{@code
 * try (Lock.Held held = store.lock("/jobs/nightly").acquire()) {
 *   store.txn(Txn.when(held.stillHeld()).then(Put.of("/jobs/last", "done")));
 * }
 * }</pre>
 *
 * <p>The order is that in which the requests reach the store. While the lock changes hands quickly
 * among the threads of one store, a request may wait up to 50 ms to share a write with a release.
 *
 * <p>The two sides of a {@link FairReadWriteLock} are locks too, with that class's keys and rules.
 *
 * <p>A holder that dies or is cut off from the store loses the lock when its lease ends: after 60
 * seconds, unless {@link #withTtl} sets another time. {@link Held#onLost} tells the holder, but a
 * paused program notices that late. Work that must not happen twice should therefore be a
 * transaction with {@link Held#stillHeld()}, or carry {@link Held#fencingToken()} to a system that
 * rejects lower numbers. A waiting client keeps its place during an outage while its lease lives.
 *
 * <p>Thread-safe. The lock belongs to a lease, not to a thread, and is not reentrant: two calls
 * with the same lease share one place in the queue. They hold the lock together, until the last of
 * them has released it. Threads that must exclude each other use {@link #acquire()}.
 */
public abstract class Lock {

  /** For MetaStore's own implementation. */
  protected Lock() {}

  /** Acquired lock. Thread-safe. */
  public abstract static class Held implements HeldPlace {

    /** For MetaStore's own implementation. */
    protected Held() {}

    /**
     * Returns a condition that holds as long as this holder has the lock. A transaction with it has
     * no effect after the lock was lost.
     */
    public abstract Compare stillHeld();

    /** Returns false once the lock is released or {@linkplain #onLost lost}. */
    public abstract boolean isHeld();
  }

  /**
   * Returns the same lock with another TTL for the leases that it makes; the default is 60 seconds.
   * The TTL is the time for which a dead holder blocks the others. A live holder survives an outage
   * of about half the TTL.
   *
   * @param ttl rounded up to seconds; the store raises a TTL that is too short
   * @throws IllegalArgumentException if the TTL is not positive, or too long for a lease
   */
  @CheckReturnValue
  public abstract Lock withTtl(Duration ttl);

  /**
   * Waits for the lock, on a lease that no other holder uses meanwhile. Its TTL is 60 seconds, or
   * that of {@link #withTtl}. The lease may serve a later call, unless the holder has asked for its
   * key.
   *
   * @throws RefusedException if the lease ends, or the key in the queue is deleted, while waiting
   */
  public abstract Held acquire();

  /**
   * Waits for the lock, on a lease of the caller. The lock is lost when the lease ends.
   *
   * @throws RefusedException if the lease ends, or the key in the queue is deleted, while waiting
   */
  public abstract Held acquire(Lease lease);

  /**
   * Waits for the lock for a limited time, on a lease as {@link #acquire()} does.
   *
   * @param timeout time to wait; with zero it succeeds only if the lock is free
   * @return empty if the time has passed
   * @throws RefusedException if the lease ends, or the key in the queue is deleted, while waiting
   */
  public abstract Optional<Held> tryAcquire(Duration timeout);

  /**
   * Waits for the lock for a limited time, on a lease of the caller.
   *
   * @param timeout time to wait; with zero it succeeds only if the lock is free
   * @return empty if the time has passed
   * @throws RefusedException if the lease ends, or the key in the queue is deleted, while waiting
   */
  public abstract Optional<Held> tryAcquire(Lease lease, Duration timeout);
}
