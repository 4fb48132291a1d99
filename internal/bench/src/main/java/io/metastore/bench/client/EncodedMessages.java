package io.metastore.bench.client;

import io.grpc.Drainable;
import io.grpc.MethodDescriptor;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/** Marshaller that leaves messages encoded, so that a workload decodes only what it checks. */
class EncodedMessages implements MethodDescriptor.Marshaller<byte[]> {
  @Override
  public InputStream stream(byte[] message) {
    return new Request(message);
  }

  @Override
  public byte[] parse(InputStream in) {
    try {
      // The length is known, because a connection accepts no compressed messages.
      byte[] message = new byte[in.available()];
      in.readNBytes(message, 0, message.length);
      return message;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Request that gRPC copies without a buffer in between. */
  private static final class Request extends ByteArrayInputStream implements Drainable {
    Request(byte[] message) {
      super(message);
    }

    @Override
    public int drainTo(OutputStream out) throws IOException {
      return (int) transferTo(out);
    }
  }
}
