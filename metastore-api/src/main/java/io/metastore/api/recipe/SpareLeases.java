package io.metastore.api.recipe;

import io.metastore.api.Lease;
import io.metastore.api.host.LeaseTimeSkips;
import io.metastore.api.host.RecipeSlot;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Leases that holders have given back, which save the next contenders a write. A spare lease has no
 * key, and no request for a key on it is in flight. Thread-safe.
 */
final class SpareLeases {
  /** A lease that nobody takes is closed after this time, or at most twice this time. */
  private static final Duration IDLE = Duration.ofSeconds(1);

  private static final int SIZE_MAX = 256;

  private static final Duration BRIEF_HOLD = Duration.ofSeconds(1);

  /**
   * What two calls must have in common to use the same lease, besides the TTL.
   *
   * @param timeout that of the store, with which the lease will be revoked
   */
  record GrantContext(Duration timeout, long timeSkips) {
    static GrantContext of(RecipeHost store) {
      return new GrantContext(store.timeout(), LeaseTimeSkips.count());
    }
  }

  /** Lease with the TTL that was requested for it, which the store may have raised. */
  private record Spare(Lease lease, Duration ttl, GrantContext context, long sinceNanos) {}

  private final RecipeSlot slot;

  private final ReentrantLock lock = new ReentrantLock();
  // The newest is first. Guarded by lock, like the next field.
  private final Deque<Spare> spares = new ArrayDeque<>();
  private boolean sweepIsDue;

  SpareLeases(RecipeSlot slot) {
    this.slot = slot;
  }

  /**
   * Returns true if the lease of a hold that ends now may be used again. An operator may revoke the
   * lease of a longer hold to break it, which must not hit a later holder.
   */
  static boolean isBrief(long heldSinceNanos) {
    return System.nanoTime() - heldSinceNanos < BRIEF_HOLD.toNanos();
  }

  /** Returns false if every lease that is given back is closed. */
  boolean areKept() {
    return !slot.isClosing();
  }

  /** Takes a lease, which the caller must close or give back. Somebody may have revoked it. */
  Optional<Lease> take(Duration ttl, GrantContext context) {
    lock.lock();
    try {
      for (Iterator<Spare> all = spares.iterator(); all.hasNext(); ) {
        Spare spare = all.next();
        if (spare.ttl().equals(ttl) && spare.context().equals(context) && spare.lease().isAlive()) {
          all.remove();
          return Optional.of(spare.lease());
        }
      }
      return Optional.empty();
    } finally {
      lock.unlock();
    }
  }

  /** Keeps a lease, or closes it if there is no room. */
  void giveBack(Lease lease, Duration ttl, GrantContext context) {
    lock.lock();
    try {
      if (areKept() && spares.size() < SIZE_MAX) {
        spares.addFirst(new Spare(lease, ttl, context, System.nanoTime()));
        scheduleSweep();
        return;
      }
    } finally {
      lock.unlock();
    }
    lease.close();
  }

  /** Closes all leases in the background. */
  CompletableFuture<Void> closeAll() {
    return sweep(Duration.ZERO);
  }

  private void scheduleSweep() {
    if (!sweepIsDue && !spares.isEmpty()) {
      sweepIsDue = true;
      var _ = slot.delay(IDLE).thenCompose(passed -> sweep(IDLE));
    }
  }

  private CompletableFuture<Void> sweep(Duration age) {
    List<Lease> idle = new ArrayList<>();
    lock.lock();
    try {
      long now = System.nanoTime();
      while (!spares.isEmpty() && now - spares.getLast().sinceNanos() >= age.toNanos()) {
        idle.add(spares.removeLast().lease());
      }
      sweepIsDue = false;
      scheduleSweep();
    } finally {
      lock.unlock();
    }
    return idle.isEmpty()
        ? CompletableFuture.completedFuture(null)
        : CompletableFuture.runAsync(
            () -> idle.forEach(Lease::close), task -> Background.start("revocation", task));
  }
}
