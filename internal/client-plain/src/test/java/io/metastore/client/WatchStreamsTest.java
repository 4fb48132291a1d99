package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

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
import java.util.List;
import java.util.concurrent.CountDownLatch;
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
        } else if (request.hasCreateRequest()) {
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

  @Test
  @Tag("long")
  void quietWatchOfASoleEndpointAsksForProgress() throws InterruptedException {
    assertEquals(2, watch(0).next().revision());
    askedForProgress.await();
  }
}
