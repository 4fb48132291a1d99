package io.metastore.app.grpc;

import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.metastore.app.http.Backpressure;
import io.metastore.app.port.WriteQueueFlush;
import io.metastore.core.reply.OpenResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Large response as grpc-java's framer takes it: a stream of known length that writes itself,
 * {@linkplain PacedFramer as fast as the client reads}. That needs a call without compression, and
 * this server compresses no response.
 *
 * <p>Belongs to the thread that sends it.
 */
final class FramedResponse extends InputStream implements Drainable, KnownLength {
  private final OpenResponse<?> response;
  private final Backpressure client;
  private final Runnable flush;
  private @Nullable IOException failure;

  private FramedResponse(OpenResponse<?> response, Backpressure client, Runnable flush) {
    this.response = response;
    this.client = client;
    this.flush = flush;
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
      Runnable flush =
          Objects.requireNonNullElse(call.getAttributes().get(WriteQueueFlush.KEY), () -> {});
      FramedResponse framed = new FramedResponse(response, client, flush);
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
      response.writeTo(new PacedFramer(framer, client, flush));
    } catch (IOException e) {
      // Not thrown: gRPC would log a stack trace. The status tells the client of the missing rest.
      failure = e;
    } catch (RuntimeException | OutOfMemoryError e) {
      failure = new IOException(e);
    }
    return response.size();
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
