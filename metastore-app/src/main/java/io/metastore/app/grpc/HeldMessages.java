package io.metastore.app.grpc;

import com.google.protobuf.MessageLite;
import io.metastore.api.error.ErrorCode;
import io.metastore.core.consensus.Backlog;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.txn.Txns;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Limit for the messages that open calls hold on the heap. A request stays there while it waits for
 * the read barrier, a thread or its turn, and any number of requests may wait.
 *
 * <p>Thread-safe.
 */
final class HeldMessages {
  /** Smaller messages are not counted, because {@link CallMemoryLimit} limits their number. */
  private static final int COUNTED_BYTES_MIN = 4 << 10;

  /** Larger messages leave half of the memory to the others. */
  private static final int SMALL_BYTES_MAX = 64 << 10;

  /** Memory of the objects for one operation of a transaction, and for its response. */
  private static final int OPERATION_BYTES = 512;

  /** Memory of the view that a write may hold for one operation that returns records. */
  private static final int VIEW_BYTES = 1024;

  private static final long CLOSED = -1;

  private final AtomicLong bytes = new AtomicLong();
  private final long bytesMax;

  HeldMessages(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  Backlog backlog() {
    return new Backlog("messages", bytes.get(), bytesMax);
  }

  /** Returns a share of nothing, which the caller must close. */
  Share share() {
    return new Share();
  }

  /** Memory of one message. */
  final class Share {
    private final AtomicLong own = new AtomicLong();

    /** Counts a request. Returns the reason to refuse it, or null. */
    @Nullable ErrorCode admit(MessageLite request) {
      long objects =
          request instanceof TxnRequest txn
              ? objectBytes(txn, Txns.isReadOnly(txn) ? 0 : VIEW_BYTES)
              : 0;
      if (objects > bytesMax) {
        return ErrorCode.TOO_MANY_OPS;
      }
      return resize(request.getSerializedSize() + objects)
          ? null
          : ErrorCode.REQUEST_TOO_MANY_REQUESTS;
    }

    /**
     * Replaces the counted size. The last message may exceed the limit, so one of any size fits.
     *
     * @return false if the others have reached the limit: nothing is counted then
     */
    boolean resize(long size) {
      replace(0);
      if (size < COUNTED_BYTES_MIN) {
        return true;
      }
      if (bytes.get() >= (size <= SMALL_BYTES_MAX ? bytesMax : bytesMax / 2)) {
        return false;
      }
      replace(size);
      return true;
    }

    boolean isCounted() {
      return own.get() > 0;
    }

    /** Frees the memory. Later sizes are not counted. */
    void close() {
      replace(CLOSED);
    }

    private void replace(long size) {
      long before = own.getAndUpdate(held -> held == CLOSED ? CLOSED : size);
      if (before != CLOSED && before != Math.max(0, size)) {
        bytes.addAndGet(Math.max(0, size) - before);
      }
    }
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
