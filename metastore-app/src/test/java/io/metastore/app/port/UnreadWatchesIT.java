package io.metastore.app.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.BlockingClientCall;
import io.metastore.app.ServerProcess;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.grpc.stub.WatchGrpc;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchRequest;
import io.metastore.core.message.WatchResponse;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A client stops reading its watches, while a small key changes again and again. */
@Tag("loads")
final class UnreadWatchesIT {
  private static final ByteString KEY = ByteString.copyFromUtf8("k");
  private static final int PUTS = 700;
  private static final int STREAMS = 2000;

  private ServerProcess server;
  private ManagedChannel unread;
  private ManagedChannel other;

  @BeforeEach
  void start(@TempDir Path folder) throws Exception {
    server = ServerProcess.start(folder, "--memory-limit=384MiB");
    var channels = NettyChannelBuilder.forAddress("127.0.0.1", server.clientPort()).usePlaintext();
    other = channels.build();
    unread = channels.flowControlWindow(128).build();
  }

  @AfterEach
  void stop() {
    unread.shutdownNow();
    other.shutdownNow();
    server.close();
  }

  private static BlockingClientCall<WatchRequest, WatchResponse> watch(ManagedChannel channel)
      throws Exception {
    var call = WatchGrpc.newBlockingV2Stub(channel).watch();
    var create = WatchCreateRequest.newBuilder().setKey(KEY);
    assertTrue(call.write(WatchRequest.newBuilder().setCreateRequest(create).build()));
    assertTrue(call.read(1, TimeUnit.MINUTES).getCreated());
    return call;
  }

  /** Each put waits for its event on another connection, so that events seldom share a response. */
  private void putAndWatch() throws Exception {
    var events = watch(other);
    for (int version = 1; version <= PUTS; version++) {
      var _ = KVGrpc.newBlockingStub(other).put(PutRequest.newBuilder().setKey(KEY).build());
      assertEquals(version, events.read(1, TimeUnit.MINUTES).getEvents(0).getKv().getVersion());
    }
  }

  @Test
  void thousandsOfUnreadStreamsDoNotFillTheHeap() throws Exception {
    for (int i = 0; i < STREAMS; i++) {
      watch(unread);
    }

    putAndWatch();

    assertTrue(server.isAlive(), server.output());
  }

  @ParameterizedTest
  @CsvSource({"POST, /v3/watch, {\"create_request\":{\"key\":\"aw==\"}}", "GET, /kv/k?watch, ''"})
  void thousandsOfUnreadHttpResponsesDoNotFillTheHeap(String method, String path, String body)
      throws Exception {
    byte[] headers =
        Http2Bytes.join(
            Http2Bytes.header(":method", method),
            Http2Bytes.header(":scheme", "http"),
            Http2Bytes.header(":path", path),
            Http2Bytes.header(":authority", "127.0.0.1"));
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.clientPort())) {
      OutputStream out = socket.getOutputStream();
      out.write(Http2Bytes.preface());
      for (int id = 1; id < 2 * STREAMS; id += 2) {
        out.write(Http2Bytes.frame(Http2Bytes.HEADERS, Http2Bytes.END_HEADERS, id, headers));
        out.write(
            Http2Bytes.frame(Http2Bytes.DATA, Http2Bytes.END_STREAM, id, Http2Bytes.bytes(body)));
      }

      putAndWatch();

      server.awaitLine("did not read the response");
      assertTrue(server.isAlive(), server.output());
    }
  }

  @Test
  void aPausedStreamContinuesWithoutAGap() throws Exception {
    // The first streams of a member pause by gRPC's own rule.
    for (int i = 0; i < 40; i++) {
      watch(unread);
    }
    var paused = watch(unread);

    putAndWatch();

    int version = 0;
    while (version < PUTS) {
      for (var event : paused.read(1, TimeUnit.MINUTES).getEventsList()) {
        assertEquals(++version, event.getKv().getVersion());
      }
    }
  }
}
