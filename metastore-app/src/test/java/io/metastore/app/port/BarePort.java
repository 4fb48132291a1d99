package io.metastore.app.port;

import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.metastore.api.memory.MemoryPool;
import io.metastore.app.config.ConnectionLimits;
import io.metastore.app.http.HttpConnections;
import io.metastore.app.http.HttpReply;
import io.metastore.raft.options.StartException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/** Opener of client ports without gRPC services, where all requests over HTTP succeed. */
public final class BarePort {
  private BarePort() {}

  private static final class NoTracers extends ServerStreamTracer.Factory {
    @Override
    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
      return new ServerStreamTracer() {};
    }
  }

  /**
   * Opens a port on any free address.
   *
   * @param security TLS of the port; empty for none
   */
  static ClientPort open(
      ConnectionLimits limits, int connectionsMax, Optional<PortSecurity> security)
      throws StartException {
    return open(limits, new ClientPort.Room(connectionsMax, MemoryPool.of(1 << 30)), security);
  }

  static ClientPort open(
      ConnectionLimits limits, ClientPort.Room room, Optional<PortSecurity> security)
      throws StartException {
    return open(limits, room, security, new GrpcConnections(), HttpReply.empty(200));
  }

  /** Opens a port that adds its gRPC connections to a set, and has one reply for all of HTTP. */
  public static ClientPort open(GrpcConnections clients, HttpReply reply) throws StartException {
    ClientPort.Room room = new ClientPort.Room(100, MemoryPool.of(1 << 30));
    return open(ConnectionLimits.defaults(), room, Optional.empty(), clients, reply);
  }

  private static ClientPort open(
      ConnectionLimits limits,
      ClientPort.Room room,
      Optional<PortSecurity> security,
      GrpcConnections clients,
      HttpReply reply)
      throws StartException {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    return ClientPort.open(
        new PortAddresses(
            "--listen-client-urls",
            List.of(new ListenAddress(any, security.isPresent())),
            security),
        List.of(),
        new NoTracers(),
        new ClientPort.Http(
            new HttpConnections(exchange -> exchange.reply(reply)), PortAddresses.NONE),
        1 << 20,
        limits,
        room,
        clients);
  }
}
