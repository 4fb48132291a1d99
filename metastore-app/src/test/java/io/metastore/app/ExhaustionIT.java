package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.grpc.stub.WatchGrpc;
import io.metastore.app.port.Http2Client;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.WatchResponse;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a member with few resources survives clients that use up as much as they can. */
@Tag("loads")
final class ExhaustionIT {
  private static final String TREE = "/tree/?limit=1000";

  private static final int VALUE_BYTES = 1_000_000;

  /** First bytes of an HTTP/2 connection: the preface and empty settings. */
  private static final byte[] HTTP_2 =
      "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0".getBytes(StandardCharsets.US_ASCII);

  private final String value = "x".repeat(VALUE_BYTES);

  @TempDir private Path folder;

  private static void putMany(TestClient client, String value, int count) {
    for (int i = 0; i < count; i++) {
      client.put("k" + i, value);
    }
  }

  @Test
  void descriptorsForLogAndEngineAreNotTakenByClients() throws Exception {
    List<String> fewFiles = List.of("sh", "-c", "ulimit -n 256; exec \"$@\"", "sh");
    List<Socket> idle = new ArrayList<>();
    try (ServerProcess server = ServerProcess.launch(fewFiles, folder, FreePorts.next(), Map.of());
        TestClient client = TestClient.of(server)) {
      server.awaitServing();
      client.put("a", "1");
      int peerPort = Integer.parseInt(ServerProcess.peerPort(folder));
      for (int port : new int[] {server.clientPort(), peerPort}) {
        for (int i = 0; i < 400; i++) {
          // A peer port disconnects whoever greets in another protocol, but not who is silent.
          idle.add(connected(port, port == peerPort ? new byte[0] : HTTP_2));
        }
      }
      // The log needs file descriptors too, one for each segment.
      putMany(client, value, 50);
      assertEquals(200, TestServer.http(server.clientPort(), "GET", "/health").status());
      for (Socket socket : idle) {
        socket.close();
      }
      try (TestClient next = TestClient.of(server)) {
        Await.until("a new client is served", () -> answers(next));
      }
      server.terminate();
      assertEquals(0, server.exitCode());
      List<String> troubles =
          server.log().stream().filter(line -> !line.contains(" INFO ")).toList();
      assertEquals(2, troubles.size(), server::toString);
      assertTrue(
          troubles.stream().allMatch(line -> line.contains(" WARN  ") && line.contains("-max=")),
          troubles::toString);
    } finally {
      for (Socket socket : idle) {
        socket.close();
      }
    }
  }

