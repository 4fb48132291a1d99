package io.metastore.app.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import io.metastore.api.error.ErrorCode;
import io.metastore.app.FakeNode;
import io.metastore.app.FakeWatchStream;
import io.metastore.app.TestServer;
import io.metastore.app.grpc.stub.MaintenanceGrpc;
import io.metastore.app.grpc.stub.WatchGrpc;
import io.metastore.app.server.Server;
import io.metastore.core.message.StatusRequest;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchProgressRequest;
import io.metastore.core.message.WatchRequest;
import io.metastore.testkit.Await;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests of the watch method over a fake store. {@link WatchOverNodeTest} uses a real one. */
final class WatchMethodTest {
  static final WatchRequest WATCH =
      WatchRequest.newBuilder()
          .setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")))
          .build();

  private TestServer server;
  private ManagedChannel channel;

  @BeforeEach
  void start() throws Exception {
    server = new TestServer();
    channel = server.channel();
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private WatchGrpc.WatchStub demandingLeader() {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
    return WatchGrpc.newStub(channel)
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  @Test
  void everyRequestIsAnswered() throws Exception {
    try (WatchClient client = WatchClient.open(WatchGrpc.newStub(channel))) {
      for (int i = 0; i < 1000; i++) {
        client.send(WATCH);
      }
      for (int i = 0; i < 1000; i++) {
        assertTrue(client.next().getCreated());
      }
    }
  }

  @Test
  void aClientThatGoesIsForgotten() throws Exception {
    WatchClient client = WatchClient.open(WatchGrpc.newStub(channel));
    client.send(WATCH);
    assertTrue(client.next().getCreated());
    client.close();
    Await.until("the stream is closed", () -> server.node().store().streams().element().isClosed());
  }

  @Test
  void aStreamThatEndsWithAnInternalErrorIsForgotten() throws Exception {
    try (WatchClient client = WatchClient.open(WatchGrpc.newStub(channel))) {
      client.send(WATCH);
      assertTrue(client.next().getCreated());
      FakeWatchStream stream = server.node().store().streams().element();
      stream.breakDown();

      var progress = WatchProgressRequest.getDefaultInstance();
      client.send(WatchRequest.newBuilder().setProgressRequest(progress).build());

      assertEquals(Status.Code.UNKNOWN, client.awaitStatus().getCode());
      Await.until("the stream is closed", stream::isClosed);
    }
  }

  @Test
  void aStreamThatTheStoreEndsAtOnceIsForgotten() throws Exception {
    server.node().store().failWith(ErrorCode.CORRUPT);
    try (WatchClient client = WatchClient.open(WatchGrpc.newStub(channel))) {
      assertEquals(ErrorCode.CORRUPT.text(), client.awaitStatus().getDescription());
    }
    // The event loop of the connection answers this after it has completed the first call.
    var _ = MaintenanceGrpc.newBlockingStub(channel).status(StatusRequest.getDefaultInstance());

    server.server().close();

    assertEquals(1, server.node().store().streams().element().ends());
  }

  @ParameterizedTest
  @EnumSource(names = {"CORRUPT", "REQUEST_TOO_MANY_REQUESTS", "NO_LEADER", "STOPPED"})
  void theTroubleOfOneMemberLetsANewWatchMoveOn(ErrorCode trouble) throws Exception {
    server.node().store().failWith(trouble);
    assertResumable(WatchGrpc.newStub(channel));
  }

  @Test
  void aWatchThatDemandsALeaderMovesOnFromALaggingReplica() throws Exception {
    server.node().becomeReplica(Duration.ofMinutes(1));
    assertResumable(demandingLeader());
  }

  private static void assertResumable(WatchGrpc.WatchStub stub) throws Exception {
    try (WatchClient client = WatchClient.open(stub)) {
      Status status = client.awaitStatus();
      assertEquals(Status.Code.UNAVAILABLE, status.getCode());
      assertNotEquals(ErrorCode.NO_LEADER.text(), status.getDescription());
    }
  }

  @Test
  void aClientThatEndsItsSideGoesOnReceiving() throws Exception {
    try (WatchClient client = WatchClient.open(WatchGrpc.newStub(channel))) {
      client.send(WATCH);
      client.halfClose();
      assertTrue(client.next().getCreated());
      assertTrue(client.status().isEmpty());
    }
  }

  @Test
  @DisplayName("54: with hasleader, a stream without a leader is refused at once")
  void streamWithoutALeaderIsRefused() throws Exception {
    server.node().loseLeader();
    try (WatchClient client = WatchClient.open(demandingLeader())) {
      Status status = client.awaitStatus();
      assertEquals(Status.Code.UNAVAILABLE, status.getCode());
      assertEquals("etcdserver: no leader", status.getDescription());
    }
  }

  @Test
  void aStartingMemberThatHasNotHeardItsLeaderYetLetsTheClientResume() throws Exception {
    FakeNode starting = new FakeNode();
    starting.catchUpBy(new CompletableFuture<>());
    starting.loseLeader();
    server.close();
    server =
        new TestServer((config, storage, nodes) -> Server.start(config, storage, any -> starting));
    channel = server.channel();
    try (WatchClient client = WatchClient.open(demandingLeader())) {
      Status status = client.awaitStatus();
      assertEquals(Status.Code.UNAVAILABLE, status.getCode());
      assertEquals(ErrorCode.TIMEOUT_WAIT_APPLIED_INDEX.text(), status.getDescription());
    }
  }

  @Test
  @DisplayName("54: with hasleader, a stream ends when the leader is lost; without, it goes on")
  @Tag("long")
  void streamEndsWhenTheLeaderIsLost() throws Exception {
    try (WatchClient demanding = WatchClient.open(demandingLeader());
        WatchClient other = WatchClient.open(WatchGrpc.newStub(channel))) {
      demanding.send(WATCH);
      assertTrue(demanding.next().getCreated());
      server.node().loseLeader();
      Status status = demanding.awaitStatus();
      assertEquals(Status.Code.UNAVAILABLE, status.getCode());
      assertEquals("etcdserver: no leader", status.getDescription());
      other.send(WATCH);
      assertTrue(other.next().getCreated());
    }
  }

  @Test
  void streamsEndWhenTheServerStops() throws Exception {
    try (WatchClient client = WatchClient.open(WatchGrpc.newStub(channel))) {
      client.send(WATCH);
      assertTrue(client.next().getCreated());
      server.server().close();
      Status status = client.awaitStatus();
      assertEquals(Status.Code.UNAVAILABLE, status.getCode());
      assertEquals("etcdserver: server stopped", status.getDescription());
    }
  }
}
