package io.metastore.api;

import java.time.Duration;

/**
 * Lease that is renewed in the background while it is open. Keys attached to it by {@link
 * Put#withLease(Lease)} are deleted when it ends: when it is closed, or when this program has died
 * or was cut off for longer than the TTL.
 *
 * <p>Thread-safe.
 */
public interface Lease extends AutoCloseable {
  /** Returns the id of the lease in the store. */
  long id();

  /** Returns how long the lease lives after its last renewal. It may be longer than requested. */
  Duration ttl();

  /**
   * Returns false once the lease has ended, or may end soon because no renewal was answered. That
   * is nine tenths of the TTL after the last answered renewal was sent, by this JVM's monotonic
   * clock, and so before the store can end the lease. The result never becomes true again.
   */
  boolean isAlive();

  /**
   * Waits until {@link #isAlive()} is false.
   *
   * @throws InterruptedException when interrupted
   */
  void awaitEnd() throws InterruptedException;

  /**
   * Ends the lease and deletes its keys. Closing a second time, or after the lease has ended, is
   * harmless. If the store cannot be reached, this method returns, and the request is repeated in
   * the background until the store answers. If the store is closed first, the lease ends by its
   * TTL.
   */
  @Override
  void close();
}
