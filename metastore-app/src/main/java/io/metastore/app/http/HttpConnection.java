package io.metastore.app.http;

import io.metastore.api.error.MetastoreException;
import io.metastore.api.memory.MemoryPool;
import io.metastore.api.memory.Reservation;
import io.metastore.protocol.logging.LogLine;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.TooLongHttpContentException;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * HTTP/1.1 connection that processes one request at a time. Its event loop owns all state.
 *
 * <p>It reads the next request only after the response to the last one has been sent, so a client
 * that sends quickly and receives slowly cannot fill the memory. While an endpoint listens for the
 * client's end, the connection reads on and keeps one early request.
 */
final class HttpConnection extends SimpleChannelInboundHandler<FullHttpRequest> {
  /** Event that closes a connection without a running request. */
  enum Drain {
    NOW
  }

  private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);

  private final HttpConnections owner;
  private final Reservation earlyMemory;
  private @Nullable Future<?> arrivalTimer;
  private @Nullable HttpExchange exchange;
  private @Nullable FullHttpRequest early;
  private boolean reading;
  private boolean keepAlive;

  HttpConnection(HttpConnections owner) {
    this.owner = owner;
    this.earlyMemory = new Reservation(owner.input());
  }

  MemoryPool input() {
    return owner.input();
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    ctx.channel().config().setAutoRead(false);
    awaitRequest(ctx);
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    stopTimer();
    if (early != null) {
      early.release();
      earlyMemory.resize(0);
      early = null;
    }
  }

  private void awaitRequest(ChannelHandlerContext ctx) {
    if (exchange != null || !ctx.channel().isActive()) {
      return; // the next request may have arrived in the meantime
    }
    FullHttpRequest next = early;
    if (next != null) {
      early = null;
      earlyMemory.resize(0);
      try {
        serve(ctx, next);
      } finally {
        next.release();
      }
      return;
    }
    arrivalTimer =
        ctx.executor()
            .schedule(() -> close(ctx), owner.arrivalMax().toMillis(), TimeUnit.MILLISECONDS);
    read(ctx);
  }

  /** Reads one request, or the end of the connection. */
  void read(ChannelHandlerContext ctx) {
    if (!reading && early == null) {
      reading = true;
      ctx.read();
    }
  }

  private void stopTimer() {
    if (arrivalTimer != null) {
      arrivalTimer.cancel(false);
      arrivalTimer = null;
    }
  }

  @Override
  protected void channelRead0(ChannelHandlerContext ctx, FullHttpRequest request) {
    reading = false;
    if (!ctx.channel().isActive()) {
      return; // the decoder passes on a partly received request when the connection closes
    }
    if (exchange == null) {
      serve(ctx, request);
    } else {
      early = request.retain();
      earlyMemory.resize(request.content().readableBytes()); // it was admitted while it arrived
    }
  }

  /** Reads on, because a part of a request may be all that arrived. */
  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {
    if (reading) {
      ctx.read();
    }
    ctx.fireChannelReadComplete();
  }

  private void serve(ChannelHandlerContext ctx, FullHttpRequest request) {
    stopTimer();
    DecoderResult decoded = request.decoderResult();
    keepAlive = decoded.isSuccess() && HttpUtil.isKeepAlive(request);
    HttpExchange next =
        new HttpExchange(
            new Http1Responder(this, ctx, request.protocolVersion()),
            new HttpCall(
                request.method().name(),
                request.uri(),
                request.headers(),
                new Body(ByteBufUtil.getBytes(request.content()), owner.input()),
                HttpCall.Client.of(ctx.channel())),
            owner.unsent());
    exchange = next;
    if (decoded.isFailure()) {
      next.reply(refusal(decoded));
    } else {
      next.passTo(owner.root());
    }
  }

  private HttpReply refusal(DecoderResult result) {
    return switch (result.cause()) {
      case TooLongHttpLineException tooLong -> Refusals.LONG_LINE;
      case TooLongHttpHeaderException tooLong -> Refusals.LONG_HEADERS;
      case TooLongHttpContentException tooLong -> Refusals.longBody(owner.bodyBytesMax());
      case MetastoreException overload -> Refusals.NO_MEMORY;
      default -> Refusals.MALFORMED;
    };
  }

  /** Returns true if no further request will be read. */
  boolean closesAfterResponse() {
    return !keepAlive || owner.draining();
  }

  void closeAfterResponse() {
    keepAlive = false;
  }

  /** Continues after the response to a request, or closes the connection. */
  void ended(ChannelHandlerContext ctx, boolean complete) {
    exchange = null;
    if (complete && !closesAfterResponse()) {
      // Not at once: many small requests that arrived together would grow the stack.
      ctx.executor().execute(() -> awaitRequest(ctx));
    } else {
      close(ctx);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    if (exchange != null) {
      exchange.end(false);
    }
    ctx.fireChannelInactive();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event == Drain.NOW && exchange == null) {
      close(ctx);
    } else {
      ctx.fireUserEventTriggered(event);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    // An I/O error is a reset by the client, or a failure of TLS: no problem of the server.
    if (!(cause instanceof IOException) && !(cause.getCause() instanceof SSLException)) {
      LogLine.warn(LOG)
          .addKeyValue("cause", cause.toString())
          .log("HTTP connection failed, closing it");
    }
    close(ctx);
  }

  private static void close(ChannelHandlerContext ctx) {
    var _ = ctx.channel().close(); // the connection has ended even if this fails
  }
}
