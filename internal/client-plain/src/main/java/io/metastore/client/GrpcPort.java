package io.metastore.client;

import com.google.protobuf.Message;
import io.metastore.api.ConnectOptions;
import io.metastore.core.message.RangeRequest;
import io.metastore.protocol.Call;
import io.metastore.protocol.typed.AdminPort;
import io.metastore.protocol.typed.RangePieces;
import io.metastore.protocol.typed.StorePort;
import io.metastore.protocol.typed.WatchFeed;
import io.metastore.protocol.typed.WatchSink;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Port of the typed API to remote servers. Thread-safe. */
final class GrpcPort implements StorePort, AutoCloseable {
  private final ConnectionGuard guard;
  private final AdminPort admin;

  GrpcPort(ConnectOptions options) {
    guard = new ConnectionGuard(options);
    admin = new GrpcAdminPort(this, guard, options);
  }

  /** See {@link ConnectionGuard#failure}. */
  CompletableFuture<Void> failure() {
    return guard.failure();
  }

  /** See {@link EndpointFailover#beginCommand}. To be called before the first call. */
  void beginCommand(FirstContact contact) {
    ClusterConnection connection = guard.connection();
    connection.execute(() -> connection.failover().beginCommand(contact));
  }

  /** Returns the URLs of the present endpoints. */
  List<URI> endpoints() {
    return guard.connection().urls();
  }

  @Override
  public <Q extends Message, R extends Message> CompletableFuture<R> call(
      Call<Q, R> call, Q request, Duration timeout) {
    return RetryingCall.send(guard.connection(), call, request, timeout, Integer.MAX_VALUE);
  }

  @Override
  public RangePieces rangeStream(RangeRequest request, Duration timeout) {
    return new PagedKeys(
        (page, answerBytesMax) ->
            RetryingCall.send(guard.connection(), Call.RANGE, page, timeout, answerBytesMax),
        request);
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
