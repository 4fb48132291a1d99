package io.metastore.app.port;

import io.grpc.Attributes;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;

/**
 * Means of closing the connection of a client, as an attribute of its calls. Any thread may run it,
 * any number of times.
 */
public final class Disconnection {
  /** Key of the attribute. */
  public static final Attributes.Key<Runnable> KEY = Attributes.Key.create("disconnection");

  private Disconnection() {}

  /** Closes a connection at once, where HTTP/2 would first wait for the ends of its streams. */
  static void close(Channel connection) {
    ChannelHandlerContext first = connection.pipeline().firstContext();
    var unused = first == null ? connection.close() : first.close();
  }
}
