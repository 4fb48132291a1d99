package io.metastore.raft.transport;

import java.net.ProtocolException;

/**
 * First message in each direction of a connection.
 *
 * @param cluster id of the sender's cluster, 0 if it has none yet
 * @param member id of the sender, 0 if it has none yet
 */
public record Greeting(long cluster, long member) {
  /** Greeting of a node that is in no cluster yet. */
  public static final Greeting STRANGER = new Greeting(0, 0);

  /** Checks that this greeting and another one name no two clusters. */
  void requireSameCluster(Greeting other) throws ProtocolException {
    if (cluster != 0 && other.cluster != 0 && cluster != other.cluster) {
      throw new ProtocolException("the other side is a member of another cluster");
    }
  }
}
