package io.metastore.app.port;

import io.metastore.app.config.ConnectionLimits;
import io.metastore.app.http.HttpConnections;
import io.metastore.raft.options.StartException;
import io.netty.channel.EventLoopGroup;
import java.time.Duration;

/** Port for health and metrics. Thread-safe. */
public final class HttpPort {
  /** Enough for health probes and metrics scrapers. */
  private static final int CONNECTIONS_MAX = 16;

  private final HttpConnections http;
  private final PortSockets sockets;

  private HttpPort(HttpConnections http, PortSockets sockets) {
    this.http = http;
    this.sockets = sockets;
  }

  /**
   * Opens the port.
   *
   * @param http connections of this port, and of no other
   * @throws StartException if the port cannot listen on an address
   */
  public static HttpPort open(PortAddresses addresses, HttpConnections http) throws StartException {
    // One thread is enough: probes and scrapers send a request every few seconds.
    EventLoopGroup loop = ClientLoop.group(1);
    ConnectionGate gate =
        new ConnectionGate(
            CONNECTIONS_MAX,
            "the ports of --listen-metrics-urls have reached their fixed limit of connections");
    PortSockets sockets =
        new PortSockets(loop, loop, gate, new GrpcConnections(), ConnectionLimits.defaults());
    try {
      sockets.listen(addresses, http);
      return new HttpPort(http, sockets);
    } catch (StartException | RuntimeException | Error e) {
      sockets.close();
      throw e;
    }
  }

  /**
   * Refuses new connections, waits for the running requests, and then ends all connections. To be
   * called once.
   *
   * @param drain longest time to wait
   */
  public void close(Duration drain) {
    try {
      sockets.drain(http, drain);
    } finally {
      sockets.close();
    }
  }
}
