package io.metastore.app.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.metastore.app.ServerProcess;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A sorted RangeStream holds a view of the store, and so has a time limit for its client. */
@Tag("loads")
final class SlowSortedStreamIT {
  private static final int KEYS = 6;
  private static final int VALUE_BYTES = 1 << 20;

  /** Longer than the 30 s for which a client may take no byte. */
  private static final int SLOW_SECONDS = 36;

  @Test
  void aClientThatNeedsLongForOnePieceGetsAllPieces(@TempDir Path folder) throws Exception {
    try (ServerProcess server = ServerProcess.start(folder)) {
      fill(server);
      try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.clientPort())) {
        requestSorted(socket);
        for (int second = 0; second < SLOW_SECONDS; second++) {
          Thread.sleep(1000);
          allow(socket, 1000);
        }
        allow(socket, 1 << 30);

        assertEquals(KEYS, receivedBytes(socket) / VALUE_BYTES);
      }
    }
  }

  private static void fill(ServerProcess server) {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", server.clientPort()).usePlaintext().build();
    try {
      var put = PutRequest.newBuilder().setValue(ByteString.copyFrom(new byte[VALUE_BYTES]));
      for (int i = 0; i < KEYS; i++) {
        put.setKey(ByteString.copyFromUtf8("a" + i));
        var _ = KVGrpc.newBlockingStub(channel).put(put.build());
      }
    } finally {
      channel.shutdownNow();
    }
  }

  private static void requestSorted(Socket socket) throws IOException {
    RangeRequest sorted =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("a"))
            .setRangeEnd(ByteString.copyFromUtf8("b"))
            .setSortTarget(RangeRequest.SortTarget.MOD)
            .build();
    byte[] headers = Http2Bytes.headers("/etcdserverpb.KV/RangeStream");
    byte[] message = Http2Bytes.message(sorted.toByteArray());
    var out = socket.getOutputStream();
    out.write(Http2Bytes.preface());
    out.write(Http2Bytes.frame(Http2Bytes.HEADERS, Http2Bytes.END_HEADERS, 1, headers));
    out.write(Http2Bytes.frame(Http2Bytes.DATA, Http2Bytes.END_STREAM, 1, message));
  }

  /** Widens the windows of the connection and of the call. */
  private static void allow(Socket socket, int bytes) throws IOException {
    var out = socket.getOutputStream();
    out.write(Http2Bytes.frame(Http2Bytes.WINDOW_UPDATE, 0, 0, Http2Bytes.number(bytes)));
    out.write(Http2Bytes.frame(Http2Bytes.WINDOW_UPDATE, 0, 1, Http2Bytes.number(bytes)));
  }

  /** Reads until the call's trailers, and returns the size of its data. */
  private static int receivedBytes(Socket socket) throws IOException {
    var in = new DataInputStream(socket.getInputStream());
    int bytes = 0;
    while (true) {
      int length = (in.readUnsignedShort() << 8) | in.readUnsignedByte();
      int type = in.readUnsignedByte();
      int flags = in.readUnsignedByte();
      in.skipNBytes((long) Integer.BYTES + length);
      assertNotEquals(Http2Bytes.RESET, type);
      if (type == Http2Bytes.HEADERS && (flags & Http2Bytes.END_STREAM) != 0) {
        return bytes;
      }
      bytes += type == Http2Bytes.DATA ? length : 0;
    }
  }
}
