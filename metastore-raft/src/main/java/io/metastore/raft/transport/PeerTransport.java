package io.metastore.raft.transport;

import java.io.IOException;
import java.net.SocketAddress;
import java.util.List;

/**
 * Protocol that carries requests between members. It moves bytes, and secures them with the {@link
 * PeerTls} of the member. Every decision about a request or its sender is made above it: by {@link
 * Dialer}, by {@link IncomingConnection}, and by the {@link RequestHandler}.
 *
 * <p>Thread-safe. The member closes it last, after its ports and channels.
 */
public interface PeerTransport extends AutoCloseable {
  /** Creates a channel to a member, without connecting it. */
  PeerChannel channel(PeerAddress to, LocalPeer own);

  /**
   * Listens on all addresses, or on none.
   *
   * @param name prefix of its threads' names
   * @param callers admits each connection, and gets its greeting and its requests
   * @throws IOException if an address cannot be used
   */
  PeerPort listen(
      String name, List<SocketAddress> addresses, LocalPeer own, IncomingConnections callers)
      throws IOException;

  /** Ends the threads of this transport. */
  @Override
  void close();
}
