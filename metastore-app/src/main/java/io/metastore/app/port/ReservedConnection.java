package io.metastore.app.port;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;

/**
 * Refusal of gRPC calls on a connection with HTTP/2 that is reserved for health checks.
 *
 * <p>A client of HTTP sends its first request at once. A client of gRPC first waits for the
 * settings of the server. So a crowded port holds its settings back until it sees a request, and
 * most clients of gRPC fail to connect and try another member. This listener gets the calls of
 * those that do not wait, such as proxies. It belongs to the event loop of the connection.
 */
final class ReservedConnection extends Http2FrameListenerDecorator {
  /** More than clients send before their first request. */
  static final int OPENING_BYTES_MAX = 1024;

  private static final int PREFACE_BYTES = 24;
  private static final int TYPE_OFFSET = 3;

  private final Http2ConnectionHandler http2;
  private final ConnectionGate gate;

  ReservedConnection(Http2ConnectionHandler http2, ConnectionGate gate) {
    super(http2.decoder().frameListener());
    this.http2 = http2;
    this.gate = gate;
  }

  /** Returns true if the first bytes of a connection have the start of a request. */
  static boolean hasRequest(ByteBuf first) {
    int frame = first.readerIndex() + PREFACE_BYTES;
    while (frame + TYPE_OFFSET < first.writerIndex()) {
      if (first.getByte(frame + TYPE_OFFSET) == Http2FrameTypes.HEADERS) {
        return true;
      }
      frame += Http2CodecUtil.FRAME_HEADER_LENGTH + first.getUnsignedMedium(frame);
    }
    return false;
  }

  @Override
  public void onHeadersRead(
      ChannelHandlerContext ctx,
      int streamId,
      Http2Headers headers,
      int dependency,
      short weight,
      boolean exclusive,
      int padding,
      boolean last) {
    gate.refused();
    long code = Http2Error.REFUSED_STREAM.code();
    var _ = http2.encoder().writeRstStream(ctx, streamId, code, ctx.newPromise());
    var _ = ctx.channel().close(); // gRPC sends GOAWAY, and lets the running requests end
  }
}
