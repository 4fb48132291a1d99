package io.metastore.core;

import io.metastore.api.error.MetastoreException;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.DeleteRangeResponse;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.message.TxnResponse;
import io.metastore.core.mvcc.KeyRanges;
import io.metastore.core.mvcc.range.RangeReader;
import io.metastore.core.reply.LargeReplies;
import io.metastore.core.reply.OpenResponse;
import io.metastore.core.reply.WriteCheck;
import io.metastore.core.txn.Txns;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Ranges, deletes and transactions of {@link ReplicatedStore}. A request whose reply may list
 * records takes the {@link ListPath}. The others, such as a get or a compare-and-swap, do not pay
 * for that path.
 *
 * <p>Thread-safe; no method blocks.
 */
final class KeyFacade {
  private final ReadPath reads;
  private final WritePath writes;
  private final ListPath lists;
  private final int txnOpsMax;

  KeyFacade(
      ReadPath reads, WritePath writes, LargeReplies replies, ReplicatedStore.Settings settings) {
    this.reads = reads;
    this.writes = writes;
    this.lists = new ListPath(reads, writes, replies, settings);
    this.txnOpsMax = settings.txnOpsMax();
  }

  CompletableFuture<RangeResponse> range(RangeRequest request) {
    try {
      Requests.check(request);
    } catch (MetastoreException e) {
      return CompletableFuture.failedFuture(e);
    }
    return reads.range(request);
  }

  CompletableFuture<OpenResponse<RangeResponse>> openRange(RangeRequest request) {
    if (RangeReader.isSingleKey(request)) {
      return range(request).thenApply(OpenResponse::of);
    }
    try {
      Requests.check(request);
    } catch (MetastoreException e) {
      return CompletableFuture.failedFuture(e);
    }
    return lists.range(request);
  }

  KeyStream rangeStream(RangeRequest request) {
    try {
      Requests.checkStream(request);
    } catch (MetastoreException e) {
      return () -> CompletableFuture.failedFuture(e);
    }
    return request.getSortTarget() == RangeRequest.SortTarget.KEY
        ? reads.rangeStream(request)
        : new SortedKeyStream(() -> lists.range(request));
  }

  CompletableFuture<DeleteRangeResponse> deleteRange(DeleteRangeRequest request, Duration timeout) {
    if (isList(request)) {
      return lists.delete(request, timeout, lists.inMemory()).thenCompose(ListPath::whole);
    }
    return writes.propose(
        () -> Requests.check(request),
        Proposal.newBuilder().setDeleteRange(request),
        timeout,
        DeleteRangeResponse.Builder.class,
        response -> response.setHeader(writes.complete(response.getHeader())).build());
  }

  CompletableFuture<OpenResponse<DeleteRangeResponse>> openDeleteRange(
      DeleteRangeRequest request, Duration timeout) {
    return isList(request)
        ? lists.delete(request, timeout, lists.inPieces())
        : deleteRange(request, timeout).thenApply(OpenResponse::of);
  }

  CompletableFuture<TxnResponse> txn(TxnRequest request, Duration timeout) {
    if (!Txns.isReadOnly(request)) {
      return isList(request)
          ? lists.write(request, timeout, lists.inMemory()).thenCompose(ListPath::whole)
          : propose(request, timeout);
    }
    try {
      TxnRequests.check(request, txnOpsMax);
    } catch (MetastoreException e) {
      return CompletableFuture.failedFuture(e);
    }
    return reads.txn(request);
  }

  CompletableFuture<OpenResponse<TxnResponse>> openTxn(TxnRequest request, Duration timeout) {
    if (!Txns.isReadOnly(request)) {
      return isList(request)
          ? lists.write(request, timeout, lists.inPieces())
          : propose(request, timeout).thenApply(OpenResponse::of);
    }
    try {
      TxnRequests.check(request, txnOpsMax);
    } catch (MetastoreException e) {
      return CompletableFuture.failedFuture(e);
    }
    return lists.read(request);
  }

  private CompletableFuture<TxnResponse> propose(TxnRequest request, Duration timeout) {
    return writes.propose(
        () -> TxnRequests.check(request, txnOpsMax),
        Proposal.newBuilder().setTxn(request),
        timeout,
        TxnResponse.Builder.class,
        response -> response.setHeader(writes.complete(response.getHeader())).build());
  }

  /** Returns true if the reply to a delete may have more records than the reply to a put. */
  private static boolean isList(DeleteRangeRequest request) {
    return request.getPrevKv() && !KeyRanges.isSingle(request.getRangeEnd());
  }

  /** Returns true if the reply to a transaction may have more records than the reply to a put. */
  private static boolean isList(TxnRequest request) {
    return WriteCheck.of(request.getSuccessList()).recordsMax() > 1
        || WriteCheck.of(request.getFailureList()).recordsMax() > 1;
  }
}
