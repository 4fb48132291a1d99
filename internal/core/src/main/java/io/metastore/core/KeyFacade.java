package io.metastore.core;

import com.google.protobuf.Message;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.UnknownOutcomeException;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.DeleteRangeResponse;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.PutResponse;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.ResponseOp;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.message.TxnResponse;
import io.metastore.core.mvcc.range.RangeCollector;
import io.metastore.core.reply.LargeReplies;
import io.metastore.core.reply.OpenResponse;
import io.metastore.core.reply.ReplyCollector;
import io.metastore.core.reply.ReplyLimit;
import io.metastore.core.reply.ReplyReader;
import io.metastore.core.reply.WriteCheck;
import io.metastore.core.task.Failures;
import io.metastore.core.txn.Txns;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Requests of {@link ReplicatedStore} for keys. A reply that may have records gets a {@link
 * ReplyCollector}, which limits the memory of all replies together (ADR 57).
 *
 * <p>Thread-safe; no method blocks. Cancelling a future frees everything that its reply holds.
 *
 * @param inPieces false if the caller takes its reply as one message, which has a lower limit
 */
record KeyFacade(
    ReadPath reads, WritePath writes, LargeReplies replies, ReplyReader reader, boolean inPieces) {
  /** Errors after which clients send a request again. */
  private static final Set<ErrorCode> REPEATABLE =
      Set.of(ErrorCode.STOPPED, ErrorCode.REQUEST_TOO_MANY_REQUESTS);

  CompletableFuture<OpenResponse<RangeResponse>> range(RangeRequest request, Duration timeout) {
    Runnable check = () -> Requests.check(request);
    return read(check, request.getSerializable(), timeout, into -> reads.range(request, into));
  }

  /** Waits for the read index, reads the first records, and waits for a place if there are more. */
  private <R extends Message> CompletableFuture<OpenResponse<R>> read(
      Runnable check,
      boolean serializable,
      Duration timeout,
      Function<RangeCollector, CompletableFuture<R>> scan) {
    try {
      check.run();
    } catch (MetastoreException e) {
      return CompletableFuture.failedFuture(e);
    }
    CompletableFuture<Void> index = reads.awaitIndex(serializable, timeout);
    if (!inPieces) {
      // A list in pieces is read twice, to measure it and to send it. A whole list is read once.
      return index.thenCompose(applied -> scan.apply(reads.whole())).thenApply(OpenResponse::of);
    }
    return collect(
        (collector, result) ->
            index
                .thenCompose(applied -> scan.apply(collector))
                .thenCompose(outline -> collector.finish(outline, limit())));
  }

  KeyStream rangeStream(RangeRequest request, Duration timeout) {
    try {
      Requests.checkStream(request);
    } catch (MetastoreException e) {
      return () -> CompletableFuture.failedFuture(e);
    }
    return request.getSortTarget() == RangeRequest.SortTarget.KEY
        ? reads.rangeStream(request, timeout)
        : new SortedKeyStream(() -> range(request, timeout));
  }

  CompletableFuture<OpenResponse<PutResponse>> put(PutRequest request, Duration timeout) {
    return request.getPrevKv()
        ? write((path, result) -> path.put(request, timeout, Function.identity()))
        : writes.put(request, timeout, OpenResponse::of);
  }

  CompletableFuture<OpenResponse<DeleteRangeResponse>> deleteRange(
      DeleteRangeRequest request, Duration timeout) {
    if (!request.getPrevKv()) {
      return writes.delete(request, timeout, OpenResponse::of);
    }
    RequestOp op = RequestOp.newBuilder().setRequestDeleteRange(request).build();
    return write(op, () -> Requests.check(request), timeout, ResponseOp::getResponseDeleteRange);
  }

  CompletableFuture<OpenResponse<TxnResponse>> txn(TxnRequest request, Duration timeout) {
    Runnable check = () -> check(request);
    if (Txns.isReadOnly(request)) {
      return read(check, Txns.isSerializable(request), timeout, into -> reads.txn(request, into));
    }
    RequestOp op = RequestOp.newBuilder().setRequestTxn(request).build();
    return WriteCheck.of(List.of(op)).recordsMax() > 0
        ? write(op, check, timeout, ResponseOp::getResponseTxn)
        : writes.txn(check, request, timeout, OpenResponse::of);
  }

  private void check(TxnRequest request) {
    TxnRequests.check(request, writes.settings().txnOpsMax());
    // As in etcd, a transaction with a nested one has the size limit of a write.
    if (request.getSerializedSize() > writes.settings().requestBytesMax()
        && Txns.allOperations(request).stream().anyMatch(RequestOp::hasRequestTxn)) {
      throw MetastoreException.of(ErrorCode.REQUEST_TOO_LARGE);
    }
  }

  private <R extends Message> CompletableFuture<OpenResponse<R>> write(
      RequestOp op, Runnable check, Duration timeout, Function<ResponseOp, R> response) {
    return write(
        (path, result) ->
            new MeasuredWrite(this, op, check, timeout, result).execute(path).thenApply(response));
  }

  private <R extends Message> CompletableFuture<OpenResponse<R>> write(
      BiFunction<WritePath, CompletableFuture<?>, CompletableFuture<R>> propose) {
    return collect(
        (collector, result) ->
            propose
                .apply(writes.collectingWith(collector), result)
                .thenCompose(outline -> executed(collector.finish(outline, limit()))));
  }

  /** Returns the limit for a reply that has a collector. */
  ReplyLimit limit() {
    long whole = Math.min(2 * writes.settings().replyBytesMax(), replies.limits().replyBytesMax());
    return inPieces
        ? ReplyLimit.ofEncoding(replies.limits().replyBytesMax())
        : ReplyLimit.ofMemory(whole);
  }

  ReplyCollector collector() {
    return new ReplyCollector(replies, reads.caller().ticket(), reader);
  }

  /** No failure of the reply to a write may suggest that the write was not executed. */
  private static <T> CompletableFuture<T> executed(CompletableFuture<T> reply) {
    return reply.exceptionallyCompose(
        failure ->
            CompletableFuture.failedFuture(
                Failures.cause(failure) instanceof MetastoreException lost
                    ? new UnknownOutcomeException(
                        REPEATABLE.contains(lost.code()) ? ErrorCode.TIMEOUT : lost.code(),
                        lost.getMessage() + "; the request was executed")
                    : failure));
  }

  /** Reads a response into memory, and closes it. Only that of a write can lack records. */
  static <R extends Message> CompletableFuture<R> whole(OpenResponse<R> response) {
    if (response.isWhole()) {
      response.close();
      return CompletableFuture.completedFuture(response.outline());
    }
    return executed(response.whole().whenComplete((whole, failure) -> response.close()));
  }

  /**
   * Runs the work on a reply with a new collector, which is closed unless the caller gets the
   * response.
   *
   * @param work gets the collector, and the future that the caller may cancel
   */
  private <R extends Message> CompletableFuture<OpenResponse<R>> collect(
      BiFunction<ReplyCollector, CompletableFuture<?>, CompletableFuture<OpenResponse<R>>> work) {
    ReplyCollector collector = collector();
    CompletableFuture<OpenResponse<R>> result = new CompletableFuture<>();
    var _ =
        result.whenComplete(
            (response, failure) -> {
              if (failure != null) {
                collector.close();
              }
            });
    var _ =
        work.apply(collector, result)
            .whenComplete(
                (response, failure) -> {
                  if (failure == null) {
                    result.complete(response);
                  } else {
                    collector.close(); // before the caller sees the failure
                    result.completeExceptionally(Failures.cause(failure));
                  }
                });
    return result;
  }
}
