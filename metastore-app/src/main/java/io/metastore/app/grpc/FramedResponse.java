package io.metastore.app.grpc;

import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.metastore.app.http.Backpressure;
import io.metastore.core.reply.OpenResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Large response as grpc-java's framer takes it: a stream of known length that writes itself. It
 * waits for the client between its writes, so the framer holds two of its buffers of 1 MiB at most.
 * That needs a call without compression, and this server compresses no response.
 *
 * <p>Belongs to the thread that sends it.
 */
final class FramedResponse extends InputStream implements Drainable, KnownLength {
  private static final int WRITE_BYTES_MAX = 256 << 10;

  private final OpenResponse<?> response;
  private final Backpressure client;
  private @Nullable IOException failure;

  private FramedResponse(OpenResponse<?> response, Backpressure client) {
    this.response = response;
    this.client = client;
  }

  /** Returns a method whose calls can send large responses too. */
  @SuppressWarnings("unchecked") // the marshaller takes both kinds of response
  static <Q, R> MethodDescriptor<Q, R> writing(MethodDescriptor<Q, R> method) {
    MethodDescriptor.Marshaller<R> plain = method.getResponseMarshaller();
    MethodDescriptor.Marshaller<Object> both =
        new MethodDescriptor.Marshaller<>() {
          @Override
          public InputStream stream(Object value) {
            return value instanceof FramedResponse large ? large : plain.stream((R) value);
          }

          @Override
          public Object parse(InputStream stream) {
            return plain.parse(stream);
          }
        };
    return method.toBuilder().setResponseMarshaller((MethodDescriptor.Marshaller<R>) both).build();
  }

  /** Returns the writer for a call of such a method. */
  @SuppressWarnings("unchecked") // see writing
  static ResponseWriter writer(ServerCall<?, ?> call) {
    return (response, client) -> {
      FramedResponse framed = new FramedResponse(response, client);
      ((ServerCall<?, Object>) call).sendMessage(framed);
      if (framed.failure != null) {
        throw framed.failure;
      }
    };
  }

  @Override
  public int available() {
    return response.size();
  }

  @Override
  public int drainTo(OutputStream framer) {
    try {
      response.writeTo(paced(framer));
    } catch (IOException e) {
      // Not thrown: gRPC would log a stack trace. The status tells the client of the missing rest.
      failure = e;
    } catch (RuntimeException | OutOfMemoryError e) {
      failure = new IOException(e);
    }
    return response.size();
  }

  private OutputStream paced(OutputStream framer) {
    return new OutputStream() {
      @Override
      public void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
      }

      @Override
      public void write(byte[] from, int offset, int length) throws IOException {
        for (int done = 0; done < length; done += WRITE_BYTES_MAX) {
          client.await();
          framer.write(from, offset + done, Math.min(WRITE_BYTES_MAX, length - done));
        }
      }
    };
  }

  @Override
  public int read() {
    throw new UnsupportedOperationException("the framer drains this stream");
  }

  @Override
  public int read(byte[] to, int offset, int length) {
    return read();
  }
}
