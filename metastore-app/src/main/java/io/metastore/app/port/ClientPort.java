package io.metastore.app.port;

import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.metastore.api.memory.MemoryPool;
import io.metastore.app.config.ConnectionLimits;
import io.metastore.app.http.HttpConnections;
import io.metastore.app.http.HttpReply;
import io.metastore.raft.options.StartException;
import io.netty.channel.EventLoopGroup;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;

/**
 * Port for clients, with gRPC and HTTP on the same sockets, or on sockets of their own.
 * Thread-safe.
 */
public final class ClientPort {
  /** Time for sending the last responses, after all calls have ended. */
  private static final Duration LAST_RESPONSES_MAX = Duration.ofMillis(200);

  /** Measured heap of a connection with HTTP/2 that has had calls. */
  private static final int CONNECTION_BYTES = 11 << 10;

  /** The same with TLS. */
  private static final int TLS_CONNECTION_BYTES = 16 << 10;

  /**
   * HTTP of the port.
   *
   * @param connections connections that use it
   * @param alone addresses that serve nothing else; if there are any, all others serve only gRPC
   */
  public record Http(HttpConnections connections, PortAddresses alone) {}

  /**
   * What the process has for connections.
   *
   * @param descriptors maximum number of open connections
   */
  public record Room(int descriptors, MemoryPool memory) {}

  private final PortSockets sockets;
  private final HttpConnections http;
  private final List<SocketAddress> grpcAddresses;

  private ClientPort(PortSockets sockets, HttpConnections http, List<SocketAddress> grpcAddresses) {
    this.sockets = sockets;
    this.http = http;
    this.grpcAddresses = List.copyOf(grpcAddresses);
  }

  /**
   * Opens the port.
   *
   * @param services services for gRPC
   * @param incoming receives the number of bytes that arrive in each call
   * @param http HTTP of the port
   * @param messageBytesMax size of the longest gRPC message that is accepted
   * @param connections limits of each connection
   * @param clients receives each connection at its first gRPC call
   * @throws StartException if the port cannot listen on an address
   */
  public static ClientPort open(
      PortAddresses addresses,
      List<ServerServiceDefinition> services,
      ServerStreamTracer.Factory incoming,
      Http http,
      int messageBytesMax,
      ConnectionLimits connections,
      Room room,
      GrpcConnections clients)
      throws StartException {
    EventLoopGroup acceptor = ClientLoop.acceptor();
    // One processor is left to the log and the store. A loop that competes for it only splits
    // batches.
    int loops = Math.max(1, Runtime.getRuntime().availableProcessors() - 1);
    EventLoopGroup workers = ClientLoop.group(loops);
    boolean secure = addresses.security().isPresent() || http.alone().security().isPresent();
    PortSockets sockets =
        new PortSockets(acceptor, workers, gate(connections, room, secure), clients, connections);
    try {
      List<SocketAddress> grpcAddresses =
          sockets.listen(
              addresses,
              besideGrpc(http),
              builder ->
                  builder
                      .addStreamTracerFactory(incoming)
                      .maxInboundMessageSize(messageBytesMax)
                      .addServices(services)
                      .fallbackHandlerRegistry(UnknownMethods.beside(services)));
      sockets.listen(http.alone(), http.connections());
      return new ClientPort(sockets, http.connections(), grpcAddresses);
    } catch (StartException | RuntimeException | Error e) {
      sockets.close();
      throw e;
    }
  }

  /** Returns the HTTP of the addresses for gRPC. */
  private static HttpConnections besideGrpc(Http http) {
    if (http.alone().addresses().isEmpty()) {
      return http.connections();
    }
    String refusal = "This address serves gRPC only. HTTP is served at " + http.alone().setting();
    return http.connections().answering(HttpReply.text(421, refusal));
  }

  private static ConnectionGate gate(ConnectionLimits connections, Room room, boolean secure) {
    return new ConnectionGate(
        Math.min(connections.connectionsMax(), room.descriptors()),
        connections.addressConnectionsMax(),
        connections.connectionsMax() < room.descriptors()
            ? "--client-connections-max"
            : "ulimit -n is too low for more connections",
        room.memory(),
        secure ? TLS_CONNECTION_BYTES : CONNECTION_BYTES);
  }

  /**
   * Returns the hosts and ports in use, without Unix sockets. A port that was configured as 0 has
   * its real number here.
   */
  public List<InetSocketAddress> addresses() {
    return grpcAddresses.stream()
        .filter(InetSocketAddress.class::isInstance)
        .map(InetSocketAddress.class::cast)
        .toList();
  }

  /** Refuses new connections, and tells clients with HTTP/2 to start no more calls. */
  public void stopAccepting() {
    sockets.stopAccepting();
  }

  /**
   * Refuses new connections and calls, and waits until the running calls have ended.
   *
   * @param max longest time to wait
   */
  public void drain(Duration max) {
    sockets.drain(http, max);
  }

  /** Sends the last responses, then ends all connections. To be called once. */
  public void close() {
    drain(LAST_RESPONSES_MAX);
    sockets.close();
  }
}
