package io.metastore.raft.transport;

import io.metastore.raft.options.RaftLogOptions;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.ProtocolException;
import java.net.Socket;
import java.net.SocketOption;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Socket of the built-in transport, which carries {@link Frame frames}.
 *
 * <p>One thread may read; any thread may write, and close, which ends both.
 */
final class FrameSocket implements AutoCloseable {
  /** "MSP" and the version of the protocol. */
  static final int MAGIC = 0x4d535002;

  private static final int GREETING_BYTES = Integer.BYTES + 2 * Long.BYTES;

  /** Bodies are read in steps, so that a damaged length does not take the memory of a large one. */
  private static final int STEP_BYTES = 1 << 20;

  /** Size of a body up to which its copy behind the header costs less than a second write. */
  private static final int COPIED_BYTES_MAX = 64 << 10;

  // Its streams carry the records of TLS, if it is used. To close it needs no lock of TLS, which a
  // thread may hold that writes.
  private final Socket socket;
  private final DataInputStream in;
  private final OutputStream out;
  private final Greeting peer;
  private final ReentrantLock writing = new ReentrantLock();

  private FrameSocket(Socket socket, DataInputStream in, OutputStream out, Greeting peer) {
    this.socket = socket;
    this.in = in;
    this.out = out;
    this.peer = peer;
  }

  /**
   * Secures a connection if this member uses TLS, and exchanges greetings. See {@link
   * PeerTls#secure}.
   */
  static FrameSocket open(Socket socket, @Nullable String server, LocalPeer own, Duration timeout)
      throws IOException {
    if (!(socket instanceof UnixSocket)) {
      socket.setTcpNoDelay(true);
      keepAlive(socket);
    }
    socket.setSoTimeout(Math.toIntExact(timeout.toMillis()));
    if (own.tls().isEmpty()) {
      return greet(socket, socket, own.greeting(), false);
    }
    // With TLS, the member that has accepted the connection is the last one to judge. If the other
    // one wrote before it has read, a refusal could get lost.
    return greet(socket, own.tls().get().secure(socket, server), own.greeting(), server != null);
  }

  /**
   * Exchanges greetings.
   *
   * @param secured socket with the streams to use: the same one, or TLS on top of it
   * @param second true to wait for the other side's greeting first
   */
  private static FrameSocket greet(Socket socket, Socket secured, Greeting own, boolean second)
      throws IOException {
    OutputStream out = secured.getOutputStream();
    DataInputStream in = new DataInputStream(new BufferedInputStream(secured.getInputStream()));
    if (!second) {
      write(out, own);
    }
    Greeting peer = read(in);
    if (second) {
      write(out, own);
    }
    socket.setSoTimeout(0);
    return new FrameSocket(socket, in, out, peer);
  }

  private static void write(OutputStream out, Greeting own) throws IOException {
    out.write(
        ByteBuffer.allocate(GREETING_BYTES)
            .putInt(MAGIC)
            .putLong(own.cluster())
            .putLong(own.member())
            .array());
  }

  private static Greeting read(DataInputStream in) throws IOException {
    int magic = in.readInt();
    if (magic != MAGIC) {
      throw Misfits.of(magic, RaftLogOptions.DEFAULT.peerTransport());
    }
    return new Greeting(in.readLong(), in.readLong());
  }

  /** Lets the kernel find out within half a minute that the other end has gone without a word. */
  @SuppressWarnings("unchecked") // The type of each of these options is Integer.
  private static void keepAlive(Socket socket) throws IOException {
    socket.setKeepAlive(true);
    // By their names: the module that declares them is not part of every Java runtime.
    Map<String, Integer> seconds =
        Map.of("TCP_KEEPIDLE", 10, "TCP_KEEPINTERVAL", 5, "TCP_KEEPCOUNT", 4);
    for (SocketOption<?> option : socket.supportedOptions()) {
      Integer value = seconds.get(option.name());
      if (value != null) {
        socket.setOption((SocketOption<Integer>) option, value);
      }
    }
  }

  /** Returns who is at the other end. */
  Greeting peer() {
    return peer;
  }

  /** Sets how long {@link #read} may wait; zero means without limit. */
  void setReadTimeout(Duration timeout) throws IOException {
    socket.setSoTimeout(Math.toIntExact(timeout.toMillis()));
  }

  /** Writes a frame. Blocks while the other end does not read. */
  void write(Frame frame) throws IOException {
    writing.lock();
    try {
      if (frame.body().length <= COPIED_BYTES_MAX) {
        out.write(frame.encoded());
      } else {
        out.write(frame.header());
        out.write(frame.body());
      }
    } finally {
      writing.unlock();
    }
  }

  /**
   * Reads the next frame.
   *
   * @throws EOFException if the other end has closed the connection
   */
  Frame read() throws IOException {
    int length = in.readInt();
    if (length < 0 || length > Frame.BODY_BYTES_MAX) {
      throw new ProtocolException("damaged frame of " + length + " bytes: " + socket);
    }
    byte kind = in.readByte();
    long call = in.readLong();
    return new Frame(kind, call, readBody(length));
  }

  private byte[] readBody(int length) throws IOException {
    if (length <= STEP_BYTES) {
      byte[] body = new byte[length];
      in.readFully(body);
      return body;
    }
    byte[] body = in.readNBytes(length);
    if (body.length < length) {
      throw new EOFException("connection ended within a frame: " + socket);
    }
    return body;
  }

  @Override
  public void close() {
    close(socket);
  }

  static void close(Socket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      throw new IllegalStateException("socket not closed: " + socket, e);
    }
  }

  @Override
  public String toString() {
    return socket.toString();
  }
}
