package io.metastore.app.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;

/** Abrupt end of a connection. Any thread may cause it, any number of times. */
public final class Disconnection {
  private Disconnection() {}

  /** Closes a connection at once, where HTTP/2 would first wait for the ends of its streams. */
  public static void close(Channel connection) {
    ChannelHandlerContext first = connection.pipeline().firstContext();
    var _ = first == null ? connection.close() : first.close();
  }
}
