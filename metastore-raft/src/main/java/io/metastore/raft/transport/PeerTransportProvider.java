package io.metastore.raft.transport;

/** Service that opens a {@link PeerTransport} other than the built-in one. Thread-safe. */
public interface PeerTransportProvider {
  /** Returns the value of {@code --peer-transport} that selects this transport. */
  String name();

  /** Returns true if the transport can listen on Unix sockets, and connect to them. */
  boolean supportsUnixSockets();

  /**
   * Opens the transport of one member.
   *
   * @param member prefix of its threads' names
   */
  PeerTransport open(String member);
}
