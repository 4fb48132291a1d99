package io.metastore.raft.membership;

import io.metastore.api.error.MetastoreException;
import io.metastore.core.member.ClusterVersion;
import io.metastore.core.message.PeerNothing;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.core.message.VersionRecord;
import io.metastore.raft.peer.PeerClient;
import io.metastore.raft.transport.Greeting;
import io.metastore.raft.transport.LocalPeer;
import io.metastore.raft.transport.PeerAddress;
import io.metastore.raft.transport.RequestKind;
import io.metastore.raft.transport.SerialConnection;
import java.io.IOException;
import java.time.Duration;

/**
 * Question to a member of a cluster that this node does not belong to yet: which cluster it is in,
 * and who its members are. Thread-safe.
 */
public final class ClusterProbe {
  private final LocalPeer own;

  /** Creates a probe of a node that is in no cluster yet. */
  public ClusterProbe(LocalPeer own) {
    this.own = own;
  }

  /** Returns the greeting of the member at an address. Blocks. */
  Greeting greet(String address, Duration timeout) throws IOException {
    try (SerialConnection connection =
        new SerialConnection(PeerAddress.anyMemberAt(address), own, timeout, timeout)) {
      return connection.peer();
    }
  }

  /**
   * Asks a member. Blocks.
   *
   * @param address host and port of the member's peer port
   * @param timeout for the connection, and then for the answer
   * @throws IOException if the member does not answer
   */
  public RunningCluster ask(String address, Duration timeout) throws IOException {
    byte[] question =
        PeerRequest.newBuilder()
            .setMembers(PeerNothing.getDefaultInstance())
            .setSupport(ClusterVersion.support(VersionRecord.getDefaultInstance()))
            .setTimeoutMillis(timeout.toMillis())
            .build()
            .toByteArray();
    try (SerialConnection connection =
        new SerialConnection(PeerAddress.anyMemberAt(address), own, timeout, timeout)) {
      PeerResponse answer = PeerClient.decode(connection.ask(RequestKind.QUESTION, question));
      return new RunningCluster(
          connection.peer().cluster(), answer.getMembersList(), answer.getPartial());
    } catch (MetastoreException e) {
      // The member has no leader at the moment: the caller may ask again.
      throw new IOException("no answer from " + address, e);
    }
  }

  /** Sends a request that a node outside the cluster may send. Blocks. */
  PeerResponse call(String address, PeerRequest.Builder request, Duration timeout)
      throws IOException {
    request
        .setSupport(ClusterVersion.support(VersionRecord.getDefaultInstance()))
        .setTimeoutMillis(timeout.toMillis());
    try (SerialConnection connection =
        new SerialConnection(
            PeerAddress.anyMemberAt(address), own, timeout, timeout.multipliedBy(2))) {
      return PeerClient.decode(connection.ask(RequestKind.QUESTION, request.build().toByteArray()));
    }
  }
}
