package io.metastore.app.grpc;

import com.google.protobuf.MessageLite;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.memory.MemoryPool;
import io.metastore.api.memory.Reservation;
import io.metastore.core.fair.Flow;
import io.metastore.core.fair.Holdings;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.txn.Txns;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Memory of one request, which counts in a pool and for its caller. A caller leaves room as {@link
 * Holdings} says, so a greedy one is refused before the others.
 *
 * <p>One thread at a time may change the size. Any thread may close it.
 */
final class RequestMemory implements AutoCloseable {

  /** Memory of the objects for one operation of a transaction, and for its response. */
  private static final int OPERATION_BYTES = 512;

  /** Memory of the view that a write may hold for one operation that returns records. */
  private static final int VIEW_BYTES = 1024;

  private final MemoryPool pool;
  private final Reservation reservation;
  private final Holdings holdings;
  private final Flow flow;
  private final AtomicLong charged = new AtomicLong();

  /** Creates the memory with a size of 0. */
  RequestMemory(MemoryPool pool, Holdings holdings, Flow flow) {
    this.pool = pool;
    this.reservation = pool.reservation();
    this.holdings = holdings;
    this.flow = flow;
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
    return spared / 2 > (double) Math.max(0, roomBytes - pool.bytes());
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

  /** Reserves the memory of a request. Returns the reason to refuse it, or null. */
  @Nullable ErrorCode admit(MessageLite request) {
    long objects =
        request instanceof TxnRequest txn
            ? objectBytes(txn, Txns.isReadOnly(txn) ? 0 : VIEW_BYTES)
            : 0;
    if (objects > pool.bytesMax()) {
      return ErrorCode.TOO_MANY_OPS;
    }
    long bytes = request.getSerializedSize() + objects;
    return tryChange(pool.bytesMax() / 2, held -> hold(held, bytes))
        ? null
        : ErrorCode.REQUEST_TOO_MANY_REQUESTS;
  }

  /**
   * Reserves a message instead of the previous one. Returns false if it does not fit. A message of
   * any size fits into an empty pool.
   */
  static boolean hold(Reservation memory, long bytes) {
    memory.resize(0);
    MemoryPool pool = memory.pool();
    // The log and the store make copies of a large write, so fewer of those may be under way.
    return (bytes <= Reservation.SMALL_BYTES_MAX || pool.bytes() < pool.bytesMax() / 2)
        && memory.tryResize(Math.min(bytes, pool.reservationBytesMax()));
  }

  private static long objectBytes(TxnRequest txn, int viewBytes) {
    return (long) txn.getCompareCount() * OPERATION_BYTES / 2
        + objectBytes(txn.getSuccessList(), viewBytes)
        + objectBytes(txn.getFailureList(), viewBytes);
  }

  private static long objectBytes(List<RequestOp> branch, int viewBytes) {
    long sum = (long) branch.size() * OPERATION_BYTES;
    for (RequestOp op : branch) {
      if (op.hasRequestTxn()) {
        sum += objectBytes(op.getRequestTxn(), viewBytes);
      } else if (op.hasRequestRange()
          || op.getRequestPut().getPrevKv()
          || op.getRequestDeleteRange().getPrevKv()) {
        sum += viewBytes;
      }
    }
    return sum;
  }
}
