package io.metastore.app.http;

import io.metastore.api.memory.Reservation;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;

/**
 * Collector of the frames of a WebSocket message. It closes a connection whose partial message does
 * not fit into the memory, unless that is the only one. The event loop owns all state.
 */
final class FrameAggregator extends ChannelInboundHandlerAdapter {
  private final Reservation memory;
  private final int messageBytesMax;
  private final BodyParts fragments = new BodyParts();
  // Bytes in the decoder, without those that were read together with the last frame.
  private long undecodedBytes;

  FrameAggregator(int messageBytesMax, Reservation memory) {
    this.messageBytesMax = messageBytesMax;
    this.memory = memory;
  }

  /** Returns the handler that must precede the decoder, which keeps a frame until it is whole. */
  ChannelHandler byteCounter() {
    return new ChannelInboundHandlerAdapter() {
      @Override
      public void channelRead(ChannelHandlerContext ctx, Object bytes) {
        undecodedBytes += ((ByteBuf) bytes).readableBytes();
        ctx.fireChannelRead(bytes);
        if (ctx.channel().isActive() && !admits(fragments.capacity() + undecodedBytes)) {
          refuse(ctx, WebSocketCloseStatus.TRY_AGAIN_LATER);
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

  private static void refuse(ChannelHandlerContext ctx, WebSocketCloseStatus reason) {
    var _ = ctx.channel().writeAndFlush(new CloseWebSocketFrame(reason));
    var _ = ctx.channel().close(); // at once, because the client may receive nothing
  }

  /** The decoder has checked the order of the frames. */
  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    undecodedBytes = 0;
    if (!(message instanceof WebSocketFrame frame)
        || (frame.isFinalFragment() && !(frame instanceof ContinuationWebSocketFrame))) {
      ctx.fireChannelRead(message);
    } else if (!fragments.add(frame.content(), messageBytesMax)) {
      refuse(ctx, WebSocketCloseStatus.MESSAGE_TOO_BIG);
    } else if (frame.isFinalFragment() && ctx.channel().isActive()) {
      ctx.fireChannelRead(new BinaryWebSocketFrame(fragments.take()));
    }
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) throws Exception {
    memory.close();
    super.handlerRemoved(ctx);
  }
}
