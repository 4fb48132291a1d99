package io.metastore.app.grpc;

import io.metastore.api.memory.MemoryPool;
import io.metastore.api.memory.Reservation;
import io.metastore.core.fair.Flow;
import io.metastore.core.fair.Holdings;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/**
 * Memory of one request, which counts in a pool and for its caller. A caller leaves room as {@link
 * Holdings} says, so a greedy one is refused before the others.
 *
 * <p>One thread at a time may change the size. Any thread may close it.
 */
final class RequestMemory implements AutoCloseable {

  private final Reservation reservation;
  private final Holdings holdings;
  private final Flow flow;
  private final AtomicLong charged = new AtomicLong();

  /** Creates the memory with a size of 0. */
  RequestMemory(MemoryPool pool, Holdings holdings, Flow flow) {
    this.reservation = pool.reservation();
    this.holdings = holdings;
    this.flow = flow;
  }

  MemoryPool pool() {
    return reservation.pool();
  }

  long bytes() {
    return reservation.bytes();
  }

  /**
   * Changes the size. Returns false if the request must be refused.
   *
   * @param roomBytes use of the pool at which large requests of all callers are refused
   * @param change resizes the reservation, or returns false
   */
  boolean tryChange(long roomBytes, Predicate<Reservation> change) {
    boolean fits = change.test(reservation);
    if (fits && bytes() > 0 && takesKeptRoom(roomBytes)) {
      reservation.resize(0);
      fits = false;
    }
    charge();
    return fits;
  }

  private boolean takesKeptRoom(long roomBytes) {
    // Only the caller's other requests count, so one request of any size is accepted.
    double spared =
        (double) holdings.spared(flow) - Math.ceil(Holdings.spared(charged.get(), charged.get()));
    // Half of the usual room, because a request without room fails instead of waiting.
    return spared / 2 > (double) Math.max(0, roomBytes - pool().bytes());
  }

  /** Changes the size of a request that cannot be refused. */
  void resize(long bytes) {
    reservation.resize(bytes);
    charge();
  }

  @Override
  public void close() {
    reservation.close();
    charge();
  }

  private void charge() {
    // Repeats if another thread has closed the reservation meanwhile.
    for (long held = bytes(); held != charged.get(); held = bytes()) {
      holdings.add(flow, held - charged.getAndSet(held));
    }
  }
}
