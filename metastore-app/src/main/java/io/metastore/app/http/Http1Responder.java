package io.metastore.app.http;

import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.concurrent.EventExecutor;

/**
 * Sender of one response on a connection with HTTP/1.1 or HTTP/1.0.
 *
 * @param version version that the client uses
 */
record Http1Responder(HttpConnection connection, ChannelHandlerContext ctx, HttpVersion version)
    implements Responder {
  @Override
  public EventExecutor executor() {
    return ctx.executor();
  }

  @Override
  public void watchClient() {
    connection.read(ctx);
  }

  @Override
  public ChannelFuture send(HttpObject message) {
    if (message instanceof HttpResponse response) {
      if (!(response instanceof FullHttpResponse)) {
        announceParts(response);
      }
      HttpUtil.setKeepAlive(response.headers(), version, !connection.closesAfterResponse());
    }
    return ctx.writeAndFlush(message);
  }

  private void announceParts(HttpResponse response) {
    if (version.isKeepAliveDefault()) {
      HttpUtil.setTransferEncodingChunked(response, true);
    } else {
      connection.closeAfterResponse(); // HTTP/1.0 marks the end in no other way
    }
  }

  @Override
  public void ended(boolean complete) {
    if (!complete && !version.isKeepAliveDefault() && ctx.channel().isActive()) {
      // A reset, because in HTTP/1.0 an orderly close marks a response as complete.
      ctx.channel().config().setOption(ChannelOption.SO_LINGER, 0);
    }
    connection.ended(ctx, complete);
  }
}
