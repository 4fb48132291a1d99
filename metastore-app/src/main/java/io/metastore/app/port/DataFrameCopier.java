package io.metastore.app.port;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;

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
final class DataFrameCopier extends ByteToMessageDecoder {
  // The layout of a frame is that of RFC 9113, section 4.1.
  private static final int PREFACE_BYTES = 24;
  private static final int HEADER_BYTES = 9;
  private static final int TYPE_OFFSET = 3;
  private static final int DATA = 0;
  private static final int PAYLOAD_BYTES_MAX = 16 << 10;

  private static final int COPIED_BYTES_MIN = 4 << 10;

  // Bytes from the reader's position on that are passed on as they arrive.
  private int passing = PREFACE_BYTES;

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
    while (in.readableBytes() - passing >= HEADER_BYTES) {
      int at = in.readerIndex() + passing;
      int payload = in.getUnsignedMedium(at);
      // A frame above the limit is passed on, so that gRPC ends the connection.
      if (in.getByte(at + TYPE_OFFSET) == DATA
          && payload >= COPIED_BYTES_MIN
          && payload <= PAYLOAD_BYTES_MAX) {
        if (passing == 0 && in.readableBytes() >= HEADER_BYTES + payload) {
          out.add(in.readBytes(HEADER_BYTES + payload));
        }
        break;
      }
      passing += HEADER_BYTES + payload;
    }
    int bytes = Math.min(passing, in.readableBytes());
    if (bytes > 0) {
      passing -= bytes;
      out.add(in.readRetainedSlice(bytes));
    }
  }
}
