package io.metastore.raft.transport;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The peer port of a member, on one or more addresses, with the member's transport.
 *
 * <p>Thread-safe. Closing twice is harmless.
 */
public final class PeerListener implements AutoCloseable {
  private final PeerPort port;
  private final IncomingConnections callers;

  private PeerListener(PeerPort port, IncomingConnections callers) {
    this.port = port;
    this.callers = callers;
  }

  /**
   * Listens on an address.
   *
   * @throws IOException if the address cannot be used
   */
  public static PeerListener open(
      String name, InetSocketAddress address, LocalPeer own, RequestHandler handler)
      throws IOException {
    return open(name, List.of(address), own, handler);
  }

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
    return new PeerListener(own.transport().listen(name, addresses, port, callers), callers);
  }

  /** Returns the first address that it listens on, which must be a host and a port. */
  public InetSocketAddress address() {
    return (InetSocketAddress) port.address();
  }

  /**
   * Returns the members that have a connection to this port, each with the {@link System#nanoTime}
   * at which its oldest one was accepted.
   */
  public Map<Long, Long> connectedSince() {
    return callers.connectedSince();
  }

  /** Returns true if anybody is connected, also one that has not greeted yet. */
  public boolean hasConnections() {
    return !callers.isEmpty();
  }

  /** Waits until a member has connected or disconnected since the last call. For one thread. */
  public void awaitChange() throws InterruptedException {
    callers.awaitChange();
  }

  /**
   * Drops all further requests of some members without an answer, as a network does that loses
   * packets. For tests that separate members of one JVM, where no proxy can tell them apart.
   */
  public void setUnheard(Set<Long> members) {
    callers.setUnheard(members);
  }

  @Override
  public void close() throws IOException {
    port.close();
  }
}
