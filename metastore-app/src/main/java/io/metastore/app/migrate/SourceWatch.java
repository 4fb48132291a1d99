package io.metastore.app.migrate;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import io.metastore.app.grpc.stub.WatchGrpc;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchRequest;
import io.metastore.core.message.WatchResponse;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Watch of all keys of the source. It requires a leader, because a member that is cut off would
 * never send an event. Large revisions come in fragments.
 *
 * <p>Belongs to one thread. gRPC's thread fills the queue with at most {@link #WINDOW} responses.
 */
final class SourceWatch implements AutoCloseable {
  private static final Metadata.Key<String> HAS_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  /** Number of responses that may wait. */
  private static final int WINDOW = 16;

  /** Response, or the end of the stream, whose status is then not null. */
  private record Arrival(WatchResponse response, @Nullable Status end) {}

  private final BlockingQueue<Arrival> arrivals = new LinkedBlockingQueue<>();
  private final ClientCall<WatchRequest, WatchResponse> call;

  private SourceWatch(ClientCall<WatchRequest, WatchResponse> call) {
    this.call = call;
  }

  /** Opens a watch that begins at a revision. */
  static SourceWatch open(RemoteCluster source, long revision) throws IOException {
    Metadata headers = new Metadata();
    headers.put(HAS_LEADER, "true");
    SourceWatch watch =
        new SourceWatch(
            ClientInterceptors.intercept(
                    source.channel(), MetadataUtils.newAttachHeadersInterceptor(headers))
                .newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT));
    watch.call.start(watch.new Listener(), new Metadata());
    watch.call.sendMessage(
        WatchRequest.newBuilder()
            .setCreateRequest(
                WatchCreateRequest.newBuilder()
                    .setKey(AllKeys.FIRST)
                    .setRangeEnd(AllKeys.FIRST)
                    .setStartRevision(revision)
                    .setFragment(true))
            .build());
    watch.call.request(WINDOW);
    return watch;
  }

  /**
   * Returns the next response; empty if none arrives in time.
   *
   * @throws io.grpc.StatusRuntimeException if the stream has ended
   */
  Optional<WatchResponse> next(long timeoutNanos) throws InterruptedException {
    Arrival arrival = arrivals.poll(timeoutNanos, TimeUnit.NANOSECONDS);
    if (arrival == null) {
      return Optional.empty();
    }
    if (arrival.end() != null) {
      throw arrival.end().asRuntimeException();
    }
    call.request(1);
    return Optional.of(arrival.response());
  }

  /** Returns true if a response waits. */
  boolean hasNext() {
    return !arrivals.isEmpty();
  }

  @Override
  public void close() {
    call.cancel("the migration goes on without this watch", null);
  }

  private final class Listener extends ClientCall.Listener<WatchResponse> {
    @Override
    public void onMessage(WatchResponse response) {
      arrivals.add(new Arrival(response, null));
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      arrivals.add(
          new Arrival(
              WatchResponse.getDefaultInstance(), status.isOk() ? Status.UNAVAILABLE : status));
    }
  }
}
