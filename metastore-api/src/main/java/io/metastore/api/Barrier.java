package io.metastore.api;

import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.api.host.CheckReturnValue;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * Distributed barrier with a name. Clients wait at it until a fixed number of parties has arrived,
 * and then these pass together. Later arrivals form the next round.
 *
 * <pre>{@code
 * long round = store.barrier("/barriers/import", 3).await();
 * }</pre>
 *
 * <p>Each call is one party, with a lease of its own and a key below {@code name + "/"}. A party
 * that dies while it waits counts until its lease ends, by default after 60 seconds. A party keeps
 * its place during an outage while its lease lives. Thread-safe.
 */
public abstract class Barrier {

  /** Largest number of parties: one transaction lets them pass, and stores limit its size. */
  public static final int PARTIES_MAX = 128;

  /** For MetaStore's own implementation. */
  protected Barrier() {}

  /**
   * Returns the same barrier with another TTL for its leases; see {@link Lock#withTtl}.
   *
   * @throws IllegalArgumentException if the TTL is not positive, or too long for a lease
   */
  @CheckReturnValue
  public abstract Barrier withTtl(Duration ttl);

  /**
   * Arrives, and waits until the round is complete.
   *
   * @return the revision in which the round passed. It is the same for all parties of the round,
   *     and higher for each later round
   * @throws RefusedException if the first waiting client uses another number of parties, or if the
   *     lease ends or the key is deleted while waiting
   * @throws MetastoreException for an interrupt or a failure of the store. After any exception, the
   *     other parties may have counted this one and passed
   */
  public abstract long await();

  /**
   * Arrives, and waits for a limited time until the round is complete.
   *
   * @param timeout time to wait; with zero it passes only if this party completes a round
   * @return the revision of the round; empty if the time has passed, and then no round has counted
   *     this party
   * @throws MetastoreException as {@link #await()} does
   */
  public abstract OptionalLong tryAwait(Duration timeout);
}
