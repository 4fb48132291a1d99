package io.metastore.app.rest;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.app.grpc.ServiceCall;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.grpc.stub.WatchGrpc;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.WatchRequest;
import io.metastore.core.message.WatchResponse;
import io.metastore.protocol.Call;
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

  @Override
  public <Q extends Message, R extends Message> CompletableFuture<R> call(
      Call<Q, R> call, Q message, Duration timeout) {
    return call(request.<Q, R>definition(call.fullName()).getMethodDescriptor(), message);
  }

  /** Returns the failure that a status stands for. */
  static MetastoreException failure(Status status) {
    String text = String.valueOf(status.getDescription());
    return MetastoreException.of(ErrorCode.ofText(text), text);
  }

  @Override
  public RangePieces rangeStream(RangeRequest range, Duration timeout) {
    return PulledCall.start(request, KVGrpc.getRangeStreamMethod(), range)::next;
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
