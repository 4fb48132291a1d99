package io.metastore.app.port;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;
import org.jspecify.annotations.Nullable;

/**
 * Handler that gives each large DATA frame of HTTP/2 a buffer of its own.
 *
 * <p>gRPC keeps the frames of a request until the request is complete, as slices of the buffers
 * that they were read into. Those buffers also have the frames of other streams. So without the
 * copy, the requests that arrive side by side hold up to eight times the memory that is counted for
 * them.
 *
 * <p>The event loop owns all state.
 */
final class DataFrameCopier extends ChannelInboundHandlerAdapter {
  // The layout of a frame is that of RFC 9113, section 4.1.
  private static final int PREFACE_BYTES = 24;
  private static final int HEADER_BYTES = 9;
  private static final int TYPE_OFFSET = 3;
  private static final int DATA = 0;
  private static final int PAYLOAD_BYTES_MAX = 16 << 10;

  private static final int COPIED_BYTES_MIN = 4 << 10;

  private final ByteBuf header = Unpooled.wrappedBuffer(new byte[HEADER_BYTES]).clear();

  // Number of the next bytes that are passed on as they arrive.
  private int passing = PREFACE_BYTES;
  // The frame that is being copied.
  private @Nullable ByteBuf copy;

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    ByteBuf in = (ByteBuf) message;
    try {
      while (in.isReadable() && !ctx.isRemoved()) {
        ByteBuf out = next(ctx, in);
        if (out != null) {
          ctx.fireChannelRead(out);
        }
      }
    } finally {
      in.release();
    }
  }

  /** Consumes some bytes. Returns those that can be passed on now; null if there are none. */
  private @Nullable ByteBuf next(ChannelHandlerContext ctx, ByteBuf in) {
    ByteBuf frame = copy;
    if (frame != null) {
      copy = fill(frame, in) ? null : frame;
      return copy == null ? frame : null;
    }
    while (!header.isReadable()
        && in.readableBytes() - passing >= HEADER_BYTES
        && !isCopied(in, in.readerIndex() + passing)) {
      passing += HEADER_BYTES + in.getUnsignedMedium(in.readerIndex() + passing);
    }
    if (passing > 0) {
      int bytes = Math.min(passing, in.readableBytes());
      passing -= bytes;
      return in.readRetainedSlice(bytes);
    }
    if (!fill(header, in)) {
      return null;
    }
    int payload = header.getUnsignedMedium(0);
    boolean copied = isCopied(header, 0);
    int bytes = HEADER_BYTES + (copied ? payload : 0);
    ByteBuf begun = ctx.alloc().buffer(bytes, bytes).writeBytes(header);
    header.clear();
    if (copied) {
      copy = begun;
      return null;
    }
    passing = payload;
    return begun;
  }

  /** Returns true if the target is full afterwards. */
  private static boolean fill(ByteBuf target, ByteBuf in) {
    return !target
        .writeBytes(in, Math.min(target.writableBytes(), in.readableBytes()))
        .isWritable();
  }

  /** A frame above the limit is passed on, so that gRPC ends the connection. */
  private static boolean isCopied(ByteBuf bytes, int headerAt) {
    int payload = bytes.getUnsignedMedium(headerAt);
    return bytes.getByte(headerAt + TYPE_OFFSET) == DATA
        && payload >= COPIED_BYTES_MIN
        && payload <= PAYLOAD_BYTES_MAX;
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    ReferenceCountUtil.release(copy);
    copy = null;
  }
}
