package io.metastore.bench.http2;

import io.netty.buffer.ByteBuf;
import java.util.Arrays;

/** Call with one request and one answer, which is collected until it is complete. */
final class UnaryCall extends Http2Stream {
  private final Requester.Reply reply;
  private byte[] answer = new byte[0];
  private int size;

  UnaryCall(EtcdMethod method, byte[] request, Requester.Reply reply) {
    super(method);
    this.reply = reply;
    message = prefixed(request);
  }

  @Override
  boolean endsWithMessage() {
    return true;
  }

  @Override
  boolean nextMessage() {
    return false;
  }

  @Override
  void received(ByteBuf in, int length) {
    if (size + length > answer.length) {
      // Nearly every answer is one frame, and then this is the only copy.
      answer = Arrays.copyOf(answer, Math.max(size + length, 2 * size));
    }
    in.readBytes(answer, size, length);
    size += length;
  }

  @Override
  void succeeded() {
    if (size < MESSAGE_HEADER_BYTES || answer[0] != 0) {
      reply.onError("INTERNAL: success without an uncompressed message");
    } else {
      reply.onMessage(Arrays.copyOfRange(answer, MESSAGE_HEADER_BYTES, size));
    }
  }

  @Override
  void failed(String text) {
    reply.onError(text);
  }
}
