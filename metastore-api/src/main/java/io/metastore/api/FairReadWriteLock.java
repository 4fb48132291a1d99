package io.metastore.api;

import io.metastore.api.host.CheckReturnValue;
import java.time.Duration;

/**
 * Distributed lock that any number of readers can hold together, or one writer alone. Both sides
 * are {@link Lock}s, with their leases, fencing tokens and notices of a loss.
 *
 * <pre>{@code
 * FairReadWriteLock catalog = store.readWriteLock("/locks/catalog");
 * try (Lock.Held reading = catalog.readLock().acquire()) { ... }
 * try (Lock.Held writing = catalog.writeLock().acquire()) { ... }
 * }</pre>
 *
 * <p>Clients are served in the order in which they asked: a writer waits for all earlier clients,
 * and a reader for the earlier writers. So readers cannot starve a writer. The lock is not
 * reentrant. A client that holds one side and asks for the other side waits for itself.
 *
 * <p>Readers may share a lease. Each of them holds the lock until it releases it.
 *
 * <p>Fencing tokens grow in the same order. A writer's token is higher than those of all earlier
 * holders, and lower than those of all later ones.
 *
 * <p>The keys are below {@code name + "/read/"} and {@code name + "/write/"}. A plain lock of the
 * same name waits for both sides. Thread-safe.
 */
public abstract class FairReadWriteLock {

  /** For MetaStore's own implementation. */
  protected FairReadWriteLock() {}

  /**
   * Returns the same lock with another TTL for the leases that it makes; see {@link Lock#withTtl}.
   *
   * @throws IllegalArgumentException if the TTL is not positive, or too long for a lease
   */
  @CheckReturnValue
  public abstract FairReadWriteLock withTtl(Duration ttl);

  /** Returns the side that readers share. */
  public abstract Lock readLock();

  /** Returns the side that one writer holds alone. */
  public abstract Lock writeLock();
}
