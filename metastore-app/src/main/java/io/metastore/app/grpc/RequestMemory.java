package io.metastore.app.grpc;

import io.metastore.api.memory.MemoryPool;
import io.metastore.api.memory.Reservation;
import io.metastore.app.account.Account;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Memory of one request, which counts in a pool and in its caller's account. The last eighth of the
 * room is kept for callers that hold little, so a greedy caller is refused before them (ADR 84).
 *
 * <p>One thread at a time may change the size. Any thread may close it.
 */
final class RequestMemory implements AutoCloseable {
  private static final int KEPT_SHARE = 8;

  private final Reservation reservation;
  private final AtomicLong callerBytes;
  private final AtomicLong charged = new AtomicLong();

  /**
   * Creates the memory with a size of 0.
   *
   * @param caller null if the caller is not known
   */
  RequestMemory(MemoryPool pool, @Nullable Account caller) {
    this.reservation = pool.reservation();
    this.callerBytes = caller == null ? new AtomicLong() : caller.requestBytes();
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
    long kept = roomBytes / KEPT_SHARE;
    long ofOtherCalls = callerBytes.get() - charged.get();
    return ofOtherCalls > kept && pool().bytes() > roomBytes - kept;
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
      callerBytes.addAndGet(held - charged.getAndSet(held));
    }
  }
}
