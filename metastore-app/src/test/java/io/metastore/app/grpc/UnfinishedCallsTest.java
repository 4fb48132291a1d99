package io.metastore.app.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.metastore.api.memory.MemoryShare;
import io.metastore.app.TestServer;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.grpc.stub.WatchGrpc;
import io.metastore.app.port.Http2Client;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.WatchRequest;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Clients send a complete request, and keep its call open. */
final class UnfinishedCallsTest {
  private static final ByteString LARGE = ByteString.copyFromUtf8("x".repeat(10_000));

  private TestServer server;
  private Http2Client client;

  @BeforeEach
  void start() throws Exception {
    server = new TestServer();
    client = Http2Client.connect(server.clientPort());
  }

  @AfterEach
  void stop() throws IOException {
    client.close();
    server.close();
  }

  private Http2Client.Call send(MethodDescriptor<?, ?> method, MessageLite request)
      throws IOException {
    byte[] bytes = request.toByteArray();
    ByteBuffer framed = ByteBuffer.allocate(5 + bytes.length).put((byte) 0).putInt(bytes.length);
    String path = "/" + method.getFullMethodName();
    return client
        .begin("POST", path, "content-type", "application/grpc", "te", "trailers")
        .write(framed.put(bytes).array(), /* last= */ false);
  }

  private long bytes(MemoryShare share) {
    return server.node().memory().pool(share).bytes();
  }

  private void assertHeld(long requestsBytes, long messagesBytes) throws IOException {
    // The event loop of the connection answers this after it has read all earlier frames.
    assertEquals(200, client.get("/version").status());
    assertEquals(requestsBytes, bytes(MemoryShare.REQUESTS), "requests");
    assertEquals(messagesBytes, bytes(MemoryShare.MESSAGES), "messages");
  }

  @Test
  void aRequestCountsWhileItsClientDoesNotHalfClose() throws IOException {
    PutRequest put = PutRequest.newBuilder().setKey(LARGE).build();
    server.node().store().hold();

    Http2Client.Call call = send(KVGrpc.getPutMethod(), put);
    assertHeld(put.getSerializedSize(), 0);

    call.write(new byte[0], /* last= */ true);
    assertHeld(0, put.getSerializedSize());
    server.node().store().release();
  }

  @Test
  void aWatchOfTheHealthServiceCountsItsRequestUntilItEnds() throws IOException {
    var request = HealthCheckRequest.newBuilder().setServiceBytes(LARGE).build();

    Http2Client.Call call = send(HealthGrpc.getWatchMethod(), request);
    assertEquals(200, call.write(new byte[0], /* last= */ true).status());
    assertHeld(request.getSerializedSize(), 0);

    call.cancel();
    Await.until("the memory is free", () -> bytes(MemoryShare.REQUESTS) == 0);
  }

  @Test
  void aStreamOfRequestsHoldsNoneThatIsComplete() throws IOException {
    WatchRequest.Builder watch = WatchRequest.newBuilder();
    watch.getCreateRequestBuilder().setKey(LARGE);

    assertEquals(200, send(WatchGrpc.getWatchMethod(), watch.build()).status());
    assertHeld(0, 0);
  }
}
