package io.metastore.api;

import io.metastore.api.error.ErrorCode;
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
 * below {@code name + "/"}. Nothing else may be stored there. The permit of a client that has died
 * is free after the TTL, by default 60 seconds. Thread-safe.
 */
public final class FairSemaphore {
  private final ContenderQueue queue;
  // The number of permits, as the value of each key.
  private final Bytes permits;

  private FairSemaphore(ContenderQueue queue, Bytes permits) {
    this.queue = queue;
    this.permits = permits;
  }

  static FairSemaphore of(Metastore store, String name, int permits) {
    Arguments.notEmpty(name, "name");
    if (permits < 1) {
      throw new IllegalArgumentException("permits must be at least 1: " + permits);
    }
    Bytes number = Bytes.of(Integer.toString(permits));
    return new FairSemaphore(
        new ContenderQueue(store, name, permits, other -> requireSame(name, number, other)),
        number);
  }

  private static void requireSame(String name, Bytes permits, KeyValue other) {
    if (!other.value().equals(permits)) {
      throw new RefusedException(
          ErrorCode.OTHER,
          ("permits is %s for the semaphore %s, but the key %s has another number:"
                  + " use the same number in all clients, or another name")
              .formatted(permits, name, other.key()));
    }
  }

  /** Acquired permit. Thread-safe. */
  public static final class Permit extends HeldPlace {
    private Permit(ContenderQueue.Front front) {
      super(front);
    }

    /**
     * Returns a condition that holds as long as this holder has the permit. A transaction with it
     * has no effect after the permit was lost.
     */
    public Compare stillHeld() {
      return front.place().stillTaken();
    }

    /** Returns false once the permit is released or {@linkplain #onLost lost}. */
    public boolean isHeld() {
      return front.tenure().isHeld();
    }
  }

  /**
   * Returns the same semaphore with another TTL for its leases; see {@link Lock#withTtl}.
   *
   * @throws IllegalArgumentException if the TTL is not positive, or too long for a lease
   */
  @CheckReturnValue
  public FairSemaphore withTtl(Duration ttl) {
    return new FairSemaphore(queue.withTtl(ttl), permits);
  }

  /**
   * Waits for a permit.
   *
   * @throws RefusedException if a client ahead in the queue uses another number of permits, or if
   *     the lease ends or the key is deleted while waiting
   */
  public Permit acquire() {
    return new Permit(queue.awaitFront(permits, Long.MAX_VALUE).orElseThrow());
  }

  /**
   * Waits for a permit for a limited time.
   *
   * @param timeout time to wait; with zero it succeeds only if a permit is free
   * @return empty if the time has passed
   * @throws RefusedException as {@link #acquire()} does
   */
  public Optional<Permit> tryAcquire(Duration timeout) {
    return queue.awaitFront(permits, Arguments.timeoutNanos(timeout)).map(Permit::new);
  }
}
