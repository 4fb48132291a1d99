package io.metastore.raft.ratis.peer;

import io.metastore.core.task.TaskScope;
import io.metastore.raft.incarnation.Leaderships;
import io.metastore.raft.transport.IncomingConnections;
import io.metastore.raft.transport.Lane;
import io.metastore.raft.transport.PeerAddress;
import io.metastore.raft.transport.SerialConnection;
import io.metastore.raft.transport.SharedConnection;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;

/**
 * Access to the local Ratis server and to the other members. Elections, replication and snapshots
 * reach the transport only through this interface. Thread-safe.
 */
public interface Peers {
  /** Returns the one division of the server; it exists before the server listens. */
  RaftServer.Division division() throws IOException;

  PeerSettings settings();

  /** Returns the leaderships that this member knows. */
  Leaderships leaderships();

  /** Returns the scope of the heartbeats that this member sends. */
  TaskScope heartbeats();

  /** Returns the address of a member; empty if it was never in a configuration. */
  Optional<String> address(RaftPeerId id);

  /** Returns the target of a connection to a member. */
  PeerAddress target(RaftPeerId id) throws IOException;

  /** See {@link IncomingConnections#connectedSince}. */
  Map<Long, Long> connectedSince();

  /** Returns a connection to the latest known incarnation of a member. It may still be opening. */
  SharedConnection connection(RaftPeerId id, Lane lane) throws IOException;

  /** Returns true if all lanes to a member are open. */
  boolean isConnected(RaftPeerId id);

  /** Creates a new connection to a member, which begins with an introduction. */
  SerialConnection probe(RaftPeerId id) throws IOException;
}
