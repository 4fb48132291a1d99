package io.metastore.testkit.network;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * TCP proxy from an address to a target, with a {@link LinkFault} that can be changed. While the
 * target is not reachable, connections are closed at once. Thread-safe; closing twice is harmless.
 */
public final class Link implements AutoCloseable {
  private final ServerSocket listener;
  private final InetSocketAddress target;
  private final FaultState fault = new FaultState();
  private final Set<Relay> relays = ConcurrentHashMap.newKeySet();
  private final Thread acceptor;
  private volatile boolean closed;

  private Link(ServerSocket listener, InetSocketAddress target) {
    this.listener = listener;
    this.target = target;
    this.acceptor = Thread.ofVirtual().name("link " + address()).start(this::accept);
  }

  /**
   * Opens a link without a fault.
   *
   * @param listen the address to listen on; port 0 for any free port
   * @throws IOException when the address cannot be listened on
   */
  public static Link open(InetSocketAddress listen, InetSocketAddress target) throws IOException {
    ServerSocket listener = new ServerSocket();
    try {
      listener.setReuseAddress(true);
      listener.bind(listen);
    } catch (IOException e) {
      listener.close();
      throw e;
    }
    return new Link(listener, target);
  }

  /** Returns the address that the link listens on. */
  public InetSocketAddress address() {
    return (InetSocketAddress) listener.getLocalSocketAddress();
  }

  /** Sets the fault that applies from now on. */
  public void setFault(LinkFault change) {
    fault.set(change);
    if (change instanceof LinkFault.Cut) {
      relays.forEach(Relay::reset);
    }
  }

  /**
   * Makes new connections wait before their first byte passes, as in a slow TLS handshake, or lets
   * them go on. Open connections are not affected.
   */
  public void holdNewConnections(boolean hold) {
    fault.holdNewConnections(hold);
  }

  /** Returns the number of connections. */
  public int connections() {
    return relays.size();
  }

  private void accept() {
    while (!closed) {
      try {
        Socket near = listener.accept();
        var _ = Thread.ofVirtual().name("relay " + address()).start(() -> relay(near));
      } catch (IOException e) {
        // The link was closed, or a client gave up before its connection was accepted.
      }
    }
  }

  private void relay(Socket near) {
    Relay relay = new Relay(near, fault);
    relays.add(relay);
    try {
      // Checked after the relay was added to the set: a cut or close before that has missed it.
      if (closed || fault.isCut()) {
        relay.reset();
      } else {
        relay.run(target);
      }
    } finally {
      relays.remove(relay);
    }
  }

  /**
   * Stops listening and resets all connections. Returns when no client can connect any more, or
   * earlier when interrupted.
   */
  @Override
  public void close() {
    closed = true;
    try {
      listener.close();
    } catch (IOException e) {
      throw new IllegalStateException("cannot close link " + address(), e);
    }
    relays.forEach(Relay::reset);
    fault.holdNewConnections(false);
    try {
      // The port stays open until the accepting virtual thread has noticed the close.
      acceptor.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
