package io.metastore.app.port;

import io.metastore.app.http.HttpConnections;
import io.metastore.raft.options.StartException;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Port for health and metrics. Thread-safe. */
public final class HttpPort {
  /** Enough for health probes and metrics scrapers. */
  private static final int CONNECTIONS_MAX = 16;

  private final HttpConnections http;
  private final EventLoopGroup loop;
  private final List<Channel> sockets;

  private HttpPort(HttpConnections http, EventLoopGroup loop, List<Channel> sockets) {
    this.http = http;
    this.loop = loop;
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
    EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    ConnectionGate gate =
        new ConnectionGate(
            CONNECTIONS_MAX, CONNECTIONS_MAX, "limit of a port for health and metrics");
    try {
      return new HttpPort(http, loop, HttpSockets.open(addresses, http, gate, loop, loop));
    } catch (StartException | RuntimeException | Error e) {
      stop(loop);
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
      sockets.forEach(socket -> socket.close().awaitUninterruptibly());
      http.drain(drain);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      stop(loop);
    }
  }

  private static void stop(EventLoopGroup loop) {
    loop.shutdownGracefully(0, 500, TimeUnit.MILLISECONDS).awaitUninterruptibly(500);
  }
}