  /** Connection that the server may have closed already. */
  private static Socket connected(int port, byte[] greeting) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
    try {
      socket.getOutputStream().write(greeting);
    } catch (IOException refused) {
      // The server has refused the connection.
      socket.close();
    }
    return socket;
  }

  private static boolean answers(TestClient client) {
    try {
      return client.value("a").isPresent();
    } catch (StatusRuntimeException e) {
      return false;
    }
  }

  private ServerProcess startWithLittleMemory() throws Exception {
    return ServerProcess.start(
        folder, Map.of("METASTORE_JAVA_OPTS", ServerProcess.JAVA_OPTIONS + " -Xms64m -Xmx160m"));
  }

  private static ManagedChannel channel(ServerProcess server) {
    return NettyChannelBuilder.forAddress("127.0.0.1", server.clientPort())
        .usePlaintext()
        // The default window would take a whole value that nobody has asked for.
        .flowControlWindow(64 << 10)
        .maxInboundMessageSize(Integer.MAX_VALUE)
        .build();
  }

  /** Counter of calls that failed with "too many requests". */
  private static final class Refusals<R> extends ClientCall.Listener<R> {
    private final AtomicInteger count = new AtomicInteger();

    @Override
    public void onClose(Status status, Metadata trailers) {
      if (String.valueOf(status.getDescription()).contains("too many requests")) {
        count.incrementAndGet();
      }
    }
  }

  /** Returns headers that are nearly as long as the server accepts. */
  private static Metadata longHeaders() {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("x", Metadata.ASCII_STRING_MARSHALLER), "x".repeat(60_000));
    return headers;
  }

  @Test
  void callsWithoutARequestAreLimited() throws Exception {
    try (ServerProcess server = startWithLittleMemory();
        TestClient other = TestClient.of(server)) {
      other.put("a", "1");
      assertLimited(server, 11_000, Metadata::new);
      Await.until("others are served again", () -> answers(other));
      // Together these headers are larger than the heap.
      assertLimited(server, 3000, ExhaustionIT::longHeaders);
      Await.until("others are served again", () -> answers(other));
    }
  }

  /** Opens calls that wait for a request, until the server refuses some. */
  private static void assertLimited(ServerProcess server, int calls, Supplier<Metadata> headers) {
    ManagedChannel channel = channel(server);
    Refusals<WatchResponse> refusals = new Refusals<>();
    try {
      for (int i = 0; i < calls; i++) {
        channel
            .newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT)
            .start(refusals, headers.get());
      }
      Await.until("some are refused", () -> refusals.count.get() > 0);
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void repliesThatNobodyTakesAreLimited() throws Exception {
    try (ServerProcess server = startWithLittleMemory();
        TestClient other = TestClient.of(server)) {
      other.put("a", "1");
      other.put("large", value);
      ManagedChannel channel = channel(server);
      Refusals<RangeResponse> refusals = new Refusals<>();
      try {
        for (int i = 0; i < 60; i++) {
          ClientCall<RangeRequest, RangeResponse> call =
              channel.newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT);
          call.start(refusals, new Metadata());
          call.sendMessage(
              RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("large")).build());
          call.halfClose();
          // Requests no message, so that the reply stays in the server.
        }
        server.awaitLine("did not read the response in time");
        assertEquals(0, refusals.count.get(), "gets wait for their turn");
        assertEquals("1", other.value("a").orElseThrow());
      } finally {
        channel.shutdownNow();
      }
      Await.until("there is room again", () -> isThere(other, "large"));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void answersOfBrowsingThatNobodyTakesAreLimited(boolean http2) throws Exception {
    List<AutoCloseable> idle = new ArrayList<>();
    try (ServerProcess server = startWithLittleMemory();
        TestClient other = TestClient.of(server)) {
      int port = server.clientPort();
      // JSON has six bytes for a control character, so the kernel's buffers cannot take the answer.
      for (int i = 0; i < 1000; i++) {
        other.put(i + "\1".repeat(900), "");
      }
      int status = 200;
      while (status == 200 && idle.size() < 20) {
        status = http2 ? leaveStreamUnread(port, idle) : leaveUnread(port, idle);
      }
      assertEquals(429, status);
      try (Http2Client next = Http2Client.connect(port)) {
        assertEquals(200, next.get("/tree/?limit=1", "user-agent", "another-caller").status());
      }
      assertEquals(200, TestServer.http(port, "GET", "/metrics").status());
      other.put("a", "1");
      Await.until("browsing works beside the idle clients", () -> browses(port));
      server.awaitLine("did not read the response in time");
    } finally {
      for (AutoCloseable client : idle) {
        client.close();
      }
    }
  }

  /** Requests the tree, and reads only the status. */
  private static int leaveUnread(int port, List<AutoCloseable> idle) throws IOException {
    String request = "GET " + TREE + " HTTP/1.1\r\nhost: 127.0.0.1\r\n\r\n";
    Socket socket = connected(port, request.getBytes(StandardCharsets.US_ASCII));
    idle.add(socket);
    socket.setSoTimeout(60_000);
    socket.getInputStream().skipNBytes("HTTP/1.1 ".length());
    return Integer.parseInt(
        new String(socket.getInputStream().readNBytes(3), StandardCharsets.US_ASCII));
  }

  private static int leaveStreamUnread(int port, List<AutoCloseable> idle) throws IOException {
    Http2Client client = Http2Client.connect(port);
    idle.add(client);
    client.window(0);
    return client.get(TREE).status();
  }

  private static boolean browses(int port) {
    return assertDoesNotThrow(() -> TestServer.http(port, "GET", TREE)).status() == 200;
  }

  private static boolean isThere(TestClient client, String key) {
    try {
      return client.value(key).isPresent();
    } catch (StatusRuntimeException e) {
      return false;
    }
  }
}
