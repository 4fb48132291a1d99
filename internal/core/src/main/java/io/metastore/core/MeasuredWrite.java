package io.metastore.core;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.ResponseOp;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.message.TxnResponse;
import io.metastore.core.reply.ReplyCollector;
import io.metastore.core.reply.ReplyLimit;
import io.metastore.core.reply.WriteCheck;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Delete or transaction whose reply may have any number of records (ADR 57).
 *
 * <p>A write is refused for the size of its reply only before it is proposed, because every member
 * applies it afterwards. So the reply is measured on a current view first, unless the request
 * limits it. The keys may grow until the write is applied. A small reply has room for that. A reply
 * near the limit has none, and its write is proposed on the condition that its keys are unchanged.
 *
 * <p>Thread-safe; no method blocks.
 *
 * @param check throws a {@link MetastoreException} if the request is invalid
 * @param result completes early if the caller leaves
 */
record MeasuredWrite(
    KeyFacade keys, RequestOp op, Runnable check, Duration timeout, CompletableFuture<?> result) {
  /** Size of a reply for which its write gets another second, to delete or to compare the keys. */
  private static final long BYTES_PER_SECOND = 16L << 20;

  /** Upper bound for the size of a reply, as long as the store is at a revision. */
  private record Bound(long bytes, long revision) {
    static final Bound SMALL = new Bound(0, 0);

    Bound max(Bound other) {
      return new Bound(Math.max(bytes, other.bytes), revision == 0 ? other.revision : revision);
    }
  }

  /** Measures the reply, and proposes the write. Returns the outline of the reply. */
  CompletableFuture<ResponseOp> execute(WritePath writes) {
    TxnRequest txn =
        op.hasRequestTxn() ? op.getRequestTxn() : TxnRequest.newBuilder().addSuccess(op).build();
    return measure(txn, txn.getSuccessList())
        .thenCompose(first -> measure(txn, txn.getFailureList()).thenApply(first::max))
        .thenCompose(bound -> propose(writes, bound));
  }

  private CompletableFuture<Bound> measure(TxnRequest txn, List<RequestOp> branch) {
    WriteCheck reply = WriteCheck.of(branch);
    long bytesMax = keys.limit().bytesMax();
    // No record is larger than the request that has put it.
    long recordsMax = Math.max(1, bytesMax / keys.writes().settings().requestBytesMax());
    if (reply.recordsMax() <= recordsMax || keys.writes().isRefused(check)) {
      return CompletableFuture.completedFuture(Bound.SMALL);
    }
    ReplyLimit limit = keys.inPieces() ? keys.limit() : ReplyLimit.ofMemory(bytesMax / 2);
    ReplyCollector collector = keys.collector();
    var _ = result.whenComplete((response, failure) -> collector.close());
    return keys.reads()
        .beforeWrite(txn, reply.ranges(), timeout, view -> reply.collect(view, collector))
        .thenCompose(
            read ->
                read.bound(collector, limit).thenApply(bytes -> new Bound(bytes, read.revision())))
        .whenComplete((bound, failure) -> collector.close());
  }

  private CompletableFuture<ResponseOp> propose(WritePath writes, Bound bound) {
    if (result.isDone()) {
      throw MetastoreException.of(ErrorCode.CANCELED);
    }
    Duration longer = timeout.plusSeconds(bound.bytes() / BYTES_PER_SECOND);
    if (bound.bytes() > keys.limit().bytesMax() / 2) {
      // Inside an ordinary transaction, which members of every release know.
      return writes.txn(
          check, WriteCheck.unlessChanged(op, bound.revision()), longer, MeasuredWrite::unwrap);
    }
    ResponseOp.Builder reply = ResponseOp.newBuilder();
    return op.hasRequestTxn()
        ? writes.txn(check, op.getRequestTxn(), longer, done -> reply.setResponseTxn(done).build())
        : writes.delete(
            op.getRequestDeleteRange(), longer, done -> reply.setResponseDeleteRange(done).build());
  }

  private static ResponseOp unwrap(TxnResponse outer) {
    if (!outer.getSucceeded()) {
      throw MetastoreException.of(
          ErrorCode.REPLY_TOO_LARGE,
          ErrorCode.REPLY_TOO_LARGE.text()
              + "; it is near the limit, and its keys are being written");
    }
    ResponseOp.Builder inner = outer.getResponses(0).toBuilder();
    if (inner.hasResponseTxn()) {
      inner.getResponseTxnBuilder().setHeader(outer.getHeader());
    } else {
      inner.getResponseDeleteRangeBuilder().setHeader(outer.getHeader());
    }
    return inner.build();
  }
}
