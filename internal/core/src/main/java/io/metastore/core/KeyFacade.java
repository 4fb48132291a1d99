package io.metastore.core;

import io.metastore.api.error.MetastoreException;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.DeleteRangeResponse;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.PutResponse;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.message.TxnResponse;
import io.metastore.core.reply.OpenResponse;
import io.metastore.core.reply.WriteCheck;
import io.metastore.core.txn.Txns;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Requests of {@link ReplicatedStore} for keys. A request whose reply may have a record takes the
 * {@link ListPath}, which limits the memory of all replies together.
 *
 * <p>Thread-safe; no method blocks.
 */
record KeyFacade(
    ReadPath reads, WritePath writes, ListPath lists, ReplicatedStore.Settings settings) {

  CompletableFuture<OpenResponse<RangeResponse>> range(
      RangeRequest request, Duration timeout, ListPath.Form form) {
    try {
      Requests.check(request);
    } catch (MetastoreException e) {
      return CompletableFuture.failedFuture(e);
    }
    return lists.range(request, timeout, form);
  }

  KeyStream rangeStream(RangeRequest request, Duration timeout) {
    try {
      Requests.checkStream(request);
    } catch (MetastoreException e) {
      return () -> CompletableFuture.failedFuture(e);
    }
    return request.getSortTarget() == RangeRequest.SortTarget.KEY
        ? reads.rangeStream(request, timeout)
        : new SortedKeyStream(() -> lists.range(request, timeout, ListPath.Form.PIECES));
  }

  CompletableFuture<OpenResponse<PutResponse>> put(PutRequest request, Duration timeout) {
    return request.getPrevKv()
        ? lists.put(request, timeout)
        : writes.put(request, timeout, OpenResponse::of);
  }

  CompletableFuture<OpenResponse<DeleteRangeResponse>> deleteRange(
      DeleteRangeRequest request, Duration timeout, ListPath.Form form) {
    if (request.getPrevKv()) {
      return lists.delete(request, timeout, form);
    }
    return writes.propose(
        () -> Requests.check(request),
        Proposal.newBuilder().setDeleteRange(request),
        timeout,
        DeleteRangeResponse.Builder.class,
        done -> OpenResponse.of(done.setHeader(writes.complete(done.getHeader())).build()));
  }

  CompletableFuture<OpenResponse<TxnResponse>> txn(
      TxnRequest request, Duration timeout, ListPath.Form form) {
    if (Txns.isReadOnly(request)) {
      try {
        TxnRequests.check(request, settings.txnOpsMax());
      } catch (MetastoreException e) {
        return CompletableFuture.failedFuture(e);
      }
      return lists.read(request, timeout, form);
    }
    if (returnsRecords(request)) {
      return lists.write(request, timeout, form);
    }
    return writes.propose(
        () -> TxnRequests.check(request, settings.txnOpsMax()),
        Proposal.newBuilder().setTxn(request),
        timeout,
        TxnResponse.Builder.class,
        done -> OpenResponse.of(done.setHeader(writes.complete(done.getHeader())).build()));
  }

  private static boolean returnsRecords(TxnRequest request) {
    return WriteCheck.of(request.getSuccessList()).recordsMax() > 0
        || WriteCheck.of(request.getFailureList()).recordsMax() > 0;
  }
}
