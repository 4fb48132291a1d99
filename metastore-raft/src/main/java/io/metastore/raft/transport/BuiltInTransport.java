package io.metastore.raft.transport;

import java.io.IOException;
import java.net.SocketAddress;
import java.util.List;

/** Default transport: frames on the JDK's blocking sockets. Stateless. */
final class BuiltInTransport implements PeerTransport {
  @Override
  public PeerChannel channel(PeerAddress to, LocalPeer own) {
    return new FrameChannel(own);
  }

  @Override
  public PeerPort listen(
      String name, List<SocketAddress> addresses, LocalPeer own, IncomingConnections callers)
      throws IOException {
    return FramePort.open(name, addresses, own, callers);
  }

  @Override
  public void close() {
    // Its threads belong to its ports, and to the users of its channels.
  }
}
