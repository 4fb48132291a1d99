package io.metastore.raft.embedded;

import io.metastore.core.tls.TlsOptions;
import io.metastore.raft.Node;
import io.metastore.raft.options.StartException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;

/**
 * Provider of ports for etcd's clients of an embedded node. Found by {@link
 * java.util.ServiceLoader}; thread-safe.
 */
public interface FrontEndProvider {
  /**
   * Open port for clients. The caller drains it, then closes the node, then closes the port. In
   * this order each call gets a response, because the node answers all waiting calls when it
   * closes.
   */
  interface FrontEnd extends AutoCloseable {
    /** Refuses new calls and waits for the running ones, for a limited time. */
    void drain();

    /** Closes the port and ends all connections. */
    @Override
    void close();
  }

  /**
   * Port to open.
   *
   * @param tls certificate of the node, and whom it trusts; empty for connections in the clear
   */
  record Port(InetSocketAddress address, Optional<TlsOptions> tls) {}

  /**
   * Opens a port.
   *
   * @param node node that answers the calls
   * @param monitor a {@link #monitor()} of this provider, which the port shares with the program
   * @param electionTimeout election timeout of the node
   * @param requestTimeout longest time of a call
   * @throws StartException if the port cannot be opened
   */
  FrontEnd serve(
      Node node, NodeMonitor monitor, Port port, Duration electionTimeout, Duration requestTimeout)
      throws StartException;

  /** Creates the monitor for one run of a node, with or without a port. */
  NodeMonitor monitor();

  /** Returns the hash of a password as the log has it. Blocks. */
  String hashPassword(String password);
}
