package io.metastore.raft.transport;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** Receiver of other members' requests. */
@FunctionalInterface
public interface RequestHandler {
  /**
   * Handles a request. Called by a thread of the transport, which may keep later requests of the
   * connection waiting until this returns.
   *
   * @param from greeting of the connection
   * @return the answer; its failure is sent to the other member as text
   * @throws java.net.ProtocolException if the sender must not send it; this is logged, too
   */
  CompletableFuture<byte[]> handle(Greeting from, RequestKind kind, byte[] body) throws IOException;
}
