package io.metastore.app.port;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.metastore.app.config.ConnectionLimits;
import io.metastore.app.http.HttpConnections;
import io.metastore.raft.options.StartException;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Listening sockets of a port, with their event loops. Each socket is a gRPC server, even if it
 * serves HTTP only, so that all connections with HTTP/2 have the same guards. Thread-safe.
 */
final class PortSockets {
  private static final int METADATA_BYTES_MAX = 64 * 1024;

  /**
   * Fixed flow control window. Without it, grpc-java measures the bandwidth-delay product with a
   * ping per read, which costs a packet for each batch of requests.
   */
  private static final int FLOW_CONTROL_WINDOW_BYTES = 4 << 20;

  /**
   * Maximum number of calls that a client may reset in a time, before it is disconnected. A client
   * that starts calls and resets them at once takes more from the server than it spends itself.
   */
  private static final int RESETS_MAX = 20_000;

  private static final Duration RESETS_WINDOW = Duration.ofSeconds(10);

  private static final int BACKLOG = 1024;

  private static final String NO_GRPC =
      "This address serves HTTP only. gRPC is served at --listen-client-urls";

  private final EventLoopGroup acceptor;
  private final EventLoopGroup workers;
  private final ConnectionGate gate;
  private final GrpcConnections clients;
  private final ConnectionLimits limits;
  private final List<Server> servers = new CopyOnWriteArrayList<>();

  /** Creates a port without sockets. It owns the event loops. */
  PortSockets(
      EventLoopGroup acceptor,
      EventLoopGroup workers,
      ConnectionGate gate,
      GrpcConnections clients,
      ConnectionLimits limits) {
    this.acceptor = acceptor;
    this.workers = workers;
    this.gate = gate;
    this.clients = clients;
    this.limits = limits;
  }

  /**
   * Listens for gRPC and HTTP. After a failure, the caller closes the port.
   *
   * @param services adds the services of gRPC
   * @return the addresses in use
   */
  List<SocketAddress> listen(
      PortAddresses addresses, HttpConnections http, Consumer<NettyServerBuilder> services)
      throws StartException {
    return listen(addresses, http, true, services);
  }

  /** Listens for HTTP only. After a failure, the caller closes the port. */
  void listen(PortAddresses addresses, HttpConnections http) throws StartException {
    listen(
        addresses,
        http,
        false,
        builder -> builder.fallbackHandlerRegistry(new UnknownMethods(name -> NO_GRPC)));
  }

  private List<SocketAddress> listen(
      PortAddresses addresses,
      HttpConnections http,
      boolean servesGrpc,
      Consumer<NettyServerBuilder> services)
      throws StartException {
    List<SocketAddress> bound = new ArrayList<>();
    for (ListenAddress address : addresses.addresses()) {
      PortSecurity security = addresses.securityOf(address).orElse(null);
      NettyServerBuilder builder =
          NettyServerBuilder.forAddress(
                  address.socket(),
                  PortNegotiator.credentials(http, servesGrpc, gate, clients, security))
              .channelFactory(() -> behindGate(address.newChannel()))
              .bossEventLoopGroup(acceptor)
              .workerEventLoopGroup(workers);
      limit(builder);
      if (address.isSocketFile()) {
        // gRPC sets this option, which such sockets do not have, and Netty would warn of it.
        builder.withChildOption(ChannelOption.SO_KEEPALIVE, null);
      }
      services.accept(builder);
      Server server = builder.build();
      servers.add(server);
      try {
        bound.addAll(server.start().getListenSockets());
      } catch (IOException e) {
        throw new StartException(addresses.setting() + ": " + AddressCheck.reason(e), e);
      }
    }
    return bound;
  }

  private void limit(NettyServerBuilder builder) {
    builder
        .withOption(ChannelOption.SO_BACKLOG, BACKLOG)
        .withChildOption(ChannelOption.RECVBUF_ALLOCATOR, new ReadTurns(System::nanoTime))
        .directExecutor()
        .maxInboundMetadataSize(METADATA_BYTES_MAX)
        .maxRstFramesPerWindow(RESETS_MAX, Math.toIntExact(RESETS_WINDOW.toSeconds()))
        .flowControlWindow(FLOW_CONTROL_WINDOW_BYTES)
        .handshakeTimeout(limits.handshakeMax().toMillis(), TimeUnit.MILLISECONDS)
        .maxConcurrentCallsPerConnection(limits.callsMax())
        .permitKeepAliveTime(limits.pings().clientMin().toMillis(), TimeUnit.MILLISECONDS)
        .permitKeepAliveWithoutCalls(true)
        .keepAliveTimeout(limits.pings().timeout().toMillis(), TimeUnit.MILLISECONDS);
    if (limits.pings().interval().isPositive()) {
      builder.keepAliveTime(limits.pings().interval().toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  private ServerChannel behindGate(ServerChannel socket) {
    socket.pipeline().addLast(gate);
    return socket;
  }

  /** Refuses new connections, and tells clients with HTTP/2 to start no more requests. */
  void stopAccepting() {
    servers.forEach(Server::shutdown);
  }

  /**
   * Refuses new connections and requests, and waits until the running requests have ended.
   *
   * @param http owner of the connections with HTTP/1.1, which gRPC does not know
   * @param max longest time to wait
   */
  void drain(HttpConnections http, Duration max) {
    long deadline = System.nanoTime() + max.toNanos();
    stopAccepting();
    try {
      http.drain(max);
      for (Server server : servers) {
        server.awaitTermination(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Ends all connections and the event loops. */
  void close() {
    try {
      servers.forEach(Server::shutdownNow);
    } finally {
      // No quiet period is needed, because every connection is closed. The port is free afterwards.
      acceptor.shutdownGracefully(0, 500, TimeUnit.MILLISECONDS).awaitUninterruptibly(500);
      workers.shutdownGracefully(0, 500, TimeUnit.MILLISECONDS).awaitUninterruptibly(500);
    }
  }
}
