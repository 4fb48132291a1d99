package io.metastore.spring.lock;

import io.metastore.api.Compare;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

/**
 * Distributed lock that is reentrant and owned by a thread. It is renewed while it is held.
 * Thread-safe.
 *
 * <p>A holder that is paused or cut off for longer than the time to live loses the lock. Locking
 * again then throws a {@link ConcurrentModificationException}, and so does the last {@link
 * #unlock}, which still ends the ownership. A holder may learn of its loss late, so protect writes
 * with {@link #stillHeld} or {@link #fencingToken}.
 *
 * <p>The methods that lock wait for a store without a quorum as they wait for another holder. They
 * throw Spring's {@code CannotAcquireLockException} if the store refuses, or has not answered when
 * the time is over. A call to the store may exceed that time by the store's request timeout.
 */
public final class FencedLock implements Lock {
  private static final long FOREVER_NANOS = Long.MAX_VALUE;

  private final MetastoreLockRegistry registry;
  private final LocalLocks locals;
  private final String name;

  FencedLock(MetastoreLockRegistry registry, LocalLocks locals, String name) {
    this.registry = registry;
    this.locals = locals;
    this.name = name;
  }

  @Override
  public void lock() {
    var _ = acquireUninterruptibly(FOREVER_NANOS);
  }

  @Override
  public void lockInterruptibly() throws InterruptedException {
    var _ = acquire(FOREVER_NANOS);
  }

  @Override
  public boolean tryLock() {
    return acquireUninterruptibly(0);
  }

  @Override
  public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
    return acquire(Math.max(0, unit.toNanos(time)));
  }

  private boolean acquireUninterruptibly(long nanos) {
    boolean interrupted = false;
    try {
      while (true) {
        try {
          return acquire(nanos);
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private boolean acquire(long nanos) throws InterruptedException {
    long start = System.nanoTime();
    LocalLocks.Entry entry = locals.enter(name);
    boolean owned = false;
    boolean acquired = false;
    try {
      owned = entry.local.tryLock(nanos, TimeUnit.NANOSECONDS);
      if (!owned) {
        return false;
      }
      if (entry.hold == null) {
        Duration left = Duration.ofNanos(Math.max(0, nanos - (System.nanoTime() - start)));
        entry.hold = registry.acquire(name, left).orElse(null);
      } else if (!entry.hold.isHeld()) {
        // Not false: LockRegistryLeaderInitiator unlocks its former hold only after an exception.
        throw lost();
      }
      acquired = entry.hold != null;
      return acquired;
    } finally {
      if (!acquired) {
        if (owned) {
          entry.local.unlock();
        }
        locals.leave(name, entry);
      }
    }
  }

  /**
   * Ends one hold of the calling thread. If the store cannot be reached, the lock ends by its time
   * to live.
   *
   * @throws IllegalMonitorStateException if the calling thread does not own the lock
   * @throws ConcurrentModificationException if this was the last hold and the lock was lost
   */
  @Override
  public void unlock() {
    LocalLocks.Entry entry = owned();
    try {
      if (entry.local.getHoldCount() == 1) {
        StoreHold hold = Objects.requireNonNull(entry.hold);
        entry.hold = null;
        if (!registry.release(name, hold)) {
          throw lost();
        }
      }
    } finally {
      entry.local.unlock();
      locals.leave(name, entry);
    }
  }

  /** Returns true if the calling thread owns the lock and knows of no loss. */
  public boolean isHeldByCurrentThread() {
    LocalLocks.Entry entry = locals.owned(name);
    return entry != null && entry.hold != null && entry.hold.isHeld();
  }

  /**
   * Returns a number that is higher for each later holder.
   *
   * @throws IllegalMonitorStateException if the calling thread does not own the lock
   */
  public long fencingToken() {
    return Objects.requireNonNull(owned().hold).held().fencingToken();
  }

  /**
   * Returns a condition for transactions that is false once the lock is lost.
   *
   * @throws IllegalMonitorStateException if the calling thread does not own the lock
   */
  public Compare stillHeld() {
    return Objects.requireNonNull(owned().hold).held().stillHeld();
  }

  private LocalLocks.Entry owned() {
    LocalLocks.Entry entry = locals.owned(name);
    if (entry == null) {
      throw new IllegalMonitorStateException("this thread does not own the lock " + name);
    }
    return entry;
  }

  private ConcurrentModificationException lost() {
    return new ConcurrentModificationException(
        "the lock "
            + name
            + " was lost while this thread owned it; another may have held it since");
  }

  /** Throws an {@link UnsupportedOperationException}. */
  @Override
  public Condition newCondition() {
    throw new UnsupportedOperationException("a distributed lock has no conditions");
  }

  @Override
  public String toString() {
    return "FencedLock[" + name + "]";
  }
}
