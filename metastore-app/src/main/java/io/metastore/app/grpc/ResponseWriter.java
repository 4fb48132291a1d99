package io.metastore.app.grpc;

import io.grpc.Attributes;
import io.metastore.app.http.Backpressure;
import io.metastore.core.reply.OpenResponse;
import java.io.IOException;

/**
 * Writer of a response that is too large for one message in memory. A call that does not come over
 * gRPC has one as an attribute, which is called instead of {@code sendMessage}.
 */
@FunctionalInterface
public interface ResponseWriter {
  /** Key of the attribute. */
  Attributes.Key<ResponseWriter> KEY = Attributes.Key.create("response-writer");

  /**
   * Writes a response, on a thread that may block. The caller closes the response and the call.
   *
   * @param client waits until the call is ready
   * @throws IOException if the client has left, or the response cannot be read
   */
  void write(OpenResponse<?> response, Backpressure client) throws IOException;
}
