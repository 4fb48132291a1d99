package io.metastore.app.http;

/**
 * Handler of the requests to one path, or to all paths below one. {@link Router} finds it.
 *
 * <p>Thread-safe: connections call it on their event loops, so it must not block.
 */
@FunctionalInterface
public interface Endpoint {
  /**
   * Answers a request, now or later, with {@link HttpExchange#reply} or {@link
   * HttpExchange#stream}. If this method throws an exception, the client gets status 500.
   */
  void serve(HttpExchange exchange);

  /** Returns true if the paths contain keys or names, in which every slash and dot counts. */
  default boolean hasNamesInPaths() {
    return false;
  }
}
