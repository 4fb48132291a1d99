package io.metastore.raft.transport;

import java.io.Closeable;
import java.net.SocketAddress;

/**
 * Listening sockets of a {@link PeerTransport}. Closing ends all accepted connections, and waits
 * until no request is being handled. Thread-safe; closing twice is harmless.
 */
public interface PeerPort extends Closeable {
  /** Returns the first address, with the chosen port in place of port 0. */
  SocketAddress address();
}
