package io.metastore.app.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Arrays;

/**
 * Copy of the parts of a body, or of the fragments of a message, in one growing array.
 *
 * <p>A client chooses how small the parts are. Netty's aggregators keep the whole buffer that each
 * part was read into, and copy all bytes again after every thousand parts.
 *
 * <p>The event loop owns all state.
 */
final class BodyParts {
  private static final byte[] EMPTY = {};

  private byte[] bytes = EMPTY;
  private int length;

  /** Adds a part, and releases it. Returns false, and adds nothing, above a length. */
  boolean add(ByteBuf part, int lengthMax) {
    try {
      int more = part.readableBytes();
      if (more > lengthMax - length) {
        return false;
      }
      if (length + more > bytes.length) {
        bytes = Arrays.copyOf(bytes, Math.clamp(bytes.length * 3L / 2, length + more, lengthMax));
      }
      part.getBytes(part.readerIndex(), bytes, length, more);
      length += more;
      return true;
    } finally {
      part.release();
    }
  }

  /** Returns the memory that the parts take. */
  int capacity() {
    return bytes.length;
  }

  /** Returns all parts, and forgets them. */
  ByteBuf take() {
    ByteBuf whole = Unpooled.wrappedBuffer(bytes, 0, length);
    clear();
    return whole;
  }

  void clear() {
    bytes = EMPTY;
    length = 0;
  }
}
