package io.metastore.app.rest;

import com.google.protobuf.ByteString;
import io.metastore.api.error.ErrorCode;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.grpc.stub.OverviewGrpc;
import io.metastore.core.message.CallerReport;
import io.metastore.core.message.Compare;
import io.metastore.core.message.Compare.CompareResult;
import io.metastore.core.message.Compare.CompareTarget;
import io.metastore.core.message.OverviewRequest;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.TxnRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.util.Comparator;
import java.util.concurrent.CompletableFuture;

/**
 * Put after which a key has the lease that it had, if any. etcd's put keeps a lease only if the key
 * exists, so a transaction chooses between the two kinds of put. The futures have the revision.
 */
record LeaseKeepingPut(ApiRequest request, PutRequest put, Preconditions conditions) {
  /** Writes the key. Fails with status 412 if the conditions are not met. */
  CompletableFuture<Long> send() {
    if (!conditions.isEmpty()) {
      return guarded(false);
    }
    return mayCompare()
        .thenCompose(
            may ->
                may
                    ? guarded(false)
                        .exceptionallyCompose(
                            failure ->
                                ProblemException.has(failure, ErrorCode.REQUEST_TOO_LARGE)
                                    ? unguarded()
                                    : CompletableFuture.failedFuture(failure))
                    : unguarded());
  }

  /** A comparison needs the permission to read, and each denial would be in the audit log. */
  private CompletableFuture<Boolean> mayCompare() {
    boolean anonymous =
        request.http().header(HttpHeaderNames.AUTHORIZATION).isEmpty()
            && request.http().client().tls().isEmpty();
    return anonymous
        ? CompletableFuture.completedFuture(true)
        : request
            .call(OverviewGrpc.getCallerMethod(), OverviewRequest.getDefaultInstance())
            .handle((caller, refusal) -> refusal == null && mayRead(caller));
  }

  private boolean mayRead(CallerReport caller) {
    Comparator<ByteString> order = ByteString.unsignedLexicographicalComparator();
    return caller.getReadableList().stream()
        .anyMatch(
            keys ->
                order.compare(keys.getKey(), put.getKey()) <= 0
                    && (keys.getEnd().isEmpty() || order.compare(put.getKey(), keys.getEnd()) < 0));
  }

  /** Writes on the assumption that the key has a lease, or has none, and otherwise on the other. */
  private CompletableFuture<Long> guarded(boolean leased) {
    TxnRequest.Builder txn =
        conditions
            .transaction(
                put.getKey(),
                RequestOp.newBuilder()
                    .setRequestPut(put.toBuilder().setIgnoreLease(leased))
                    .build())
            .addCompare(
                Compare.newBuilder()
                    .setKey(put.getKey())
                    .setTarget(CompareTarget.LEASE)
                    .setResult(leased ? CompareResult.NOT_EQUAL : CompareResult.EQUAL)
                    .setLease(0));
    return request
        .call(KVGrpc.getTxnMethod(), txn.build())
        .thenCompose(
            response -> {
              conditions.requireMet(response);
              return response.getSucceeded()
                  ? CompletableFuture.completedFuture(response.getHeader().getRevision())
                  : guarded(!leased);
            });
  }

  /** Writes without a comparison. A key that is created between the two puts loses its lease. */
  private CompletableFuture<Long> unguarded() {
    return request
        .call(KVGrpc.getPutMethod(), put.toBuilder().setIgnoreLease(true).build())
        .exceptionallyCompose(
            failure ->
                ProblemException.has(failure, ErrorCode.KEY_NOT_FOUND)
                    ? request.call(KVGrpc.getPutMethod(), put)
                    : CompletableFuture.failedFuture(failure))
        .thenApply(response -> response.getHeader().getRevision());
  }
}
