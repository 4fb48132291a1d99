package io.metastore.raft.transport;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** One message on a connection. Immutable, but for its body. */
final class Frame {
  /** Kind of an answer. */
  static final byte ANSWER = -1;

  /** Kind of an answer that says, as text, why there is no other. */
  static final byte FAILURE = -2;

  static final int HEADER_BYTES = Integer.BYTES + Byte.BYTES + Long.BYTES;

  private final byte kind;
  private final long call;
  private final byte[] body;

  /**
   * Creates a message.
   *
   * @param kind code of a {@link RequestKind}, {@link #ANSWER} or {@link #FAILURE}
   * @param call number of the request, which its answer repeats
   * @param body owned by the frame
   */
  Frame(byte kind, long call, byte[] body) {
    this.kind = kind;
    this.call = call;
    this.body = body;
  }

  static Frame request(RequestKind kind, long call, byte[] body) {
    return new Frame(kind.code(), call, body);
  }

  byte kind() {
    return kind;
  }

  long call() {
    return call;
  }

  byte[] body() {
    return body;
  }

  /**
   * Returns the body of an answer.
   *
   * @throws RequestFailedException if the other member says that the request failed
   */
  byte[] answer() throws RequestFailedException {
    if (kind == FAILURE) {
      throw new RequestFailedException(new String(body, StandardCharsets.UTF_8));
    }
    return body;
  }

  /** Returns the whole message as it is sent. */
  byte[] encoded() {
    return ByteBuffer.allocate(HEADER_BYTES + body.length)
        .putInt(body.length)
        .put(kind)
        .putLong(call)
        .put(body)
        .array();
  }
}
