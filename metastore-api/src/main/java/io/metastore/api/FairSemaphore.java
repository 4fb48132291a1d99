package io.metastore.api;

import io.metastore.api.error.RefusedException;
import io.metastore.api.host.CheckReturnValue;
import java.time.Duration;
import java.util.Optional;

/**
 * Distributed semaphore with a name. A fixed number of clients hold a permit at a time; waiting
 * clients get one in the order in which they asked.
 *
 * <pre>{@code
 * try (FairSemaphore.Permit permit = store.semaphore("/permits/export", 3).acquire()) {
 *   store.txn(Txn.when(permit.stillHeld()).then(Put.of("/exports/7", "done")));
 * }
 * }</pre>
 *
 * <p>All clients must use the same number of permits. Each call has a lease of its own and a key
 * below {@code name + "/"}. The permit of a client that has died is free after the TTL, by default
 * 60 seconds. Thread-safe.
 */
public abstract class FairSemaphore {

  /** For MetaStore's own implementation. */
  protected FairSemaphore() {}

  /** Acquired permit. Thread-safe. */
  public abstract static class Permit implements HeldPlace {

    /** For MetaStore's own implementation. */
    protected Permit() {}

    /**
     * Returns a condition that holds as long as this holder has the permit. A transaction with it
     * has no effect after the permit was lost.
     */
    public abstract Compare stillHeld();

    /** Returns false once the permit is released or {@linkplain #onLost lost}. */
    public abstract boolean isHeld();
  }

  /**
   * Returns the same semaphore with another TTL for its leases; see {@link Lock#withTtl}.
   *
   * @throws IllegalArgumentException if the TTL is not positive, or too long for a lease
   */
  @CheckReturnValue
  public abstract FairSemaphore withTtl(Duration ttl);

  /**
   * Waits for a permit.
   *
   * @throws RefusedException if a client ahead in the queue uses another number of permits, or if
   *     the lease ends or the key is deleted while waiting
   */
  public abstract Permit acquire();

  /**
   * Waits for a permit for a limited time.
   *
   * @param timeout time to wait; with zero it succeeds only if a permit is free
   * @return empty if the time has passed
   * @throws RefusedException as {@link #acquire()} does
   */
  public abstract Optional<Permit> tryAcquire(Duration timeout);
}
