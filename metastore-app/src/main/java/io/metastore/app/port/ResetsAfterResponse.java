package io.metastore.app.port;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2LifecycleManager;
import io.netty.handler.codec.http2.Http2Stream;

/**
 * Gives the code {@code NO_ERROR} to the reset of a stream whose response is complete, as RFC 9113
 * describes in section 8.1.
 *
 * <p>A large request may be refused while it still arrives. grpc-java then sends the status, and
 * resets the stream with {@code CANCEL}. gRPC's C core, on which the client for Python is built,
 * lets that code replace a status that the program has not read yet.
 *
 * <p>Belongs to the event loop.
 */
record ResetsAfterResponse(Http2ConnectionHandler http2) implements Http2LifecycleManager {
  /** Takes effect on a connection. Its handler must be in the pipeline already. */
  static void install(Http2ConnectionHandler http2) {
    http2.encoder().lifecycleManager(new ResetsAfterResponse(http2));
  }

  @Override
  public ChannelFuture resetStream(
      ChannelHandlerContext ctx, int id, long code, ChannelPromise promise) {
    Http2Stream stream = http2.connection().stream(id);
    boolean answered =
        code == Http2Error.CANCEL.code()
            && stream != null
            && stream.state() == Http2Stream.State.HALF_CLOSED_LOCAL;
    return http2.resetStream(ctx, id, answered ? Http2Error.NO_ERROR.code() : code, promise);
  }

  @Override
  public void closeStreamLocal(Http2Stream stream, ChannelFuture future) {
    http2.closeStreamLocal(stream, future);
  }

  @Override
  public void closeStreamRemote(Http2Stream stream, ChannelFuture future) {
    http2.closeStreamRemote(stream, future);
  }

  @Override
  public void closeStream(Http2Stream stream, ChannelFuture future) {
    http2.closeStream(stream, future);
  }

  @Override
  public ChannelFuture goAway(
      ChannelHandlerContext ctx, int lastId, long code, ByteBuf data, ChannelPromise promise) {
    return http2.goAway(ctx, lastId, code, data, promise);
  }

  @Override
  public void onError(ChannelHandlerContext ctx, boolean outbound, Throwable cause) {
    http2.onError(ctx, outbound, cause);
  }
}
