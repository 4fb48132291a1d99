package io.metastore.raft.transport;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.ProtocolException;
import java.net.Socket;
import java.net.SocketOption;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Connection to another member that carries {@link Frame frames}.
 *
 * <p>One thread may read; any thread may write, and close, which ends both.
 */
final class FrameSocket implements AutoCloseable {
  /** "MSP" and the version of the protocol. */
  private static final int MAGIC = 0x4d535002;

  /** First two bytes of a client that uses TLS, and of a server that refuses one without it. */
  private static final int TLS_HANDSHAKE = 0x1603;

  private static final int TLS_ALERT = 0x1503;

  private static final int GREETING_BYTES = Integer.BYTES + 2 * Long.BYTES;

  /** Time for a greeting to arrive: a connection that stays silent is not one of a member. */
  private static final Duration GREETING_MAX = Duration.ofSeconds(10);

  /** Largest body that is accepted: far more than a request of a client can have. */
  private static final int BODY_BYTES_MAX = 1 << 30;

  /** Bodies are read in steps, so that a damaged length does not take the memory of a large one. */
  private static final int STEP_BYTES = 1 << 20;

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
   * Connects a socket to a member.
   *
   * @param socket not connected yet; closing it ends this method, too
   * @param timeout for the connection, for the greeting, and for the handshake
   * @throws ProtocolException if another member than the wanted one answers
   */
  static FrameSocket connect(Socket socket, PeerAddress to, LocalPeer own, Duration timeout)
      throws IOException {
    PeerRoutes.Route route = null;
    try {
      route = own.routes().next(to);
      own.routes().connect(socket, route, timeout);
      FrameSocket frames = open(socket, route.host(), own, timeout);
      frames.introduce(route.to(), own, timeout);
      return frames;
    } catch (IOException | RuntimeException e) {
      if (route != null) {
        own.routes().failed(route);
      }
      socket.close();
      throw e;
    }
  }

  private void introduce(PeerAddress to, LocalPeer own, Duration timeout) throws IOException {
    try {
      if (!to.accepts(peer)) {
        throw new ProtocolException(
            "member "
                + Long.toHexString(peer.member())
                + " answers at the address of member "
                + Long.toHexString(to.member()));
      }
      if (own.handshake().isPresent()) {
        Handshake handshake = own.handshake().get();
        setReadTimeout(timeout);
        write(Frame.request(RequestKind.QUESTION, 0, handshake.question(peer.member())));
        handshake.answered(peer.member(), read().answer());
        setReadTimeout(Duration.ZERO);
      }
    } catch (IOException e) {
      own.refusals().add(socket, true, e);
      throw e;
    }
  }

  /** Logs that a request of the other end was refused, if the reason concerns an operator. */
  void refused(LocalPeer own, IOException reason) {
    own.refusals().add(socket, false, reason);
  }

  /** Greets on a connection that was accepted. */
  static FrameSocket accept(Socket socket, LocalPeer own) throws IOException {
    return open(socket, null, own, GREETING_MAX);
  }

  /**
   * Secures a connection if this member uses TLS, and exchanges greetings. See {@link
   * PeerTls#secure}.
   */
  private static FrameSocket open(
      Socket socket, @Nullable String server, LocalPeer own, Duration timeout) throws IOException {
    if (!(socket instanceof UnixSocket)) {
      socket.setTcpNoDelay(true);
      keepAlive(socket);
    }
    socket.setSoTimeout(Math.toIntExact(timeout.toMillis()));
    try {
      if (own.tls().isEmpty()) {
        return greet(socket, socket, own.greeting(), false);
      }
      // With TLS, the member that has accepted the connection is the last one to judge. If the
      // other
      // one wrote before it has read, a refusal could get lost.
      return greet(socket, own.tls().get().secure(socket, server), own.greeting(), server != null);
    } catch (IOException e) {
      own.refusals().add(socket, server != null, e);
      throw e;
    }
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
    if (own.cluster() != 0 && peer.cluster() != 0 && own.cluster() != peer.cluster()) {
      throw new ProtocolException("the other side is a member of another cluster");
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
      throw new ProtocolException(misfit(magic));
    }
    return new Greeting(in.readLong(), in.readLong());
  }

  /** Returns what is at the other end, by the first four bytes from there. */
  private static String misfit(int first) {
    int twoBytes = first >>> Short.SIZE;
    if (twoBytes == TLS_HANDSHAKE || twoBytes == TLS_ALERT) {
      return "the other side uses TLS, and this member does not";
    }
    return first >>> Byte.SIZE == MAGIC >>> Byte.SIZE
        ? "the other side is a member of another release"
        : "the other side is no member";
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
    byte[] encoded = frame.encoded();
    writing.lock();
    try {
      out.write(encoded);
    } finally {
      writing.unlock();
    }
  }

  /** Waits until a frame arrives. Returns false if none has come within a time. */
  boolean awaitFrame(Duration max) throws IOException {
    int timeout = socket.getSoTimeout();
    socket.setSoTimeout(Math.toIntExact(max.toMillis()));
    in.mark(1);
    try {
      if (in.read() < 0) {
        throw new EOFException("connection ended: " + socket);
      }
      in.reset();
      return true;
    } catch (SocketTimeoutException e) {
      return false;
    } finally {
      socket.setSoTimeout(timeout);
    }
  }

  /**
   * Reads the next frame.
   *
   * @throws EOFException if the other end has closed the connection
   */
  Frame read() throws IOException {
    int length = in.readInt();
    if (length < 0 || length > BODY_BYTES_MAX) {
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
