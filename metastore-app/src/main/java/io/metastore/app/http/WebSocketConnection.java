package io.metastore.app.http;

import io.metastore.api.memory.MemoryPool;
import io.metastore.api.memory.Reservation;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshaker13;
import io.netty.handler.flow.FlowControlHandler;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * WebSocket that has replaced HTTP on a connection. It passes a message on when the endpoint
 * requests one, and keeps one early message. Its event loop owns all state.
 */
final class WebSocketConnection extends SimpleChannelInboundHandler<WebSocketFrame> {
  private final HttpExchange exchange;
  private final MemoryPool input;
  private @Nullable Body early;
  private @Nullable WebSocketOutput output;
  private boolean requested;
  private @Nullable ChannelHandlerContext context;

  private WebSocketConnection(HttpExchange exchange, MemoryPool input) {
    this.exchange = exchange;
    this.input = input;
  }

  /** Returns true if a request asks for a WebSocket in the way that this class understands. */
  static boolean isRequestedBy(HttpCall call) {
    return call.header(HttpHeaderNames.UPGRADE).equalsIgnoreCase("websocket")
        && call.header(HttpHeaderNames.SEC_WEBSOCKET_VERSION).equals("13")
        && !call.header(HttpHeaderNames.SEC_WEBSOCKET_KEY).isEmpty();
  }

  /**
   * Replaces HTTP on the connection of a request.
   *
   * @param protocol name that the server accepts as the protocol of the messages
   * @param messageBytesMax size of the longest message
   * @param headers headers of the response
   */
  static WebSocketConnection open(
      HttpExchange exchange,
      ChannelPipeline pipeline,
      MemoryPool input,
      String protocol,
      int messageBytesMax,
      HttpHeaders headers) {
    WebSocketConnection socket = new WebSocketConnection(exchange, input);
    var _ =
        new WebSocketServerHandshaker13("", protocol, false, messageBytesMax)
            .handshake(
                pipeline.channel(),
                new DefaultFullHttpRequest(
                    HttpVersion.HTTP_1_1,
                    HttpMethod.GET,
                    exchange.call().target(),
                    Unpooled.EMPTY_BUFFER,
                    exchange.call().headers(),
                    EmptyHttpHeaders.INSTANCE),
                headers,
                pipeline.newPromise());
    FrameAggregator frames = new FrameAggregator(messageBytesMax, new Reservation(input));
    pipeline.addBefore(
        pipeline.context(WebSocketFrameDecoder.class).name(), null, frames.byteCounter());
    pipeline.addBefore(pipeline.context(FlowControlHandler.class).name(), null, frames);
    pipeline.remove(HttpConnection.class);
    pipeline.addLast(socket);
    return socket;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    context = ctx;
    output = new WebSocketOutput(ctx);
    ctx.read();
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    if (early != null) {
      early.close();
    }
  }

  @Override
  protected void channelRead0(ChannelHandlerContext ctx, WebSocketFrame frame) {
    switch (frame) {
      case PingWebSocketFrame ping -> {
        output().answer(ByteBufUtil.getBytes(ping.content()));
        ctx.read();
      }
      case PongWebSocketFrame pong -> ctx.read();
      case CloseWebSocketFrame close ->
          output().close(close.retain()).addListener(ChannelFutureListener.CLOSE);
      default -> {
        early = new Body(ByteBufUtil.getBytes(frame.content()), input);
        pass();
      }
    }
  }

  /** Returns the sender of this connection's frames. */
  WebSocketOutput output() {
    return Objects.requireNonNull(output, "open has added this handler");
  }

  /** Reads on, because a part of a message may be all that arrived. */
  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {
    if (early == null) {
      ctx.read();
    }
    ctx.fireChannelReadComplete();
  }

  /** Passes the next message on when it is there. */
  void request() {
    requested = true;
    pass();
  }

  private void pass() {
    Body message = early;
    ChannelHandlerContext ctx = context;
    if (requested && message != null && ctx != null && !exchange.hasEnded()) {
      requested = false;
      early = null;
      ctx.read();
      exchange.listener().message(message);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    exchange.end(false);
    ctx.fireChannelInactive();
  }

  /** Ends a connection whose client breaks the protocol or has reset it. */
  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    var _ = ctx.close(); // the connection has ended even if this fails
  }
}
