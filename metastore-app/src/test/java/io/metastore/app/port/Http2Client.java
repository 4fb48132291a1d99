package io.metastore.app.port;

import static io.metastore.app.port.Http2Bytes.frame;
import static io.metastore.app.port.Http2Bytes.number;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Connection with HTTP/2 that sends what a test wants, valid or not. It reads frames only while a
 * method waits for one. To be used by one thread at a time.
 */
public final class Http2Client implements AutoCloseable {
  private static final int GO_AWAY = 7;
  private static final int ACK = 1;
  private static final int FRAME_BYTES_MAX = 16 << 10;
  private static final int WINDOW_BYTES = 1 << 30;
  private static final byte[] INITIAL_WINDOW = {0, 4};

  private final Socket socket;
  private final DataInputStream in;
  private final DefaultHttp2HeadersEncoder encoder = new DefaultHttp2HeadersEncoder();
  private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder(true);
  private final Map<Integer, Call> calls = new HashMap<>();
  private boolean toldToLeave;

  /** Begins HTTP/2 on a socket, which may have TLS. */
  public Http2Client(Socket socket) throws IOException {
    this.socket = socket;
    this.in = new DataInputStream(socket.getInputStream());
    socket.setSoTimeout(60_000);
    socket.setTcpNoDelay(true);
    write(Http2Bytes.preface());
    write(frame(Http2Bytes.WINDOW_UPDATE, 0, 0, number(WINDOW_BYTES)));
    window(WINDOW_BYTES);
  }

  /** Connects to a port of this machine without TLS. */
  public static Http2Client connect(int port) throws IOException {
    return new Http2Client(new Socket(InetAddress.getLoopbackAddress(), port));
  }

  /** Sets how many bytes of its body each response may send. With 0, the client is a slow one. */
  public void window(int bytes) throws IOException {
    write(frame(Http2Bytes.SETTINGS, 0, 0, Http2Bytes.join(INITIAL_WINDOW, number(bytes))));
  }

  /** Sends a whole request. Headers are names and values in turn. */
  public Call send(String method, String target, byte[] body, String... headers)
      throws IOException {
    Call call = start(method, target, body.length == 0, headers);
    return body.length == 0 ? call : call.write(body, true);
  }

  /** Sends a GET. */
  public Call get(String target, String... headers) throws IOException {
    return start("GET", target, true, headers);
  }

  /** Sends the headers of a request whose body follows. */
  public Call begin(String method, String target, String... headers) throws IOException {
    return start(method, target, false, headers);
  }

  private Call start(String method, String target, boolean last, String... more)
      throws IOException {
    Http2Headers headers = new DefaultHttp2Headers(false).method(method).scheme("http");
    headers.path(target).authority("x");
    for (int i = 0; i < more.length; i += 2) {
      headers.set(more[i], more[i + 1]);
    }
    Call call = new Call(2 * calls.size() + 1);
    calls.put(call.id, call);
    ByteBuf block = Unpooled.buffer();
    try {
      encoder.encodeHeaders(call.id, headers, block);
    } catch (Http2Exception e) {
      throw new IOException(e);
    }
    int flags = Http2Bytes.END_HEADERS | (last ? Http2Bytes.END_STREAM : 0);
    write(frame(Http2Bytes.HEADERS, flags, call.id, ByteBufUtil.getBytes(block)));
    return call;
  }

  private void write(byte[] bytes) throws IOException {
    socket.getOutputStream().write(bytes);
  }

  /** Waits until the server has sent GOAWAY. */
  public void awaitGoAway() throws IOException {
    await(() -> toldToLeave);
  }

  /** Waits until the server has closed the connection. */
  public void awaitEnd() throws IOException {
    try {
      await(() -> false);
    } catch (EOFException | SocketException end) {
      // A close or a reset, but no timeout.
    }
  }

  private void await(BooleanSupplier condition) throws IOException {
    while (!condition.getAsBoolean()) {
      int lengthAndType = in.readInt();
      int flags = in.readUnsignedByte();
      Call call = calls.get(in.readInt());
      byte[] payload = new byte[lengthAndType >>> 8];
      in.readFully(payload);
      int type = lengthAndType & 0xff;
      if (call != null) {
        call.receive(type, flags, payload);
      } else if (type == GO_AWAY) {
        toldToLeave = true;
      } else if (type == Http2Bytes.PING && flags != ACK) {
        write(frame(Http2Bytes.PING, ACK, 0, payload));
      }
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }

  /** Request and its response. The stream is the body, and closing it closes the connection. */
  public final class Call extends InputStream {
    private final int id;
    private final Map<String, String> headers = new TreeMap<>();
    private final ByteBuf body = Unpooled.buffer();
    private boolean ended;
    private @Nullable Http2Error reset;

    private Call(int id) {
      this.id = id;
    }

    private void receive(int type, int flags, byte[] payload) throws IOException {
      if (type == Http2Bytes.RESET && reset == null) {
        reset = Http2Error.valueOf(ByteBuffer.wrap(payload).getInt());
      } else if (type == Http2Bytes.DATA) {
        body.writeBytes(payload);
      } else if (type == Http2Bytes.HEADERS) {
        try {
          decoder
              .decodeHeaders(id, Unpooled.wrappedBuffer(payload))
              .forEach(one -> headers.put(one.getKey().toString(), one.getValue().toString()));
        } catch (Http2Exception e) {
          throw new IOException(e);
        }
      }
      ended |= type <= Http2Bytes.HEADERS && (flags & Http2Bytes.END_STREAM) != 0;
    }

    /** Sends a part of the body. */
    public Call write(byte[] part, boolean last) throws IOException {
      ByteArrayOutputStream frames = new ByteArrayOutputStream();
      int from = 0;
      do {
        int to = Math.min(part.length, from + FRAME_BYTES_MAX);
        int flags = last && to == part.length ? Http2Bytes.END_STREAM : 0;
        frames.writeBytes(frame(Http2Bytes.DATA, flags, id, Arrays.copyOfRange(part, from, to)));
        from = to;
      } while (from < part.length);
      Http2Client.this.write(frames.toByteArray());
      return this;
    }

    /** Gives the request up, and keeps the connection. */
    public void cancel() throws IOException {
      Http2Client.this.write(
          frame(Http2Bytes.RESET, 0, id, number((int) Http2Error.CANCEL.code())));
    }

    /** Waits for the headers of the response. */
    public Map<String, String> headers() throws IOException {
      await(() -> !headers.isEmpty() || reset != null);
      return headers;
    }

    /** Waits for the status of the response. Returns 0 if the stream was reset instead. */
    public int status() throws IOException {
      return Integer.parseInt(headers().getOrDefault(":status", "0"));
    }

    /** Waits for the whole response. Returns the status and the body. */
    public String text() throws IOException {
      String text = new String(readAllBytes(), StandardCharsets.ISO_8859_1);
      return status() + " " + text;
    }

    /** Waits until the server resets the stream. Returns its reason. */
    public String awaitReset() throws IOException {
      await(() -> reset != null);
      return String.valueOf(reset);
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int offset, int lengthMax) throws IOException {
      await(() -> lengthMax == 0 || body.isReadable() || ended || reset != null);
      int length = Math.min(lengthMax, body.readableBytes());
      if (length == 0 && lengthMax > 0) {
        if (!ended) {
          throw new IOException("the stream was reset: " + reset);
        }
        return -1;
      }
      body.readBytes(into, offset, length);
      return length;
    }

    @Override
    public void close() throws IOException {
      Http2Client.this.close();
    }
  }
}
