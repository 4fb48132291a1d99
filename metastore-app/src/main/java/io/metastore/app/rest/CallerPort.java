package io.metastore.app.rest;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.app.grpc.ServiceCall;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.grpc.stub.LeaseGrpc;
import io.metastore.app.grpc.stub.MaintenanceGrpc;
import io.metastore.app.grpc.stub.OverviewGrpc;
import io.metastore.app.grpc.stub.WatchGrpc;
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
import io.metastore.core.message.WatchRequest;
import io.metastore.core.message.WatchResponse;
import io.metastore.protocol.typed.RangePieces;
import io.metastore.protocol.typed.StorePort;
import io.metastore.protocol.typed.WatchFeed;
import io.metastore.protocol.typed.WatchSink;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Port of the typed API for the client of one request. Each call is a call of a gRPC method with
 * that client's credentials, so the port can do exactly what the client can. The calls have the
 * server's request timeout, and end with the request. Thread-safe.
 *
 * @param request the client's request
 */
record CallerPort(ApiRequest request) implements StorePort {
  /** Calls a method that has one response. The future fails with a {@link MetastoreException}. */
  <Q, R> CompletableFuture<R> call(MethodDescriptor<Q, R> method, Q message) {
    return PulledCall.start(request, method, message).only();
  }

  /** Returns the failure that a status stands for. */
  static MetastoreException failure(Status status) {
    String text = String.valueOf(status.getDescription());
    return MetastoreException.of(ErrorCode.ofText(text), text);
  }

  @Override
  public CompletableFuture<RangeResponse> range(RangeRequest range, Duration timeout) {
    return call(KVGrpc.getRangeMethod(), range);
  }

  @Override
  public RangePieces rangeStream(RangeRequest range, Duration timeout) {
    return PulledCall.start(request, KVGrpc.getRangeStreamMethod(), range)::next;
  }

  @Override
  public CompletableFuture<PutResponse> put(PutRequest put, Duration timeout) {
    return call(KVGrpc.getPutMethod(), put);
  }

  @Override
  public CompletableFuture<DeleteRangeResponse> deleteRange(
      DeleteRangeRequest delete, Duration timeout) {
    return call(KVGrpc.getDeleteRangeMethod(), delete);
  }

  @Override
  public CompletableFuture<TxnResponse> txn(TxnRequest txn, Duration timeout) {
    return call(KVGrpc.getTxnMethod(), txn);
  }

  @Override
  public CompletableFuture<OriginsResponse> origins(OriginsRequest question, Duration timeout) {
    return call(OverviewGrpc.getOriginsMethod(), question);
  }

  @Override
  public CompletableFuture<RevisionAtResponse> revisionAt(
      RevisionAtRequest question, Duration timeout) {
    return call(OverviewGrpc.getRevisionAtMethod(), question);
  }

  @Override
  public CompletableFuture<CompactionResponse> compact(
      CompactionRequest compaction, Duration timeout) {
    return call(KVGrpc.getCompactMethod(), compaction);
  }

  @Override
  public CompletableFuture<LeaseGrantResponse> leaseGrant(
      LeaseGrantRequest grant, Duration timeout) {
    return call(LeaseGrpc.getLeaseGrantMethod(), grant);
  }

  @Override
  public CompletableFuture<LeaseRevokeResponse> leaseRevoke(
      LeaseRevokeRequest revoke, Duration timeout) {
    return call(LeaseGrpc.getLeaseRevokeMethod(), revoke);
  }

  @Override
  public CompletableFuture<LeaseKeepAliveResponse> leaseKeepAlive(
      LeaseKeepAliveRequest renewal, Duration timeout) {
    return call(LeaseGrpc.getLeaseKeepAliveMethod(), renewal);
  }

  @Override
  public CompletableFuture<LeaseTimeToLiveResponse> leaseTimeToLive(
      LeaseTimeToLiveRequest question, Duration timeout) {
    return call(LeaseGrpc.getLeaseTimeToLiveMethod(), question);
  }

  @Override
  public CompletableFuture<LeaseLeasesResponse> leaseLeases(
      LeaseLeasesRequest question, Duration timeout) {
    return call(LeaseGrpc.getLeaseLeasesMethod(), question);
  }

  @Override
  public CompletableFuture<StatusResponse> status(Duration timeout) {
    return call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
  }

  @Override
  public WatchFeed watch(WatchSink sink) {
    return new Feed(request, request.open(WatchGrpc.getWatchMethod(), new Receiver(sink)));
  }

  /** Call of the Watch method with one watch. */
  private record Feed(ApiRequest owner, ServiceCall<WatchRequest, WatchResponse> call)
      implements WatchFeed {
    @Override
    public void request(WatchRequest message) {
      call.send(message);
    }

    @Override
    public void ready() {
      owner.resume(call);
    }

    @Override
    public void close() {
      owner.release(call);
    }
  }

  /** Receiver of that call's responses. */
  private record Receiver(WatchSink sink) implements ServiceCall.Receiver<WatchResponse> {
    @Override
    public boolean isReady() {
      return sink.isReady();
    }

    @Override
    public void message(WatchResponse response) {
      sink.send(response);
    }

    @Override
    public void closed(Status status) {
      sink.end(failure(status).code());
    }

    @Override
    public void abandoned() {
      sink.end(ErrorCode.CANCELED);
    }
  }
}
