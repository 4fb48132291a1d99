package io.metastore.raft.transport;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.UnixDomainSocketAddress;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** {@link PeerChannel} of the built-in transport: a {@link FrameSocket}, once it has greeted. */
final class FrameChannel implements PeerChannel {

  private final LocalPeer own;
  // Of the thread that connects.
  private String host = "";
  // Null until the route is known, which decides the kind of socket.
  private volatile @Nullable Socket socket;
  private volatile @Nullable FrameSocket frames;
  private volatile boolean closed;

  FrameChannel(LocalPeer own) {
    this.own = own;
  }

  @Override
  public void connect(SocketAddress address, String host, Duration timeout) throws IOException {
    this.host = host;
    Socket opened = address instanceof UnixDomainSocketAddress ? new UnixSocket() : new Socket();
    socket = opened;
    if (closed) {
      // The close may have come too early to see the socket.
      opened.close();
      throw new SocketException("Socket closed");
    }
    opened.connect(address, Math.toIntExact(timeout.toMillis()));
  }

  @Override
  public Greeting greet(@Nullable PeerTls tls, Duration timeout) throws IOException {
    frames = FrameSocket.open(Objects.requireNonNull(socket), host, own.tls(tls), timeout);
    return frames().peer();
  }

  private FrameSocket frames() {
    return Objects.requireNonNull(frames, "the channel is used before its greeting");
  }

  @Override
  public void setReadTimeout(Duration timeout) throws IOException {
    frames().setReadTimeout(timeout);
  }

  @Override
  public void write(Frame request) throws IOException {
    frames().write(request);
  }

  @Override
  public Frame read() throws IOException {
    return frames().read();
  }

  @Override
  public void close() {
    closed = true;
    Socket opened = socket;
    if (opened != null) {
      FrameSocket.close(opened);
    }
  }
}
