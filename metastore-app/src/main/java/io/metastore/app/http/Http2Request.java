package io.metastore.app.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.HttpConversionUtil;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Request on a stream of HTTP/2. It collects the body, passes the request to the endpoint, and
 * sends the response. The event loop owns all state.
 *
 * <p>The rest of a refused body is read and dropped, until the time for its arrival is over. The
 * protocol allows a reset instead, but some clients then lose the response with the reason.
 */
final class Http2Request implements Responder {
  private static final byte[] EMPTY = {};

  private final Http2Requests connection;
  private final HttpConnections owner;
  private final ChannelHandlerContext ctx;
  private final Http2Stream stream;
  private final Http2Head head;
  private byte[] body = EMPTY;
  private int bodyBytes;
  private @Nullable Future<?> arrivalTimer;
  private @Nullable HttpExchange exchange;
  // True once the end of the response is written. The result of that write ends the exchange.
  private boolean finishing;

  Http2Request(
      Http2Requests connection,
      HttpConnections owner,
      ChannelHandlerContext ctx,
      Http2Stream stream,
      Http2Head head) {
    this.connection = connection;
    this.owner = owner;
    this.ctx = ctx;
    this.stream = stream;
    this.head = head;
  }

  Http2Head head() {
    return head;
  }

  /**
   * Starts the request.
   *
   * @param whole true if no body follows
   */
  void start(boolean whole) {
    if (!whole) {
      arrivalTimer =
          executor().schedule(this::reset, owner.arrivalMax().toMillis(), TimeUnit.MILLISECONDS);
    }
    HttpReply refusal = head.refusal();
    if (refusal != null) {
      refuse(refusal);
    } else if (head.bodyBytes() > owner.bodyBytesMax()) {
      refuse(Refusals.longBody(owner.bodyBytesMax()));
    } else if (whole) {
      serve();
    } else if (head.headers().contains(HttpHeaderNames.EXPECT, HttpHeaderValues.CONTINUE, true)) {
      var _ = connection.writeHeaders(ctx, stream, status(HttpResponseStatus.CONTINUE), false);
    }
  }

  /** Takes a part of the body. The caller keeps the buffer. */
  void receive(ByteBuf part, boolean last) {
    if (last) {
      stopTimer();
    }
    if (exchange != null) {
      return; // the request was refused
    }
    if (part.readableBytes() > owner.bodyBytesMax() - bodyBytes) {
      refuse(Refusals.longBody(owner.bodyBytesMax()));
      return;
    }
    boolean admitted = append(part);
    if (last) {
      serve();
    } else if (!admitted) {
      refuse(Refusals.NO_MEMORY);
    }
  }

  /** Returns false if the body has grown, and the memory for bodies is exceeded. */
  private boolean append(ByteBuf part) {
    int needed = bodyBytes + part.readableBytes();
    boolean admitted = true;
    if (needed > body.length) {
      long limit = head.bodyBytes() < 0 ? owner.bodyBytesMax() : head.bodyBytes();
      int capacity = (int) Math.max(needed, Math.min(limit, body.length * 3L / 2));
      admitted = connection.countBodies(capacity - body.length);
      body = Arrays.copyOf(body, capacity);
    }
    part.getBytes(part.readerIndex(), body, bodyBytes, part.readableBytes());
    bodyBytes = needed;
    return admitted;
  }

  private void dropBody() {
    connection.countBodies(-body.length);
    body = EMPTY;
    bodyBytes = 0;
  }

  private void serve() {
    begin(bodyBytes == body.length ? body : Arrays.copyOf(body, bodyBytes)).passTo(owner.root());
  }

  private void refuse(HttpReply reason) {
    begin(EMPTY).reply(reason);
  }

  private HttpExchange begin(byte[] content) {
    dropBody();
    HttpCall.Client client = HttpCall.Client.of(ctx.channel());
    HttpExchange begun =
        new HttpExchange(
            this,
            new HttpCall(
                head.method(),
                head.target(),
                head.headers(),
                new Body(content, owner.input()),
                client),
            owner.unsent());
    exchange = begun;
    return begun;
  }

  @Override
  public EventExecutor executor() {
    return ctx.executor();
  }

  @Override
  public ChannelHandlerContext ctx() {
    return ctx;
  }

  @Override
  public long progress(long ofSocket) {
    return connection.progress(stream, ofSocket);
  }

  /** Does nothing, because a connection with HTTP/2 always reads. */
  @Override
  public void watchClient() {}

  @Override
  public ChannelFuture send(HttpObject message) {
    finishing = message instanceof LastHttpContent;
    boolean headOnly = head.method().equals("HEAD");
    ChannelFuture sent = ctx.newSucceededFuture();
    if (message instanceof HttpResponse response) {
      headOnly |= message instanceof HttpContent whole && !whole.content().isReadable();
      Http2Headers headers = status(response.status());
      HttpConversionUtil.toHttp2Headers(response.headers(), headers);
      sent = connection.writeHeaders(ctx, stream, headers, headOnly);
    }
    if (message instanceof HttpContent part && !headOnly) {
      return connection.writeData(ctx, stream, part.content(), finishing);
    }
    ReferenceCountUtil.release(message);
    return sent;
  }

  private static Http2Headers status(HttpResponseStatus status) {
    return new DefaultHttp2Headers().status(status.codeAsText());
  }

  @Override
  public void ended(boolean complete) {
    if (!complete) {
      reset();
    }
  }

  private void reset() {
    if (stream.state() != Http2Stream.State.CLOSED) {
      connection.reset(ctx, stream, Http2Error.CANCEL);
    }
  }

  /** Called once, when the stream has ended for any reason. */
  void closed() {
    stopTimer();
    dropBody();
    if (exchange != null && !finishing) {
      exchange.end(false);
    }
  }

  private void stopTimer() {
    if (arrivalTimer != null) {
      arrivalTimer.cancel(false);
      arrivalTimer = null;
    }
  }
}
