package io.metastore.app.port;

import io.metastore.app.http.Disconnection;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.DuplexChannel;
import io.netty.util.ReferenceCountUtil;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Handler that only ends the output of a connection, and leaves the close to the client.
 *
 * <p>HTTP/2 closes a connection when the kernel has taken the last reply. A client sends updates of
 * its window while it reads. A closed socket would answer them with a reset, and drop the rest of
 * the reply.
 *
 * <p>It is the first handler, so a {@link Disconnection} passes it by. Belongs to the event loop of
 * one connection.
 */
final class LingeringClose extends ChannelDuplexHandler {
  /** Time in which the client must have read what the kernel holds. */
  private static final Duration WAIT_MAX = Duration.ofMinutes(1);

  private boolean lingering;

  @Override
  public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
    if (!(ctx.channel() instanceof DuplexChannel socket) || !socket.isActive()) {
      var _ = ctx.close(promise);
      return;
    }
    socket.closeFuture().addListener(closed -> promise.trySuccess());
    if (!lingering) {
      lingering = true;
      Runnable giveUp = () -> Disconnection.close(socket);
      Future<?> limit = ctx.executor().schedule(giveUp, WAIT_MAX.toMillis(), TimeUnit.MILLISECONDS);
      socket.closeFuture().addListener(closed -> limit.cancel(false));
      var _ = socket.shutdownOutput();
      // Netty closes the connection when it reads the end of the input.
      socket.config().setAutoRead(true);
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    if (lingering) {
      ReferenceCountUtil.release(message);
    } else {
      ctx.fireChannelRead(message);
    }
  }
}
