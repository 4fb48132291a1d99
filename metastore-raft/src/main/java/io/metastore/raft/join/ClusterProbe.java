package io.metastore.raft.join;

import io.metastore.api.error.MetastoreException;
import io.metastore.core.message.Enrolment;
import io.metastore.core.message.PeerNothing;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.core.message.VersionRecord;
import io.metastore.core.version.ClusterVersion;
import io.metastore.raft.peer.PeerClient;
import io.metastore.raft.transport.Greeting;
import io.metastore.raft.transport.LocalPeer;
import io.metastore.raft.transport.PeerAddress;
import io.metastore.raft.transport.PeerListener;
import io.metastore.raft.transport.RequestHandler;
import io.metastore.raft.transport.RequestKind;
import io.metastore.raft.transport.SerialConnection;
import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Question to a member of a cluster that this node does not belong to yet: which cluster it is in,
 * and who its members are. Thread-safe.
 */
public final class ClusterProbe {
  /** Longest wait for each step of a join: the call back, the member list, and the change. */
  public static final Duration STEP_MAX = Duration.ofSeconds(3);

  private final LocalPeer own;

  /** Creates a probe of a node that is in no cluster yet. */
  public ClusterProbe(LocalPeer own) {
    this.own = own;
  }

  /** Returns the greeting of the member at an address. Blocks. */
  public Greeting greet(String address, Duration timeout) throws IOException {
    return greet(PeerAddress.anyMemberAt(address), timeout);
  }

  /** Returns the greeting of a member. Blocks. */
  public Greeting greet(PeerAddress member, Duration timeout) throws IOException {
    try (SerialConnection connection = new SerialConnection(member, own, timeout, timeout)) {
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
    var question = PeerRequest.newBuilder().setMembers(PeerNothing.getDefaultInstance());
    try (SerialConnection connection = connection(address, timeout)) {
      PeerResponse answer = exchange(connection, question.setTimeoutMillis(timeout.toMillis()));
      return new RunningCluster(
          connection.peer().cluster(), answer.getMembersList(), answer.getPartial());
    } catch (MetastoreException e) {
      // The member has no leader at the moment: the caller may ask again.
      throw new IOException("no answer from " + address, e);
    }
  }

  /**
   * Sends a join request, with a signature in the place of its token. Blocks.
   *
   * @param trusted true if a member that knows no signatures may be told the token
   */
  public PeerResponse requestJoin(String address, Enrolment node, boolean trusted, Duration timeout)
      throws IOException {
    var signed = node.toBuilder().setToken(EnrolmentSignature.of(node, node.getToken()));
    PeerResponse answer = send(address, PeerRequest.newBuilder().setEnrol(signed), timeout);
    return trusted && answer.getRefusal().equals(EnrolmentSignature.NOT_UNDERSTOOD)
        ? send(address, PeerRequest.newBuilder().setEnrol(node), timeout)
        : answer;
  }

  /** Sends a question on a connection of its own. Blocks. */
  public PeerResponse send(String address, PeerRequest.Builder question, Duration timeout)
      throws IOException {
    try (SerialConnection connection = connection(address, timeout)) {
      return exchange(connection, question);
    }
  }

  private SerialConnection connection(String address, Duration timeout) {
    return new SerialConnection(PeerAddress.anyMemberAt(address), own, timeout, timeout);
  }

  private static PeerResponse exchange(SerialConnection to, PeerRequest.Builder question)
      throws IOException {
    question.setSupport(ClusterVersion.support(VersionRecord.getDefaultInstance()));
    return PeerClient.decode(to.ask(RequestKind.QUESTION, question.build().toByteArray()));
  }

  /**
   * Sends a join request, and meanwhile greets on the node's peer port with a random id. So the
   * member can check that the peer URL leads to this node. Blocks.
   *
   * @param cluster id of the member's cluster
   */
  @SuppressWarnings("try") // The port is only kept open.
  PeerResponse requestJoinListening(
      String address, long cluster, Enrolment node, List<SocketAddress> sockets, Duration timeout)
      throws IOException {
    long id = ThreadLocalRandom.current().nextLong() | 1;
    RequestHandler none =
        (from, kind, body) -> {
          throw new IOException("it is in no cluster yet");
        };
    try (PeerListener port =
        PeerListener.open(
            node.getName() + "/joining", sockets, own.greeting(new Greeting(0, id)), none)) {
      // With this greeting the member finds the node even before DNS has its name.
      return new ClusterProbe(own.greeting(new Greeting(cluster, id)))
          .requestJoin(
              address, node.toBuilder().setListener(id).build(), /* trusted= */ false, timeout);
    }
  }
}
