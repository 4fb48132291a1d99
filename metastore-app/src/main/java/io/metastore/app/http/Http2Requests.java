package io.metastore.app.http;

import io.metastore.api.memory.Reservation;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AsciiString;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;
import io.netty.util.concurrent.Future;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * HTTP requests of one connection with HTTP/2. gRPC's handler owns the connection: settings, pings,
 * flow control, the guards against floods of frames, and the shutdown. This listener stands before
 * gRPC's own, and takes the streams whose content type is not that of gRPC. For a gRPC call it only
 * looks up one header, and allocates nothing.
 *
 * <p>With HTTP/1.1, the limit for connections also bounds the number of requests and of unsent
 * responses. Here one connection carries any number of both, so their memory is counted. At the
 * limit a new request is refused by a reset, which tells the client that it may repeat the request.
 *
 * <p>The event loop owns all state.
 */
final class Http2Requests extends Http2FrameListenerDecorator {
  private static final AsciiString GRPC = AsciiString.cached("application/grpc");

  /** Memory of an open request, without its target and headers. */
  private static final int REQUEST_BYTES = 4 << 10;

  /** Memory that a connection always gets, so that a health check is never refused. */
  private static final int ASSURED_BYTES = 16 << 10;

  /** Memory of the unsent headers of a response. */
  private static final int RESPONSE_HEADERS_BYTES = 512;

  private final HttpConnections owner;
  private final Channel channel;
  private final Http2ConnectionHandler http2;
  private final boolean servesGrpc;
  private final Runnable firstCall;
  private final IntObjectMap<Http2Request> requests = new IntObjectHashMap<>();
  private final Reservation bodyMemory;
  private final Reservation openMemory;
  // Number of the window updates of a stream, or of the connection.
  private final Http2Connection.PropertyKey updates;
  // Stream whose headers gRPC is reading, or 0.
  private int startingStream;
  private long bodyBytes;
  private long openBytes;
  private int newestStream;
  private boolean hadRequest;
  private boolean hadCall;
  private boolean flushing;
  private @Nullable Future<?> idleTimer;

  Http2Requests(
      HttpConnections owner,
      Channel channel,
      Http2ConnectionHandler http2,
      boolean servesGrpc,
      Runnable firstCall) {
    super(http2.decoder().frameListener());
    this.owner = owner;
    this.channel = channel;
    this.http2 = http2;
    this.servesGrpc = servesGrpc;
    this.firstCall = firstCall;
    this.updates = http2.connection().newKey();
    this.bodyMemory = new Reservation(owner.input());
    this.openMemory = new Reservation(owner.openRequests());
  }

  /** Begins to take the requests of the connection. */
  void install() {
    http2.decoder().frameListener(this);
    channel.closeFuture().addListener(closed -> stopTimer());
    if (!servesGrpc) {
      closeIfIdle();
    }
  }

  /** Netty calls this method for all headers, also for those without a priority. */
  @Override
  public void onHeadersRead(
      ChannelHandlerContext ctx,
      int streamId,
      Http2Headers headers,
      int dependency,
      short weight,
      boolean exclusive,
      int padding,
      boolean last)
      throws Http2Exception {
    if (streamId > newestStream) {
      newestStream = streamId;
      if (!isGrpc(headers.get(HttpHeaderNames.CONTENT_TYPE))) {
        open(ctx, http2.connection().stream(streamId), Http2Head.of(headers), last);
        return;
      }
      if (servesGrpc && !hadCall) {
        firstCall.run();
      }
      hadCall = true;
    } else {
      Http2Request withTrailers = requests.get(streamId);
      if (withTrailers != null) {
        withTrailers.receive(Unpooled.EMPTY_BUFFER, last);
        return;
      }
    }
    startingStream = streamId;
    listener.onHeadersRead(ctx, streamId, headers, dependency, weight, exclusive, padding, last);
    startingStream = 0;
  }

  Outlet outletOfStartingCall() {
    if (startingStream == 0) {
      throw new IllegalStateException("no call is starting; the last stream was " + newestStream);
    }
    Http2Stream stream = http2.connection().stream(startingStream);
    return new Outlet(
        channel,
        new Outlet.Wire() {
          @Override
          public long progress(long ofSocket) {
            return Http2Requests.this.progress(stream, ofSocket);
          }

          @Override
          public void reset(boolean repeatable) {
            // After CANCEL, etcd's Go client repeats any request, even a write, and gives up a
            // watch. After INTERNAL_ERROR it repeats no request, and resumes a watch.
            resetCall(stream, repeatable ? Http2Error.CANCEL : Http2Error.INTERNAL_ERROR);
          }
        });
  }

  private void resetCall(Http2Stream stream, Http2Error reason) {
    ChannelHandlerContext ctx = channel.pipeline().context(http2);
    if (ctx != null && stream.state() != Http2Stream.State.CLOSED) {
      try {
        listener.onRstStreamRead(ctx, stream.id(), reason.code()); // gRPC cancels the call
        reset(ctx, stream, reason);
      } catch (Http2Exception e) {
        http2.onError(ctx, false, e);
      }
    }
  }

