package io.metastore.app.http;

import java.io.IOException;

/** Wait of a writer for its client. */
@FunctionalInterface
public interface Backpressure {
  /**
   * Blocks until the client has received enough for the writer to go on.
   *
   * @throws IOException if the client has left
   */
  void await() throws IOException;
}
