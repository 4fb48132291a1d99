package io.metastore.app.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.metastore.app.FakeEngine;
import io.metastore.app.FakeNode;
import io.metastore.app.TestServer;
import io.metastore.app.config.ServerConfig;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.PutResponse;
import io.metastore.raft.options.StartException;
import io.metastore.support.TestThread;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class ServerTest {
  /** Only a failing test waits so long. */
  private static final Duration DEADLINE = Duration.ofSeconds(30);

  private static final PutRequest PUT =
      PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();

  @Test
  @Tag("long")
  void portInUseIsRefusedBeforeTheNodeStarts() throws Exception {
    try (ServerSocket taken = new ServerSocket()) {
      taken.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      int port = taken.getLocalPort();
      ServerConfig config = TestServer.config(port, FreePorts.next());
      assertEquals(
          "--listen-client-urls=http://127.0.0.1:"
              + port
              + ": the address is in use; stop what listens there, or choose another port",
          refusalBeforeNodeStart(config));
    }
  }

  /** Checks that a start is refused before the node starts. Returns the message. */
  private static String refusalBeforeNodeStart(ServerConfig config) {
    AtomicBoolean started = new AtomicBoolean();
    StartException refusal =
        assertThrows(
            StartException.class,
            () ->
                Server.start(
                    config,
                    new FakeEngine("fake"),
                    options -> {
                      started.set(true);
                      return new FakeNode();
                    }));
    assertFalse(started.get());
    return String.valueOf(refusal.getMessage());
  }

  /** The configuration cannot know that both names mean the same address. */
  @Test
  void addressesThatCollideAreRefusedBeforeTheNodeStarts() throws Exception {
    int port = FreePorts.next();
    ServerConfig config =
        ServerConfig.of(
            Map.of(
                "listen-client-urls", List.of("http://127.0.0.1:" + port),
                "listen-peer-urls", List.of("http://localhost:" + port)),
            Map.of());
    assertEquals(
        "--listen-peer-urls=http://localhost:%d: is also an address of --listen-client-urls=http://127.0.0.1:%d; each needs a port of its own"
            .formatted(port, port),
        refusalBeforeNodeStart(config));
  }

  @Test
  void callUnderWayIsAnsweredBeforeTheNodeCloses() throws Exception {
    try (TestServer server = patientServer()) {
      FakeNode node = server.node();
      node.store().hold();
      ListenableFuture<PutResponse> put = KVGrpc.newFutureStub(server.channel()).put(PUT);
      Await.until("a call is held", () -> node.store().held() == 1);
      Thread closing = TestThread.start(server.server()::close);
      Await.until("connections are refused", () -> refusesConnections(server));
      assertEquals(0, node.closes());
      node.store().release();
      assertEquals(2, get(put).getHeader().getRevision());
      assertTrue(closing.join(DEADLINE));
      assertEquals(1, node.closes());
    }
  }

  /** The event loop defers the replies to all calls after the first 256. */
  @Test
  void deferredRepliesAreSentBeforeThePortCloses() throws Exception {
    try (TestServer server = patientServer()) {
      var store = server.node().store();
      store.hold();
      var kv = KVGrpc.newFutureStub(server.channel());
      var puts = Stream.generate(() -> kv.put(PUT)).limit(400).toList();
      Await.until("all calls are held", () -> store.held() == puts.size());
      Thread closing = TestThread.start(server.server()::close);
      Await.until("connections are refused", () -> refusesConnections(server));
      // One call keeps the connection open, so that no ping of the client meets a closed socket.
      while (store.held() > 1) {
        store.releaseFirst();
      }
      Await.until(
          "one call is left", () -> puts.stream().filter(put -> !put.isDone()).count() <= 1);
      store.release();
      for (ListenableFuture<PutResponse> put : puts) {
        assertTrue(get(put).hasHeader());
      }
      assertTrue(closing.join(DEADLINE));
    }
  }

  /** Starts a server that waits for running calls for longer than any test takes. */
  private static TestServer patientServer() throws Exception {
    return new TestServer(
        (config, storage, nodes) ->
            Server.start(config, storage, nodes, DEADLINE.multipliedBy(10)));
  }

  private static <T> T get(Future<T> future) throws Exception {
    return future.get(DEADLINE.toSeconds(), TimeUnit.SECONDS);
  }

  private static boolean refusesConnections(TestServer server) {
    try (Socket socket = server.socket()) {
      return !socket.isConnected();
    } catch (java.io.IOException refused) {
      return true;
    }
  }

  @Test
  @Tag("long")
  void callThatNeverEndsDoesNotHoldTheStopUp() throws Exception {
    try (TestServer server = new TestServer()) {
      server.node().store().hold();
      ListenableFuture<PutResponse> put = KVGrpc.newFutureStub(server.channel()).put(PUT);
      Await.until("a call is held", () -> server.node().store().held() == 1);
      assertTimeoutPreemptively(DEADLINE, server.server()::close);
      assertThrows(ExecutionException.class, () -> get(put));
    }
  }

  @Test
  void idleHttpConnectionDoesNotHoldTheStopUp() throws Exception {
    try (TestServer server = patientServer();
        Socket idle = server.socket()) {
      assertEquals(200, server.http("GET", "/version").status());
      idle.getOutputStream().write('G');
      assertTimeoutPreemptively(DEADLINE, server.server()::close);
      assertEquals(-1, idle.getInputStream().read());
    }
  }

  @Test
  void closeFromManyThreadsClosesTheNodeOnce() throws Exception {
    try (TestServer server = new TestServer()) {
      Thread[] threads = new Thread[8];
      for (int i = 0; i < threads.length; i++) {
        threads[i] = TestThread.start(server.server()::close);
      }
      for (Thread thread : threads) {
        assertTrue(thread.join(DEADLINE));
      }
      assertEquals(1, server.node().closes());
      get(server.server().terminated());
    }
  }

  @Test
  void nodesFailureEndsTheServer() throws Exception {
    try (TestServer server = new TestServer()) {
      server.node().fail(new IllegalStateException("disk is gone"));
      ExecutionException e =
          assertThrows(ExecutionException.class, () -> get(server.server().terminated()));
      assertTrue(String.valueOf(e.getMessage()).contains("disk is gone"), e.toString());
    }
  }
}
