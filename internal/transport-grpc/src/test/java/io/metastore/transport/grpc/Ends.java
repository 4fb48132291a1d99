package io.metastore.transport.grpc;

import io.metastore.core.tls.TlsException;
import io.metastore.core.tls.TlsOptions;
import io.metastore.raft.transport.Greeting;
import io.metastore.raft.transport.LocalPeer;
import io.metastore.raft.transport.PeerAddress;
import io.metastore.raft.transport.PeerListener;
import io.metastore.raft.transport.PeerTls;
import io.metastore.raft.transport.PeerTransport;
import io.metastore.raft.transport.RequestHandler;
import io.metastore.raft.transport.SerialConnection;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** Ports and connections of a test, which are closed together. For one thread. */
final class Ends {
  static final Duration LONG = Duration.ofSeconds(30);
  static final Greeting SERVER = new Greeting(7, 1);
  static final Greeting CLIENT = new Greeting(7, 2);

  private final Deque<AutoCloseable> open = new ArrayDeque<>();
  private final PeerTransport transport = keep(new GrpcTransportProvider().open("ends"));
  // Not an ephemeral one, which another connection could take before a listener is back.
  private final int port = FreePorts.next();

  <T extends AutoCloseable> T keep(T part) {
    open.push(part);
    return part;
  }

  int port() {
    return port;
  }

  /** Returns the address of the port, where {@link #SERVER} must answer. */
  PeerAddress address() {
    return new PeerAddress(SERVER.member(), "127.0.0.1:" + port);
  }

  LocalPeer grpc(Greeting own) {
    return LocalPeer.unsecured(own).transport(transport);
  }

  LocalPeer grpc(Greeting own, TlsOptions tls) throws TlsException {
    return builtIn(own, tls).transport(transport);
  }

  LocalPeer builtIn(Greeting own, TlsOptions tls) throws TlsException {
    return LocalPeer.secured(own, keep(PeerTls.open(tls)));
  }

  PeerListener listen(LocalPeer own, RequestHandler handler) throws IOException {
    InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    return keep(PeerListener.open("ends", List.of(address), own, handler));
  }

  SerialConnection connect(LocalPeer own) {
    return keep(new SerialConnection(address(), own, LONG, LONG));
  }

  void close() throws Exception {
    while (!open.isEmpty()) {
      open.pop().close();
    }
  }
}
