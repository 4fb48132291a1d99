package io.metastore.app.http;

import io.metastore.api.memory.Reservation;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrameAggregator;

/**
 * Collector of the frames of a WebSocket message. It closes a connection whose partial message does
 * not fit into the memory, unless that is the only one. The event loop owns all state.
 */
final class FrameAggregator extends WebSocketFrameAggregator {
  private final Reservation memory;
  private long fragmentBytes;
  // Bytes in the decoder, without those that were read together with the last frame.
  private long undecodedBytes;

  FrameAggregator(int messageBytesMax, Reservation memory) {
    super(messageBytesMax);
    this.memory = memory;
  }

  /** Returns the handler that must precede the decoder, which keeps a frame until it is whole. */
  ChannelHandler byteCounter() {
    return new ChannelInboundHandlerAdapter() {
      @Override
      public void channelRead(ChannelHandlerContext ctx, Object bytes) {
        undecodedBytes += ((ByteBuf) bytes).readableBytes();
        ctx.fireChannelRead(bytes);
        if (ctx.channel().isActive() && !admits(fragmentBytes + undecodedBytes)) {
          refuse(ctx);
        }
      }
    };
  }

  private boolean admits(long bytes) {
    if (memory.bytes() == memory.pool().bytes()) {
      memory.resize(bytes);
    }
    return memory.tryResize(bytes);
  }

  private static void refuse(ChannelHandlerContext ctx) {
    var _ =
        ctx.channel().writeAndFlush(new CloseWebSocketFrame(WebSocketCloseStatus.TRY_AGAIN_LATER));
    var _ = ctx.channel().close(); // at once, because the client may receive nothing
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) throws Exception {
    if (message instanceof WebSocketFrame frame) {
      undecodedBytes = 0;
      if (!frame.isFinalFragment()) {
        fragmentBytes += frame.content().readableBytes();
      } else if (frame instanceof ContinuationWebSocketFrame) {
        fragmentBytes = 0;
      }
    }
    super.channelRead(ctx, message);
  }

  /** Leaves reading to the connection, as {@link BodyAggregator} does. */
  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {
    ctx.fireChannelReadComplete();
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) throws Exception {
    memory.close();
    super.handlerRemoved(ctx);
  }
}
