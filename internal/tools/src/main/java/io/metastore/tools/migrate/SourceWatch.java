package io.metastore.tools.migrate;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.metastore.api.memory.MemoryBudget;
import io.metastore.client.EtcdMethods;
import io.metastore.client.RemoteCluster;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchRequest;
import io.metastore.core.message.WatchResponse;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Watch of all keys of the source. It requires a leader, because a member that is cut off would
 * never send an event.
 *
 * <p>etcd's time for a fragment grows with the square of its events, to minutes for one large
 * delete. So fragments are requested only where a whole response does not fit into memory.
 *
 * <p>Belongs to one thread. gRPC's thread fills the queue until it has {@link #WAITING_BYTES_MAX}.
 */
final class SourceWatch implements AutoCloseable {
  private static final Metadata.Key<String> HAS_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  private static final MethodDescriptor<WatchRequest, EncodedResponse> METHOD =
      EtcdMethods.WATCH.toBuilder(
              EtcdMethods.WATCH.getRequestMarshaller(), EncodedResponse.MARSHALLER)
          .build();

  /** Largest response: a quarter of the heap, because one is decoded while the next one waits. */
  private static final int RESPONSE_BYTES_MAX =
      (int) Math.min(Integer.MAX_VALUE, MemoryBudget.ofHeap().bytes() / 4);

  /** Size of the waiting responses at which no further one is requested. */
  private static final long WAITING_BYTES_MAX = 4 << 20;

  /** Response, or the end of the stream, whose status is then not null. */
  private record Arrival(EncodedResponse response, @Nullable Status end) {}

  private final BlockingQueue<Arrival> arrivals = new LinkedBlockingQueue<>();
  private final AtomicLong waitingBytes = new AtomicLong();
  private final ClientCall<WatchRequest, EncodedResponse> call;
  // Response of which fragments remain to be returned.
  private @Nullable EncodedResponse present;

  private SourceWatch(ClientCall<WatchRequest, EncodedResponse> call) {
    this.call = call;
  }

  /**
   * Opens a watch that begins at a revision.
   *
   * @param fragments true to let the source split large responses. Otherwise one that is too large
   *     ends the watch with {@code RESOURCE_EXHAUSTED}
   */
  static SourceWatch open(RemoteCluster source, long revision, boolean fragments)
      throws IOException {
    Metadata headers = new Metadata();
    headers.put(HAS_LEADER, "true");
    SourceWatch watch =
        new SourceWatch(
            source
                .channel()
                .newCall(
                    METHOD, CallOptions.DEFAULT.withMaxInboundMessageSize(RESPONSE_BYTES_MAX)));
    watch.call.start(watch.new Listener(), headers);
    watch.call.sendMessage(
        WatchRequest.newBuilder()
            .setCreateRequest(
                WatchCreateRequest.newBuilder()
                    .setKey(AllKeys.FIRST)
                    .setRangeEnd(AllKeys.FIRST)
                    .setStartRevision(revision)
                    .setFragment(fragments))
            .build());
    watch.call.request(1);
    return watch;
  }

  /**
   * Returns the next response, a large one in fragments; empty if none arrives in time.
   *
   * @throws io.grpc.StatusRuntimeException if the stream has ended
   */
  Optional<WatchResponse> next(long timeoutNanos) throws InterruptedException {
    EncodedResponse response = present;
    if (response == null) {
      Arrival arrival = arrivals.poll(timeoutNanos, TimeUnit.NANOSECONDS);
      if (arrival == null) {
        return Optional.empty();
      }
      if (arrival.end() != null) {
        throw arrival.end().asRuntimeException();
      }
      response = arrival.response();
      long before = waitingBytes.getAndAdd(-response.bytes());
      // The listener has requested nothing since the queue became full.
      if (before >= WAITING_BYTES_MAX && before - response.bytes() < WAITING_BYTES_MAX) {
        call.request(1);
      }
    }
    WatchResponse next = response.next();
    present = response.bytes() > 0 ? response : null;
    return Optional.of(next);
  }

  /** Returns true if a response waits. */
  boolean hasNext() {
    return present != null || !arrivals.isEmpty();
  }

  @Override
  public void close() {
    call.cancel("the migration goes on without this watch", null);
  }

  private final class Listener extends ClientCall.Listener<EncodedResponse> {
    @Override
    public void onMessage(EncodedResponse response) {
      boolean room = waitingBytes.addAndGet(response.bytes()) < WAITING_BYTES_MAX;
      arrivals.add(new Arrival(response, null));
      if (room) {
        call.request(1);
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      arrivals.add(
          new Arrival(
              new EncodedResponse(ByteString.EMPTY), status.isOk() ? Status.UNAVAILABLE : status));
    }
  }
}