  @Override
  public void onWindowUpdateRead(ChannelHandlerContext ctx, int streamId, int increment)
      throws Http2Exception {
    Http2Stream stream = http2.connection().stream(streamId);
    if (stream != null) {
      stream.setProperty(updates, updatesOf(stream) + 1);
    }
    listener.onWindowUpdateRead(ctx, streamId, increment);
  }

  private long updatesOf(Http2Stream stream) {
    return Objects.requireNonNullElse(stream.<Long>getProperty(updates), 0L);
  }

  /** A stream with an open window waits only for its connection, whose progress then counts. */
  long progress(Http2Stream stream, long ofSocket) {
    int window = http2.encoder().flowController().windowSize(stream);
    long shared = window > 0 ? ofSocket + updatesOf(http2.connection().connectionStream()) : 0;
    return updatesOf(stream) + shared - window;
  }

  private static boolean isGrpc(@Nullable CharSequence contentType) {
    return contentType != null && GRPC.regionMatches(true, 0, contentType, 0, GRPC.length());
  }

  @Override
  public int onDataRead(
      ChannelHandlerContext ctx, int streamId, ByteBuf data, int padding, boolean last)
      throws Http2Exception {
    Http2Request request = hadRequest ? requests.get(streamId) : null;
    if (request == null) {
      return listener.onDataRead(ctx, streamId, data, padding, last);
    }
    request.receive(data, last);
    return data.readableBytes() + padding;
  }

  private void open(ChannelHandlerContext ctx, Http2Stream stream, Http2Head head, boolean whole) {
    long wanted = openBytes + REQUEST_BYTES + head.bytes();
    if (wanted > ASSURED_BYTES && !openMemory.tryResize(wanted)) {

      reset(ctx, stream, Http2Error.REFUSED_STREAM);
      return;
    }
    countOpen(REQUEST_BYTES + head.bytes());
    if (!hadRequest) {
      hadRequest = true;
      HttpConnections.probeWhenSilent(channel);
      http2.connection().addListener(new Ends());
    }
    stopTimer();
    Http2Request request = new Http2Request(this, owner, ctx, stream, head);
    requests.put(stream.id(), request);
    request.start(whole);
  }

  /** Listener for the ends of streams, which include those of a connection that has ended. */
  private final class Ends extends Http2ConnectionAdapter {
    @Override
    public void onStreamClosed(Http2Stream stream) {
      Http2Request request = requests.remove(stream.id());
      if (request != null) {
        countOpen(-REQUEST_BYTES - request.head().bytes());
        request.closed();
        closeIfIdle();
      }
    }
  }

  /** Starts the time for the next request. A client of gRPC may keep an idle connection. */
  private void closeIfIdle() {
    if (requests.isEmpty() && channel.isActive()) {
      stopTimer();
      Runnable close =
          () -> {
            if (!(servesGrpc && hadCall)) {
              var _ = channel.close(); // gRPC sends GOAWAY first
            }
          };
      idleTimer =
          channel.eventLoop().schedule(close, owner.arrivalMax().toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  private void stopTimer() {
    if (idleTimer != null) {
      idleTimer.cancel(false);
      idleTimer = null;
    }
  }

  /**
   * Changes the size of the bodies that have partly arrived. They count together, because many
   * small bodies take as much memory as a large one.
   *
   * @return false if the size has grown, and the limit is exceeded
   */
  boolean countBodies(int moreBytes) {
    bodyBytes += moreBytes;
    return bodyMemory.tryResize(bodyBytes);
  }

  private void countOpen(int moreBytes) {
    openBytes += moreBytes;
    openMemory.resize(openBytes);
  }

  ChannelFuture writeHeaders(
      ChannelHandlerContext ctx, Http2Stream stream, Http2Headers headers, boolean last) {
    return counted(
        RESPONSE_HEADERS_BYTES,
        http2.encoder().writeHeaders(ctx, stream.id(), headers, 0, last, ctx.newPromise()));
  }

  /** Takes the buffer. The write is complete when flow control and the socket have let it pass. */
  ChannelFuture writeData(
      ChannelHandlerContext ctx, Http2Stream stream, ByteBuf data, boolean last) {
    int bytes = data.readableBytes();
    return counted(
        bytes, http2.encoder().writeData(ctx, stream.id(), data, 0, last, ctx.newPromise()));
  }

  /** Counts a write until it is complete, which may be after the end of its stream. */
  private ChannelFuture counted(int bytes, ChannelFuture write) {
    countOpen(bytes);
    flushSoon();
    return write.addListener(sent -> countOpen(-bytes));
  }

  /** Ends one stream. The other streams of the connection go on. */
  void reset(ChannelHandlerContext ctx, Http2Stream stream, Http2Error reason) {
    flushSoon();
    var _ = http2.encoder().writeRstStream(ctx, stream.id(), reason.code(), ctx.newPromise());
    // Netty would keep the unsent response until the client has received the reset.
    stream.close();
  }

  /** Sends all writes together that the event loop makes before its next task. */
  private void flushSoon() {
    if (!flushing) {
      flushing = true;
      channel
          .eventLoop()
          .execute(
              () -> {
                flushing = false;
                channel.flush();
              });
    }
  }
}
