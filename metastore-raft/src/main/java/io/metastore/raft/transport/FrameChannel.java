package io.metastore.raft.transport;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** {@link PeerChannel} of the built-in transport: a {@link FrameSocket}, once it has greeted. */
final class FrameChannel implements PeerChannel {
  private final Socket socket;
  private final LocalPeer own;
  // Of the thread that connects.
  private String host = "";
  private volatile @Nullable FrameSocket frames;

  FrameChannel(Socket socket, LocalPeer own) {
    this.socket = socket;
    this.own = own;
  }

  @Override
  public void connect(SocketAddress address, String host, Duration timeout) throws IOException {
    this.host = host;
    socket.connect(address, Math.toIntExact(timeout.toMillis()));
  }

  @Override
  public Greeting greet(Duration timeout) throws IOException {
    frames = FrameSocket.open(socket, host, own, timeout);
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
    FrameSocket.close(socket);
  }
}
