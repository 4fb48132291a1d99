package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.metastore.api.ConnectOptions;
import io.metastore.api.Delete;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.error.ErrorCode;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchRequest;
import io.metastore.core.message.WatchResponse;
import io.metastore.protocol.typed.WatchSink;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Test of the gRPC stream behind a watch. */
@Timeout(300)
final class RemoteWatchTest {
  /** Receiver that accepts a number of responses and is never ready for more. */
  private static final class SlowReceiver implements WatchSink {
    private final CountDownLatch received;
    private final CompletableFuture<WatchResponse> events = new CompletableFuture<>();
    private final CompletableFuture<ErrorCode> ended = new CompletableFuture<>();

    private final boolean fragments;

    SlowReceiver(int responses) {
      this(responses, false);
    }

    SlowReceiver(int responses, boolean fragments) {
      received = new CountDownLatch(responses);
      this.fragments = fragments;
    }

    @Override
    public boolean takesFragments() {
      return fragments;
    }

    @Override
    public boolean isReady() {
      return received.getCount() > 0;
    }

    @Override
    public void send(WatchResponse response) {
      received.countDown();
      if (response.getEventsCount() > 0) {
        events.complete(response);
      }
    }

    @Override
    public void end(ErrorCode reason) {
      ended.complete(reason);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("long")
  void aResponseInFragmentsIsPassedOnWholeUnlessTheReceiverTakesThem(boolean fragments)
      throws Exception {
    try (Metastore server = Patient.openServer()) {
      for (int i = 0; i < 3; i++) {
        server.put("k" + i, "v".repeat(1 << 20));
      }
      // One revision with all three values, because a server may send revisions one by one.
      server.delete(Delete.of(Keys.prefix("k")));
      ClusterConnection connection =
          new ClusterConnection(ConnectOptions.to(server.endpoints().getFirst().toString()));
      try {
        SlowReceiver receiver = new SlowReceiver(2, fragments);
        RemoteWatch watch = new RemoteWatch(connection, receiver);
        watch.request(
            WatchRequest.newBuilder()
                .setCreateRequest(
                    WatchCreateRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("k"))
                        .setRangeEnd(ByteString.copyFromUtf8("l"))
                        .setStartRevision(1)
                        .addFilters(WatchCreateRequest.FilterType.NOPUT)
                        .setPrevKv(true)
                        .setFragment(true))
                .build());
        assertEquals(fragments, receiver.events.get(60, TimeUnit.SECONDS).getFragment());
        assertEquals("k0", receiver.events.get().getEvents(0).getKv().getKey().toStringUtf8());
        if (fragments) {
          // Another stream would repeat the fragment, or skip the rest of its revision.
          connection.execute(watch::move);
          assertEquals(
              ErrorCode.TIMEOUT_DUE_TO_CONNECTION_LOST, receiver.ended.get(60, TimeUnit.SECONDS));
        }
      } finally {
        connection.close();
      }
    }
  }

  @Test
  void readerMayBecomeReadyAfterTheConnectionClosed() throws Exception {
    try (Metastore server = Patient.openServer()) {
      ClusterConnection connection =
          new ClusterConnection(ConnectOptions.to(server.endpoints().getFirst().toString()));
      SlowReceiver receiver = new SlowReceiver(1);
      RemoteWatch watch = new RemoteWatch(connection, receiver);
      watch.request(
          WatchRequest.newBuilder()
              .setCreateRequest(
                  WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")))
              .build());
      assertTrue(receiver.received.await(60, TimeUnit.SECONDS), "no answer");
      connection.close();
      assertEquals(
          ErrorCode.TIMEOUT_DUE_TO_CONNECTION_LOST, receiver.ended.get(60, TimeUnit.SECONDS));
      watch.ready();
      watch.close();
      watch.close();
    }
  }
}
