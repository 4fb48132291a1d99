package io.metastore.raft.transport;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** Receiver of other members' requests. */
@FunctionalInterface
public interface RequestHandler {
  /**
   * Handles a request. Called by the connection's thread, which reads the next request when this
   * returns.
   *
   * @param from greeting of the connection
   * @return the answer; its failure is sent to the other member as text
   * @throws java.net.ProtocolException if the sender must not send it; this is logged, too
   */
  CompletableFuture<byte[]> handle(Greeting from, RequestKind kind, byte[] body) throws IOException;
}
