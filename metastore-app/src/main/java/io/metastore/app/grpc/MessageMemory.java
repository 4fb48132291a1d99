package io.metastore.app.grpc;

import com.google.protobuf.MessageLite;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.memory.MemoryPool;
import io.metastore.api.memory.Reservation;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.txn.Txns;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sizes of the messages that open calls hold on the heap. A request stays there while it waits for
 * the read barrier, a thread or its turn, and any number of requests may wait.
 */
final class MessageMemory {
  /** Memory of the objects for one operation of a transaction, and for its response. */
  private static final int OPERATION_BYTES = 512;

  /** Memory of the view that a write may hold for one operation that returns records. */
  private static final int VIEW_BYTES = 1024;

  private MessageMemory() {}

  /** Reserves the memory of a request. Returns the reason to refuse it, or null. */
  static @Nullable ErrorCode admit(RequestMemory memory, MessageLite request) {
    long objects =
        request instanceof TxnRequest txn
            ? objectBytes(txn, Txns.isReadOnly(txn) ? 0 : VIEW_BYTES)
            : 0;
    if (objects > memory.pool().bytesMax()) {
      return ErrorCode.TOO_MANY_OPS;
    }
    long bytes = request.getSerializedSize() + objects;
    return memory.tryChange(memory.pool().bytesMax() / 2, held -> hold(held, bytes))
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
