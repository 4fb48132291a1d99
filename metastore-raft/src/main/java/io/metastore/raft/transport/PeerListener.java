package io.metastore.raft.transport;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;

/**
 * The peer port of a member, on one or more addresses, with the member's transport.
 *
 * <p>Thread-safe. Closing twice is harmless.
 */
public record PeerListener(PeerPort port, IncomingConnections callers) implements AutoCloseable {

  /**
   * Listens on all addresses, or on none.
   *
   * @param addresses hosts and ports, and files of Unix sockets
   * @throws IOException if an address cannot be used
   */
  public static PeerListener open(
      String name, List<SocketAddress> addresses, LocalPeer own, RequestHandler handler)
      throws IOException {
    IncomingConnections callers = new IncomingConnections(own, handler);
    LocalPeer port =
        own.tls(own.tls().filter(tls -> own.routes().tls().isUsedAtOwnPort()).orElse(null));
    Opener opener =
        () -> new PeerListener(own.transport().listen(name, addresses, port, callers), callers);
    return own.keys().fetch().openPort(opener);
  }

  /** Step that opens the port. */
  @FunctionalInterface
  interface Opener {
    PeerListener open() throws IOException;
  }

  /** Returns the first address that it listens on, which must be a host and a port. */
  public InetSocketAddress address() {
    return (InetSocketAddress) port.address();
  }

  @Override
  public void close() throws IOException {
    callers.portClosed();
    port.close();
  }
}
