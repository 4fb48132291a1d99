package io.metastore.app.http;

/**
 * Listener for the events of a request's client. The event loop of the connection calls it, one
 * method at a time, so no method may block.
 */
public interface HttpListener {
  /** Called when {@link HttpStream#isReady} has become true again. */
  default void ready() {}

  /** Returns true if the endpoint itself counts the memory of its response until the end. */
  default boolean countsResponse() {
    return false;
  }

  /**
   * Called with a message of a client that uses a WebSocket, once for each {@link
   * HttpExchange#requestMessage}. The listener must close it.
   */
  default void message(Body message) {
    message.close();
  }

  /**
   * Called once, at the end of the exchange.
   *
   * @param complete true if the whole response was sent; false if the client left before
   */
  default void ended(boolean complete) {}
}
