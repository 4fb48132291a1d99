package io.metastore.app.http;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.memory.Reservation;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpContentException;
import io.netty.util.ReferenceCountUtil;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Collector of the parts of a request, with a limit for the length of its body, and one for the
 * bytes of all bodies that have partly arrived. A request above a limit is passed on without its
 * body, with the reason as its decoder result. The event loop owns all state.
 */
final class BodyAggregator extends HttpObjectAggregator {
  private final Reservation memory;
  private @Nullable HttpRequest start;
  private final BodyParts parts = new BodyParts();
  private boolean refused;

  /**
   * Creates the collector of a connection.
   *
   * @param bytesMax length of the longest body
   */
  BodyAggregator(int bytesMax, Reservation memory) {
    super(bytesMax);
    this.memory = memory;
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) throws Exception {
    if (message instanceof HttpRequest request) {
      start = request;
    }
    if (refused) {
      // The connection closes after the refusal. Nothing else of the client counts.
      ReferenceCountUtil.release(message);
    } else if (message instanceof HttpContent part && part.decoderResult().isSuccess()) {
      collect(ctx, part);
    } else {
      forget();
      super.channelRead(ctx, message);
    }
  }

  /** Gives the superclass the whole body as one part. */
  private void collect(ChannelHandlerContext ctx, HttpContent part) throws Exception {
    if (part instanceof LastHttpContent && parts.capacity() == 0) {
      super.channelRead(ctx, part);
      return;
    }
    HttpRequest request = Objects.requireNonNull(start, "a body follows its request");
    long declared = HttpUtil.getContentLength(request, (long) maxContentLength());
    if (!parts.add(part.content(), Math.clamp(declared, 0, maxContentLength()))) {
      refuse(ctx, request, new TooLongHttpContentException());
    } else if (part instanceof LastHttpContent) {
      ByteBuf body = parts.take();
      forget();
      super.channelRead(ctx, new DefaultLastHttpContent(body));
    } else if (!memory.tryResize(parts.capacity())) {
      refuse(ctx, request, MetastoreException.of(ErrorCode.REQUEST_TOO_MANY_REQUESTS));
    }
  }

  /**
   * Leaves reading to the connection. The superclass reads on whenever it has a partial request,
   * and so would collect any number of pipelined ones.
   */
  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {
    ctx.fireChannelReadComplete();
  }

  private void forget() {
    memory.resize(0);
    parts.clear();
  }

  /** Returns null for a body that is too long, so that the request is refused with a text. */
  @Override
  protected @Nullable Object newContinueResponse(
      HttpMessage start, int maxContentLength, ChannelPipeline pipeline) {
    return isContentLengthInvalid(start, maxContentLength)
        ? null
        : super.newContinueResponse(start, maxContentLength, pipeline);
  }

  @Override
  protected void handleOversizedMessage(ChannelHandlerContext ctx, HttpMessage oversized) {
    refuse(ctx, (HttpRequest) oversized, new TooLongHttpContentException());
  }

  private void refuse(ChannelHandlerContext ctx, HttpRequest request, Exception reason) {
    refused = true;
    forget();
    FullHttpRequest marked =
        new DefaultFullHttpRequest(
            request.protocolVersion(),
            request.method(),
            request.uri(),
            Unpooled.EMPTY_BUFFER,
            request.headers(),
            EmptyHttpHeaders.INSTANCE);
    marked.setDecoderResult(DecoderResult.failure(reason));
    ctx.fireChannelRead(marked);
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) throws Exception {
    forget();
    super.handlerRemoved(ctx);
  }
}
