package io.metastore.app.http;

import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpObject;
import io.netty.util.concurrent.EventExecutor;

/**
 * Sender of one response in the version of HTTP that the client uses. Any thread may ask for the
 * executor. The other methods belong to that executor.
 */
sealed interface Responder permits Http1Responder, Http2Request {
  /** Returns the event loop of the connection. */
  EventExecutor executor();

  /** Returns the context of the connection. Any thread may call this. */
  ChannelHandlerContext ctx();

  /** See {@link Outlet.Wire#progress}. */
  default long progress(long ofSocket) {
    return ofSocket;
  }

  /** Makes sure that the exchange ends when the client leaves. */
  void watchClient();

  /** Sends a whole response, or the head, a part or the end of a response in parts. */
  ChannelFuture send(HttpObject message);

  /**
   * Called once, at the end of the exchange.
   *
   * @param complete false if the client must learn that the response is broken off
   */
  void ended(boolean complete);
}
