package io.metastore.app.port;

import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.netty.NettyServerBuilder;
import io.metastore.app.config.ConnectionLimits;
import io.metastore.app.http.HttpConnections;
import io.metastore.raft.options.StartException;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Port for clients, with gRPC and HTTP/1.1 on the same sockets, or on sockets of their own.
 * Thread-safe.
 */
public final class ClientPort {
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

  /** Time for sending the last responses, after all calls have ended. */
  private static final Duration LAST_RESPONSES_MAX = Duration.ofMillis(200);

  /**
   * HTTP/1.1 of the port.
   *
   * @param connections connections that use it
   * @param alone addresses that serve nothing else; if there are any, all others serve only gRPC
   */
  public record Http(HttpConnections connections, PortAddresses alone) {}

  /** gRPC servers, one for each address. */
  private final List<Server> servers;

  /** Sockets for HTTP/1.1 only. */
  private final List<Channel> httpSockets;

  private final HttpConnections http;
  private final EventLoopGroup acceptor;
  private final EventLoopGroup workers;

  private ClientPort(
      List<Server> servers,
      List<Channel> httpSockets,
      HttpConnections http,
      EventLoopGroup acceptor,
      EventLoopGroup workers) {
    this.servers = List.copyOf(servers);
    this.httpSockets = httpSockets;
    this.http = http;
    this.acceptor = acceptor;
    this.workers = workers;
  }

  /**
   * Opens the port.
   *
   * @param services services for gRPC
   * @param incoming receives the number of bytes that arrive in each call
   * @param http HTTP/1.1 of the port
   * @param messageBytesMax size of the longest gRPC message that is accepted
   * @param connections limits of each connection
   * @param connectionsMax maximum number of open connections that the process allows
   * @throws StartException if the port cannot listen on an address
   */
  public static ClientPort open(
      PortAddresses addresses,
      List<ServerServiceDefinition> services,
      ServerStreamTracer.Factory incoming,
      Http http,
      int messageBytesMax,
      ConnectionLimits connections,
      int connectionsMax)
      throws StartException {
    EventLoopGroup acceptor = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    // One processor is left to the log and the store. A loop that competes for it only splits
    // batches.
    int loops = Math.max(1, Runtime.getRuntime().availableProcessors() - 1);
    EventLoopGroup workers =
        new MultiThreadIoEventLoopGroup(loops, BurstIoHandler.over(NioIoHandler.newFactory()));
    ConnectionGate gate = gate(connections, connectionsMax);
    Consumer<ChannelPipeline> http1 =
        http.alone().addresses().isEmpty()
            ? http.connections()::configure
            : pipeline -> pipeline.addLast(new GrpcOnly(http.alone().setting()));
    List<Server> servers = new ArrayList<>();
    try {
      for (ListenAddress address : addresses.addresses()) {
        PortSecurity security = addresses.securityOf(address).orElse(null);
        NettyServerBuilder builder =
            NettyServerBuilder.forAddress(
                    address.socket(), PortNegotiator.credentials(http1, gate, security))
                .channelFactory(() -> behind(gate, address.newChannel()))
                .bossEventLoopGroup(acceptor)
                .workerEventLoopGroup(workers)
                .addStreamTracerFactory(incoming)
                .maxInboundMessageSize(messageBytesMax);
        limit(builder, connections);
        if (address.isSocketFile()) {
          // gRPC sets this option, which such sockets do not have, and Netty would warn of it.
          builder.withChildOption(ChannelOption.SO_KEEPALIVE, null);
        }
        services.forEach(builder::addService);
        builder.fallbackHandlerRegistry(new UnknownMethods(services));
        servers.add(builder.build());
      }
      for (Server server : servers) {
        server.start();
      }
      List<Channel> httpSockets =
          HttpSockets.open(http.alone(), http.connections(), gate, acceptor, workers);
      return new ClientPort(servers, httpSockets, http.connections(), acceptor, workers);
    } catch (IOException e) {
      abandon(servers, acceptor, workers);
      throw new StartException(addresses.setting() + ": " + AddressCheck.reason(e), e);
    } catch (StartException | RuntimeException | Error e) {
      abandon(servers, acceptor, workers);
      throw e;
    }
  }

  private static void abandon(
      List<Server> servers, EventLoopGroup acceptor, EventLoopGroup workers) {
    try {
      servers.forEach(Server::shutdownNow);
    } finally {
      stop(acceptor, workers);
    }
  }

  private static ConnectionGate gate(ConnectionLimits connections, int connectionsMax) {
    return connections.connectionsMax() < connectionsMax
        ? new ConnectionGate(
            connections.connectionsMax(),
            connections.addressConnectionsMax(),
            "--client-connections-max")
        : new ConnectionGate(
            connectionsMax,
            connections.addressConnectionsMax(),
            "ulimit -n leaves no more for clients");
  }

  private static void limit(NettyServerBuilder builder, ConnectionLimits connections) {
    builder
        .withOption(ChannelOption.SO_BACKLOG, BACKLOG)
        .directExecutor()
        .maxInboundMetadataSize(METADATA_BYTES_MAX)
        .maxRstFramesPerWindow(RESETS_MAX, Math.toIntExact(RESETS_WINDOW.toSeconds()))
        .flowControlWindow(FLOW_CONTROL_WINDOW_BYTES)
        .handshakeTimeout(connections.handshakeMax().toMillis(), TimeUnit.MILLISECONDS)
        .maxConcurrentCallsPerConnection(connections.callsMax())
        .permitKeepAliveTime(connections.clientPingMin().toMillis(), TimeUnit.MILLISECONDS)
        .permitKeepAliveWithoutCalls(true)
        .keepAliveTimeout(connections.pingTimeout().toMillis(), TimeUnit.MILLISECONDS);
    if (connections.ping().isPositive()) {
      builder.keepAliveTime(connections.ping().toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  private static ServerChannel behind(ConnectionGate gate, ServerChannel socket) {
    socket.pipeline().addLast(gate);
    return socket;
  }

  /**
   * Returns the hosts and ports in use, without Unix sockets. A port that was configured as 0 has
   * its real number here.
   */
  public List<InetSocketAddress> addresses() {
    return servers.stream()
        .flatMap(server -> server.getListenSockets().stream())
        .filter(InetSocketAddress.class::isInstance)
        .map(InetSocketAddress.class::cast)
        .toList();
  }

  /** Refuses new connections, and tells gRPC clients to start no more calls on the open ones. */
  public void stopAccepting() {
    servers.forEach(Server::shutdown);
    httpSockets.forEach(socket -> socket.close().awaitUninterruptibly());
  }

  /**
   * Refuses new connections and calls, and waits until the running calls have ended.
   *
   * @param max longest time to wait
   */
  public void drain(Duration max) {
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

  /** Sends the last responses, then ends all connections. To be called once. */
  public void close() {
    drain(LAST_RESPONSES_MAX);
    servers.forEach(Server::shutdownNow);
    stop(acceptor, workers);
  }

  private static void stop(EventLoopGroup acceptor, EventLoopGroup workers) {
    // No quiet period is needed, because every connection is closed. The port is free afterwards.
    acceptor.shutdownGracefully(0, 500, TimeUnit.MILLISECONDS).awaitUninterruptibly(500);
    workers.shutdownGracefully(0, 500, TimeUnit.MILLISECONDS).awaitUninterruptibly(500);
  }
}
