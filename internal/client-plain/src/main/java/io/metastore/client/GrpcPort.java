package io.metastore.client;

import io.grpc.MethodDescriptor;
import io.metastore.api.RemoteSetup;
import io.metastore.core.message.CompactionRequest;
import io.metastore.core.message.CompactionResponse;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.DeleteRangeResponse;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseGrantResponse;
import io.metastore.core.message.LeaseKeepAliveRequest;
import io.metastore.core.message.LeaseKeepAliveResponse;
import io.metastore.core.message.LeaseLeasesRequest;
import io.metastore.core.message.LeaseLeasesResponse;
import io.metastore.core.message.LeaseRevokeRequest;
import io.metastore.core.message.LeaseRevokeResponse;
import io.metastore.core.message.LeaseTimeToLiveRequest;
import io.metastore.core.message.LeaseTimeToLiveResponse;
import io.metastore.core.message.OriginsRequest;
import io.metastore.core.message.OriginsResponse;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.PutResponse;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.RevisionAtRequest;
import io.metastore.core.message.RevisionAtResponse;
import io.metastore.core.message.StatusRequest;
import io.metastore.core.message.StatusResponse;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.message.TxnResponse;
import io.metastore.protocol.typed.AdminPort;
import io.metastore.protocol.typed.RangePieces;
import io.metastore.protocol.typed.StorePort;
import io.metastore.protocol.typed.WatchFeed;
import io.metastore.protocol.typed.WatchSink;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Port of the typed API to remote servers. Thread-safe. */
final class GrpcPort implements StorePort, AutoCloseable {
  private final ConnectionGuard guard;
  private final AdminPort admin;

  GrpcPort(RemoteSetup setup) {
    guard = new ConnectionGuard(setup);
    admin = new GrpcAdminPort(guard, setup.options());
  }

  /** See {@link ConnectionGuard#failure}. */
  CompletableFuture<Void> failure() {
    return guard.failure();
  }

  /** Returns the URLs of the present endpoints. */
  List<URI> endpoints() {
    return guard.connection().urls();
  }

  private <Q, R> CompletableFuture<R> send(
      MethodDescriptor<Q, R> method, Q request, Duration timeout) {
    return RetryingCall.send(guard.connection(), method, request, timeout, Integer.MAX_VALUE);
  }

  @Override
  public CompletableFuture<RangeResponse> range(RangeRequest request, Duration timeout) {
    return send(EtcdMethods.RANGE, request, timeout);
  }

  @Override
  public RangePieces rangeStream(RangeRequest request, Duration timeout) {
    return new PagedKeys(
        (page, answerBytesMax) ->
            RetryingCall.send(guard.connection(), EtcdMethods.RANGE, page, timeout, answerBytesMax),
        request);
  }

  @Override
  public CompletableFuture<PutResponse> put(PutRequest request, Duration timeout) {
    return send(EtcdMethods.PUT, request, timeout);
  }

  @Override
  public CompletableFuture<DeleteRangeResponse> deleteRange(
      DeleteRangeRequest request, Duration timeout) {
    return send(EtcdMethods.DELETE_RANGE, request, timeout);
  }

  @Override
  public CompletableFuture<TxnResponse> txn(TxnRequest request, Duration timeout) {
    return send(
        isReadOnly(request) ? EtcdMethods.READ_ONLY_TXN : EtcdMethods.TXN, request, timeout);
  }

  private static boolean isReadOnly(TxnRequest txn) {
    return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
        .allMatch(
            step ->
                step.hasRequestRange()
                    || (step.hasRequestTxn() && isReadOnly(step.getRequestTxn())));
  }

  @Override
  public CompletableFuture<OriginsResponse> origins(OriginsRequest request, Duration timeout) {
    return send(EtcdMethods.ORIGINS, request, timeout);
  }

  @Override
  public CompletableFuture<RevisionAtResponse> revisionAt(
      RevisionAtRequest request, Duration timeout) {
    return send(EtcdMethods.REVISION_AT, request, timeout);
  }

  @Override
  public CompletableFuture<CompactionResponse> compact(
      CompactionRequest request, Duration timeout) {
    return send(EtcdMethods.COMPACT, request, timeout);
  }

  @Override
  public CompletableFuture<LeaseGrantResponse> leaseGrant(
      LeaseGrantRequest request, Duration timeout) {
    return send(EtcdMethods.LEASE_GRANT, request, timeout);
  }

  @Override
  public CompletableFuture<LeaseRevokeResponse> leaseRevoke(
      LeaseRevokeRequest request, Duration timeout) {
    return send(EtcdMethods.LEASE_REVOKE, request, timeout);
  }

  @Override
  public CompletableFuture<LeaseKeepAliveResponse> leaseKeepAlive(
      LeaseKeepAliveRequest request, Duration timeout) {
    return send(EtcdMethods.LEASE_KEEP_ALIVE, request, timeout);
  }

  @Override
  public CompletableFuture<LeaseTimeToLiveResponse> leaseTimeToLive(
      LeaseTimeToLiveRequest request, Duration timeout) {
    return send(EtcdMethods.LEASE_TTL, request, timeout);
  }

  @Override
  public CompletableFuture<LeaseLeasesResponse> leaseLeases(
      LeaseLeasesRequest request, Duration timeout) {
    return send(EtcdMethods.LEASES, request, timeout);
  }

  @Override
  public CompletableFuture<StatusResponse> status(Duration timeout) {
    return send(EtcdMethods.STATUS, StatusRequest.getDefaultInstance(), timeout);
  }

  @Override
  public WatchFeed watch(WatchSink receiver) {
    return new MovableWatch(guard, receiver);
  }

  @Override
  public void close() {
    guard.close();
  }

  @Override
  public AdminPort admin() {
    return admin;
  }
}
