package io.metastore.core;

import com.google.protobuf.Message;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.UnknownOutcomeException;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.DeleteRangeResponse;
import io.metastore.core.message.Proposal;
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
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Path of requests whose replies may have records, in any number (ADR 57).
 *
 * <p>A write is refused for the size of its reply only before it is proposed, because every member
 * applies it afterwards. So the reply is measured on a current view first, unless the request
 * limits it. The keys may grow until the write is applied. A small reply has room for that. A reply
 * near the limit has none, and its write is proposed on the condition that its keys are unchanged.
 *
 * <p>Thread-safe; no method blocks. Cancelling a future frees everything that its reply holds.
 */
record ListPath(
    ReadPath reads,
    WritePath writes,
    LargeReplies replies,
    ReplicatedStore.Settings settings,
    ReplyReader reader) {
  /** Size of a reply for which its write gets another second, to delete or to compare the keys. */
  private static final long BYTES_PER_SECOND = 16L << 20;

  /** Errors after which clients send a request again. */
  private static final Set<ErrorCode> REPEATABLE =
      Set.of(ErrorCode.STOPPED, ErrorCode.REQUEST_TOO_MANY_REQUESTS);

  /** Form in which the caller takes a reply. */
  enum Form {
    /** Pieces, for a client on the network. */
    PIECES,
    /** One message in memory, which has a lower limit. */
    WHOLE
  }

  /**
   * Limits for the reply to a write.
   *
   * @param measured limit before the write is proposed
   * @param sent limit after it was applied
   */
  private record Limits(ReplyLimit measured, ReplyLimit sent) {}

  private Limits limits(Form form) {
    if (form == Form.PIECES) {
      return new Limits(inPieces(), inPieces());
    }
    long sent = Math.min(2 * settings.replyBytesMax(), replies.replyBytesMax());
    return new Limits(ReplyLimit.ofMemory(sent / 2), ReplyLimit.ofMemory(sent));
  }

  private ReplyLimit inPieces() {
    return ReplyLimit.ofEncoding(replies.replyBytesMax());
  }

  /** Reads keys. The request must have been checked. */
  CompletableFuture<OpenResponse<RangeResponse>> range(
      RangeRequest request, Duration timeout, Form form) {
    return read(form, ranges -> reads.range(request, timeout, ranges));
  }

  /** Runs a transaction that only reads. The request must have been checked. */
  CompletableFuture<OpenResponse<TxnResponse>> read(
      TxnRequest request, Duration timeout, Form form) {
    return read(form, ranges -> reads.txn(request, timeout, ranges));
  }

  private <R extends Message> CompletableFuture<OpenResponse<R>> read(
      Form form, Function<RangeCollector, CompletableFuture<R>> read) {
    if (form == Form.WHOLE) {
      // A list in pieces is read twice, to measure it and to send it. A whole list is read once.
      return read.apply(reads.whole()).thenApply(OpenResponse::of);
    }
    return collect(
        (collector, result) ->
            read.apply(collector).thenCompose(outline -> collector.finish(outline, inPieces())));
  }

  /** Checks and proposes a put that returns the record that it replaces. */
  CompletableFuture<OpenResponse<PutResponse>> put(PutRequest request, Duration timeout) {
    return collect(
        (collector, result) ->
            writes
                .collectingWith(collector)
                .put(request, timeout, Function.identity())
                .thenCompose(outline -> finishExecuted(collector, outline, inPieces())));
  }

  /** Checks and proposes a delete that returns its keys. */
  CompletableFuture<OpenResponse<DeleteRangeResponse>> delete(
      DeleteRangeRequest request, Duration timeout, Form form) {
    return write(
        new Write<>(
            RequestOp.newBuilder().setRequestDeleteRange(request).build(),
            () -> Requests.check(request),
            op -> {
              DeleteRangeResponse response = op.getResponseDeleteRange();
              return response.toBuilder().setHeader(writes.complete(response.getHeader())).build();
            }),
        timeout,
        limits(form));
  }

  /** Checks and proposes a transaction. */
  CompletableFuture<OpenResponse<TxnResponse>> write(
      TxnRequest request, Duration timeout, Form form) {
    return write(
        new Write<>(
            RequestOp.newBuilder().setRequestTxn(request).build(),
            () -> TxnRequests.check(request, settings.txnOpsMax()),
            op -> {
              TxnResponse response = op.getResponseTxn();
              return response.toBuilder().setHeader(writes.complete(response.getHeader())).build();
            }),
        timeout,
        limits(form));
  }

  /**
   * Delete or transaction, as the operation of a transaction.
   *
   * @param check throws a {@link MetastoreException} if the request is invalid
   * @param complete returns the response for the caller
   */
  private record Write<R>(RequestOp op, Runnable check, Function<ResponseOp, R> complete) {
    TxnRequest asTxn() {
      return op.hasRequestTxn()
          ? op.getRequestTxn()
          : TxnRequest.newBuilder().addSuccess(op).build();
    }
  }

  /** Upper bound for the size of a reply, as long as the store is at a revision. */
  private record Bound(long bytes, long revision) {
    static final Bound SMALL = new Bound(0, 0);

    Bound max(Bound other) {
      return new Bound(Math.max(bytes, other.bytes), revision == 0 ? other.revision : revision);
    }
  }

  private <R extends Message> CompletableFuture<OpenResponse<R>> write(
      Write<R> write, Duration timeout, Limits limits) {
    return collect(
        (collector, result) ->
            measure(write, timeout, limits, result)
                .thenCompose(
                    bound -> {
                      if (result.isDone()) {
                        throw MetastoreException.of(ErrorCode.CANCELED);
                      }
                      Duration longer = timeout.plusSeconds(bound.bytes() / BYTES_PER_SECOND);
                      return bound.bytes() > limits.sent().bytesMax() / 2
                          ? proposeUnlessChanged(write, bound.revision(), longer, collector)
                          : propose(write, longer, collector);
                    })
                .thenCompose(
                    op -> finishExecuted(collector, write.complete().apply(op), limits.sent())));
  }

  private CompletableFuture<Bound> measure(
      Write<?> write, Duration timeout, Limits limits, CompletableFuture<?> result) {
    TxnRequest txn = write.asTxn();
    CompletableFuture<Bound> bound = CompletableFuture.completedFuture(Bound.SMALL);
    for (List<RequestOp> branch : List.of(txn.getSuccessList(), txn.getFailureList())) {
      WriteCheck check = WriteCheck.of(branch);
      // No record is larger than the request that has put it.
      if (check.recordsMax() > Math.max(1, limits.sent().bytesMax() / settings.requestBytesMax())
          && !writes.isRefused(write.check())) {
        bound =
            bound.thenCompose(
                before ->
                    measure(txn, timeout, check, limits.measured(), result).thenApply(before::max));
      }
    }
    return bound;
  }

  private CompletableFuture<Bound> measure(
      TxnRequest txn,
      Duration timeout,
      WriteCheck check,
      ReplyLimit limit,
      CompletableFuture<?> result) {
    ReplyCollector collector = replies.collector(reads.ticket(), reader);
    var unused = result.whenComplete((response, failure) -> collector.close());
    return reads
        .beforeWrite(txn, check.ranges(), timeout, view -> check.collect(view, collector))
        .thenCompose(
            read ->
                read.bound(collector, limit).thenApply(bytes -> new Bound(bytes, read.revision())))
        .whenComplete((bound, failure) -> collector.close());
  }

  private CompletableFuture<ResponseOp> propose(
      Write<?> write, Duration timeout, ReplyCollector collector) {
    RequestOp op = write.op();
    return op.hasRequestTxn()
        ? propose(write, op.getRequestTxn(), timeout, collector)
            .thenApply(response -> ResponseOp.newBuilder().setResponseTxn(response).build())
        : writes
            .collectingWith(collector)
            .propose(
                write.check(),
                Proposal.newBuilder().setDeleteRange(op.getRequestDeleteRange()),
                timeout,
                DeleteRangeResponse.Builder.class,
                response -> ResponseOp.newBuilder().setResponseDeleteRange(response).build());
  }

  private CompletableFuture<TxnResponse> propose(
      Write<?> write, TxnRequest txn, Duration timeout, ReplyCollector collector) {
    return writes
        .collectingWith(collector)
        .propose(
            write.check(),
            Proposal.newBuilder().setTxn(txn),
            timeout,
            TxnResponse.Builder.class,
            TxnResponse.Builder::build);
  }

  /** Proposes the write inside an ordinary transaction, which members of every release know. */
  private CompletableFuture<ResponseOp> proposeUnlessChanged(
      Write<?> write, long revision, Duration timeout, ReplyCollector collector) {
    return propose(write, WriteCheck.unlessChanged(write.op(), revision), timeout, collector)
        .thenApply(
            outer -> {
              if (!outer.getSucceeded()) {
                throw MetastoreException.of(
                    ErrorCode.REPLY_TOO_LARGE,
                    ErrorCode.REPLY_TOO_LARGE.text()
                        + "; it is near the limit, and its keys are being written");
              }
              ResponseOp.Builder inner = outer.getResponses(0).toBuilder();
              if (inner.hasResponseTxn()) {
                inner.getResponseTxnBuilder().setHeader(outer.getHeader());
              }
              return inner.build();
            });
  }

  /** Finishes the reply to a write. No failure may suggest that the write was not executed. */
  private static <R extends Message> CompletableFuture<OpenResponse<R>> finishExecuted(
      ReplyCollector collector, R outline, ReplyLimit limit) {
    return executed(
        CompletableFuture.completedFuture(outline)
            .thenCompose(collected -> collector.finish(collected, limit)));
  }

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
    ReplyCollector collector = replies.collector(reads.ticket(), reader);
    CompletableFuture<OpenResponse<R>> result = new CompletableFuture<>();
    CompletableFuture<?> unused =
        result.whenComplete(
            (response, failure) -> {
              if (failure != null) {
                collector.close();
              }
            });
    unused =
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
