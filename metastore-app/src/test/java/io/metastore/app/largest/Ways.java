package io.metastore.app.largest;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.metastore.app.ServerProcess;
import io.metastore.app.port.Http2Client;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * Ways into the client port of a member. Each method sends bytes on a connection of its own, and
 * returns the beginning of the first answer as text.
 *
 * @param token credential of the client; empty for none
 */
record Ways(int port, String token) {
  /** Answer of a member that has closed the connection before the client could read a reason. */
  static final String CLOSED = "closed";

  private static final String FORM = "application/x-www-form-urlencoded";
  private static final int ANSWER_BYTES_MAX = 400;
  private static final int CLOSE_FRAME = 0x88;

  private static final MethodDescriptor.Marshaller<byte[]> BYTES =
      new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(byte[] value) {
          return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
          try {
            return stream.readAllBytes();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        }
      };

  String grpc(String method, byte[] request) {
    return grpc(method, request, CallOptions.DEFAULT);
  }

  String gzip(String method, byte[] request) {
    return grpc(method, request, CallOptions.DEFAULT.withCompression("gzip"));
  }

  private String grpc(String method, byte[] request, CallOptions options) {
    Metadata headers = new Metadata();
    if (!token.isEmpty()) {
      headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
    }
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
    try {
      byte[] first =
          ClientCalls.blockingServerStreamingCall(
                  ClientInterceptors.intercept(
                      channel, MetadataUtils.newAttachHeadersInterceptor(headers)),
                  MethodDescriptor.newBuilder(BYTES, BYTES)
                      .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
                      .setFullMethodName(method)
                      .build(),
                  options.withDeadlineAfter(ServerProcess.DEADLINE_SECONDS, TimeUnit.SECONDS),
                  request)
              .next();
      return "OK " + new String(first, 0, Math.min(first.length, ANSWER_BYTES_MAX), ISO_8859_1);
    } catch (StatusRuntimeException e) {
      return e.getStatus().getCode() + " " + e.getStatus().getDescription();
    } finally {
      channel.shutdownNow();
    }
  }

  /** Sends a request such as {@code PUT /kv/a} with HTTP/1.1. */
  String http(String request, String body) throws IOException {
    return http(request, "content-length: " + body.length(), body);
  }

  /** Sends each byte of the body in a chunk of its own. */
  String chunked(String request, String body) throws IOException {
    StringBuilder chunks = new StringBuilder();
    body.chars().forEach(one -> chunks.append("1\r\n").append((char) one).append("\r\n"));
    return http(request, "transfer-encoding: chunked", chunks + "0\r\n\r\n");
  }

  private String http(String request, String length, String body) throws IOException {
    try (Socket socket = open(request, "content-type: " + FORM + "\r\n" + length)) {
      write(socket, body.getBytes(ISO_8859_1));
      InputStream in = new BufferedInputStream(socket.getInputStream());
      String head = head(in);
      byte[] part = new byte[ANSWER_BYTES_MAX];
      String status = head.substring(9, 12);
      int read = status.equals("204") ? 0 : in.read(part);
      return status + " " + new String(part, 0, Math.max(0, read), ISO_8859_1);
    } catch (SocketTimeoutException e) {
      throw e;
    } catch (IOException e) {
      return CLOSED;
    }
  }

  String http2(String method, String path, String body) throws IOException {
    try (Http2Client client = Http2Client.connect(port)) {
      Http2Client.Call call =
          client.send(
              method,
              path,
              body.getBytes(ISO_8859_1),
              "content-type",
              FORM,
              "authorization",
              token);
      return call.status() + " " + new String(call.readNBytes(ANSWER_BYTES_MAX), ISO_8859_1);
    }
  }

  /** Sends one message, in fragments of a size. */
  String webSocket(String path, String message, int fragmentBytes) throws IOException {
    String upgrade =
        "connection: upgrade\r\nupgrade: websocket\r\nsec-websocket-version: 13\r\n"
            + "sec-websocket-key: a2V5";
    try (Socket socket = open("GET " + path, upgrade)) {
      DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
      head(in);
      write(socket, frames(message.getBytes(ISO_8859_1), fragmentBytes));
      int type = in.readUnsignedByte();
      int length = in.readUnsignedByte();
      length = length == 126 ? in.readUnsignedShort() : length;
      byte[] answer = in.readNBytes(Math.min(length, ANSWER_BYTES_MAX));
      return type == CLOSE_FRAME ? CLOSED : new String(answer, ISO_8859_1);
    } catch (SocketTimeoutException e) {
      throw e;
    } catch (IOException e) {
      return CLOSED;
    }
  }

  /** Returns the frames of a message, with a mask of zeros. */
  private static byte[] frames(byte[] message, int fragmentBytes) {
    ByteBuffer all =
        ByteBuffer.allocate(message.length + 14 * (message.length / fragmentBytes + 1));
    for (int at = 0, length; at < message.length; at += length) {
      length = Math.min(fragmentBytes, message.length - at);
      all.put((byte) ((at == 0 ? 1 : 0) | (at + length == message.length ? 0x80 : 0)));
      if (length < 126) {
        all.put((byte) (0x80 | length));
      } else if (length < 1 << 16) {
        all.put((byte) 0xfe).putShort((short) length);
      } else {
        all.put((byte) 0xff).putLong(length);
      }
      all.putInt(0).put(message, at, length);
    }
    return Arrays.copyOf(all.array(), all.position());
  }

  /** Opens a connection, and sends the head of a request. */
  Socket open(String request, String headers) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout((int) TimeUnit.SECONDS.toMillis(ServerProcess.DEADLINE_SECONDS));
    String credential = token.isEmpty() ? "" : "\r\nauthorization: " + token;
    String head = request + " HTTP/1.1\r\nhost: localhost\r\n" + headers + credential + "\r\n\r\n";
    socket.getOutputStream().write(head.getBytes(ISO_8859_1));
    return socket;
  }

  private static void write(Socket socket, byte[] bytes) {
    try {
      socket.getOutputStream().write(bytes);
    } catch (IOException e) {
      // The member has refused early. The caller reads the reason, if that has arrived.
    }
  }

  private static String head(InputStream in) throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n") < 0) {
      head.append((char) new DataInputStream(in).readUnsignedByte());
    }
    return head.toString();
  }
}
