package io.metastore.app.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelProgressiveFuture;
import io.netty.channel.ChannelProgressiveFutureListener;
import io.netty.channel.ChannelPromise;

/**
 * First handler of a connection, which sees whether the socket takes bytes. The event loop owns it.
 */
final class SocketProgress extends ChannelOutboundHandlerAdapter {
  private int unsentWrites;
  private long steps = 1;

  /** Returns a number that changes when the socket takes a byte; 0 if no byte waits for it. */
  static long of(Channel channel) {
    SocketProgress socket = channel.pipeline().get(SocketProgress.class);
    return socket == null || socket.unsentWrites == 0 ? 0 : socket.steps;
  }

  @Override
  public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
    unsentWrites++;
    var observer =
        new ChannelProgressiveFutureListener() {
          @Override
          public void operationProgressed(ChannelProgressiveFuture write, long done, long total) {
            steps++;
          }

          @Override
          public void operationComplete(ChannelProgressiveFuture write) {
            unsentWrites--;
            if (write.isSuccess()) {
              promise.trySuccess();
            } else {
              promise.tryFailure(write.cause());
            }
          }
        };
    var _ = ctx.write(message, ctx.newProgressivePromise().addListener(observer));
  }
}
