package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.metastore.api.ConnectOptions;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Watch;
import io.metastore.api.WatchOptions;
import io.metastore.core.message.Event;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.message.WatchRequest;
import io.metastore.core.message.WatchResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests against a server that allows four streams, and chooses the ids of watches itself. */
@Timeout(120)
final class WatchStreamsTest {
  private final CountDownLatch askedForProgress = new CountDownLatch(1);
  private final BlockingQueue<Long> startRevisions = new LinkedBlockingQueue<>();
  private final AtomicReference<List<WatchResponse>> atNextProgress =
      new AtomicReference<>(List.of());
  private Server server;
  private Metastore store;

  @BeforeEach
  void start() throws IOException {
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .maxConcurrentCallsPerConnection(4)
            .addService(
                ServerServiceDefinition.builder("etcdserverpb.Watch")
                    .addMethod(EtcdMethods.WATCH, (call, headers) -> serve(call))
                    .build())
            .build()
            .start();
    store = new GrpcProvider().connect(ConnectOptions.to("http://127.0.0.1:" + server.getPort()));
  }

  /** Gives each watch one event of its key. */
  private ServerCall.Listener<WatchRequest> serve(ServerCall<WatchRequest, WatchResponse> call) {
    call.sendHeaders(new Metadata());
    call.request(Integer.MAX_VALUE);
    return new ServerCall.Listener<>() {
      private long nextId;

      @Override
      public void onMessage(WatchRequest request) {
        if (request.hasProgressRequest()) {
          askedForProgress.countDown();
          atNextProgress.getAndSet(List.of()).forEach(call::sendMessage);
        } else if (request.hasCreateRequest()) {
          startRevisions.add(request.getCreateRequest().getStartRevision());
          WatchResponse empty =
              WatchResponse.newBuilder()
                  .setWatchId(nextId++)
                  .setHeader(ResponseHeader.newBuilder().setRevision(2))
                  .build();
          KeyValue.Builder entry =
              KeyValue.newBuilder().setKey(request.getCreateRequest().getKey()).setModRevision(2);
          call.sendMessage(empty.toBuilder().setCreated(true).build());
          call.sendMessage(empty.toBuilder().addEvents(Event.newBuilder().setKv(entry)).build());
        }
      }
    };
  }

  @AfterEach
  void stop() {
    store.close();
    server.shutdownNow();
  }

  private Watch watch(int number) {
    return store.watch(WatchOptions.of(Keys.one("k" + number)).from(1));
  }

  @Test
  void thereMayBeMoreWatchesThanStreams() {
    List<Watch> watches = IntStream.range(0, 50).mapToObj(this::watch).toList();
    for (int i = 0; i < watches.size(); i++) {
      assertEquals("k" + i, watches.get(i).next().key().utf8());
    }
  }

  private static WatchResponse response(long id, long revision, int events) {
    Event event = Event.newBuilder().setKv(KeyValue.newBuilder().setModRevision(revision)).build();
    return WatchResponse.newBuilder()
        .setWatchId(id)
        .setHeader(ResponseHeader.newBuilder().setRevision(revision))
        .addAllEvents(Collections.nCopies(events, event))
        .build();
  }

  /** Returns a watch whose first event is taken. */
  private Watch begun(int number) {
    Watch watch = watch(number);
    assertEquals(2, watch.next().revision());
    return watch;
  }

  @Test
  void pauseLosesNoEventThatProgressHasOvertaken() throws InterruptedException {
    Watch slow = begun(0);
    Watch other = begun(1);
    startRevisions.clear();
    int full = 1000;
    WatchResponse.Builder tooLarge = response(0, 4, 1).toBuilder();
    tooLarge
        .getEventsBuilder(0)
        .getKvBuilder()
        .setValue(ByteString.copyFrom(new byte[WatchBacklog.BYTES_MAX]));
    atNextProgress.set(
        List.of(response(0, 3, full), response(-1, 9, 0), tooLarge.build(), response(1, 4, 1)));
    slow.requestProgress();
    assertEquals(4, other.next().revision());
    for (int i = 0; i < full; i++) {
      assertEquals(3, slow.next().revision());
    }
    assertEquals(4, startRevisions.take());
  }

  @Test
  void failingActionEndsNoOtherWatch() {
    Watch other = begun(0);
    Watch failing = begun(1);
    failing.onActivity(
        () -> {
          throw new IllegalStateException("expected by the test");
        });
    atNextProgress.set(List.of(response(1, 3, 1), response(0, 3, 1)));
    other.requestProgress();
    assertEquals(3, other.next().revision());
  }

  @Test
  @Tag("long")
  void quietWatchOfASoleEndpointAsksForProgress() throws InterruptedException {
    assertEquals(2, watch(0).next().revision());
    askedForProgress.await();
  }

  @Test
  void busyReaderNeedsNoHistoryBesideAnotherWatch() {
    Watch slow = begun(0);
    Watch other = begun(1);
    int full = 1000;
    atNextProgress.set(
        List.of(
            response(0, 3, full), response(0, 4, full), response(0, 5, full), response(1, 5, 1)));
    other.requestProgress();
    assertEquals(5, other.next().revision());
    for (int i = 0; i < 3 * full; i++) {
      assertEquals(3 + i / full, slow.poll(Duration.ofSeconds(30)).orElseThrow().revision());
    }
  }
}
