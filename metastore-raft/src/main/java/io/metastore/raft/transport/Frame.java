package io.metastore.raft.transport;

import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** One request or answer on a connection. Immutable, but for its body. */
public final class Frame {
  /** Kind of an answer. */
  static final byte ANSWER = -1;

  /** Kind of an answer that says, as text, why there is no other. */
  static final byte FAILURE = -2;

  /** Size of the length, the kind and the call, which precede the body. */
  public static final int HEADER_BYTES = Integer.BYTES + Byte.BYTES + Long.BYTES;

  /** Largest body that is accepted: far more than a request of a client can have. */
  public static final int BODY_BYTES_MAX = 1 << 30;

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

  /** Returns a request, which owns the body. */
  public static Frame request(RequestKind kind, long call, byte[] body) {
    return new Frame(kind.code(), call, body);
  }

  /** Returns the answer to a call, which owns the body. */
  public static Frame answer(long call, byte[] body) {
    return new Frame(ANSWER, call, body);
  }

  /** Returns the answer to a call that has failed. */
  public static Frame failure(long call, String reason) {
    return new Frame(FAILURE, call, reason.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Decodes the result of {@link #encoded}.
   *
   * @throws ProtocolException if it is damaged
   */
  public static Frame decode(byte[] encoded) throws ProtocolException {
    ByteBuffer fields = ByteBuffer.wrap(encoded);
    if (encoded.length < HEADER_BYTES || fields.getInt() != encoded.length - HEADER_BYTES) {
      throw new ProtocolException("the other side sent a damaged frame");
    }
    return new Frame(
        fields.get(), fields.getLong(), Arrays.copyOfRange(encoded, HEADER_BYTES, encoded.length));
  }

  /**
   * Returns the kind of a request.
   *
   * @throws IllegalArgumentException if this frame is no request
   */
  public RequestKind requestKind() {
    return RequestKind.of(kind);
  }

  /** Returns the number of the request, which its answer repeats. */
  public long call() {
    return call;
  }

  /** Returns the body, not a copy. */
  public byte[] body() {
    return body;
  }

  /**
   * Returns the body of an answer.
   *
   * @throws RequestFailedException if the other member says that the request failed
   */
  public byte[] answer() throws RequestFailedException {
    if (kind == FAILURE) {
      throw new RequestFailedException(new String(body, StandardCharsets.UTF_8));
    }
    return body;
  }

  /** Returns the whole message as it is sent. */
  public byte[] encoded() {
    return putHeader(ByteBuffer.allocate(HEADER_BYTES + body.length)).put(body).array();
  }

  /** Returns the part of the message that precedes the body. */
  byte[] header() {
    return putHeader(ByteBuffer.allocate(HEADER_BYTES)).array();
  }

  private ByteBuffer putHeader(ByteBuffer to) {
    return to.putInt(body.length).put(kind).putLong(call);
  }
}
