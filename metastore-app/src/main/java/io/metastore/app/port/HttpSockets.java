package io.metastore.app.port;

import io.metastore.app.http.HttpConnections;
import io.metastore.raft.options.StartException;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Opener of sockets for HTTP/1.1 only. Stateless. */
final class HttpSockets {
  private HttpSockets() {}

  /**
   * Listens on all addresses.
   *
   * @param gate limit of the connections
   * @param acceptor accepts connections
   * @param workers event loops of the connections
   * @throws StartException if one address cannot be used; no socket is open then
   */
  static List<Channel> open(
      PortAddresses addresses,
      HttpConnections http,
      ConnectionGate gate,
      EventLoopGroup acceptor,
      EventLoopGroup workers)
      throws StartException {
    List<Channel> sockets = new ArrayList<>();
    for (ListenAddress address : addresses.addresses()) {
      PortSecurity security = addresses.securityOf(address).orElse(null);
      ChannelFuture bound =
          new ServerBootstrap()
              .group(acceptor, workers)
              .channelFactory(address::newChannel)
              .handler(gate)
              .childHandler(
                  new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                      if (security != null) {
                        channel.pipeline().addLast(new FirstRecord(security));
                      }
                      http.configure(channel.pipeline());
                    }
                  })
              .bind(address.socket())
              .awaitUninterruptibly();
      if (!bound.isSuccess()) {
        sockets.forEach(socket -> socket.close().awaitUninterruptibly());
        Throwable cause = bound.cause();
        throw new StartException(
            addresses.setting()
                + ": "
                + AddressCheck.reason(new IOException(cause.getMessage(), cause)),
            cause);
      }
      sockets.add(bound.channel());
    }
    return List.copyOf(sockets);
  }
}
