package io.metastore.app.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import org.jspecify.annotations.Nullable;

/**
 * Sends the frames of a WebSocket. As in etcd, a message of known size is one frame, because some
 * clients do not join fragments. Netty's encoder needs a whole frame in memory, so a large frame
 * passes it by, in pieces. No other frame may come between those pieces. The event loop owns all
 * state.
 */
final class WebSocketOutput implements HttpStream.Sender {
  // The header of a frame: RFC 6455, section 5.2.
  private static final int FINAL_TEXT_FRAME = 0x81;
  private static final int LENGTH_IN_64_BITS = 127;

  private final ChannelHandlerContext context;
  // Size of the next message; 0 if it is not known.
  private long announcedBytes;
  // True between the header of a frame and its last piece.
  private boolean unfinished;
  private byte @Nullable [] unansweredPing;
  private boolean sendingPong;

  WebSocketOutput(ChannelHandlerContext context) {
    this.context = context;
  }

  @Override
  public void announce(long bytes) {
    announcedBytes = bytes;
  }

  @Override
  public ChannelFuture send(byte[] bytes, boolean first, boolean last) {
    ByteBuf piece = Unpooled.wrappedBuffer(bytes);
    if (first && !last && announcedBytes > 0) {
      // A message comes in pieces only above 64 KiB, and such a length has this form.
      ByteBuf header = context.alloc().buffer().writeByte(FINAL_TEXT_FRAME);
      var _ = context.write(header.writeByte(LENGTH_IN_64_BITS).writeLong(announcedBytes));
      unfinished = true;
    }
    announcedBytes = 0;
    if (!unfinished) {
      return context.writeAndFlush(
          first
              ? new TextWebSocketFrame(last, 0, piece)
              : new ContinuationWebSocketFrame(last, 0, piece));
    }
    ChannelFuture sent = context.writeAndFlush(piece);
    unfinished = !last;
    sendPong();
    return sent;
  }

  /** Answers a ping as soon as no frame is unfinished. */
  void answer(byte[] ping) {
    unansweredPing = ping;
    sendPong();
  }

  /** Sends one pong at a time, for the latest ping (RFC 6455, section 5.5.3). */
  private void sendPong() {
    byte[] ping = unansweredPing;
    if (ping != null && !sendingPong && !unfinished) {
      unansweredPing = null;
      sendingPong = true;
      context
          .writeAndFlush(new PongWebSocketFrame(Unpooled.wrappedBuffer(ping)))
          .addListener(
              sent -> {
                sendingPong = false;
                sendPong();
              });
    }
  }

  /** Sends the last frame. If another frame is unfinished, closes the connection instead. */
  ChannelFuture close(CloseWebSocketFrame frame) {
    if (!unfinished) {
      return context.writeAndFlush(frame);
    }
    frame.release();
    return context.close();
  }
}
