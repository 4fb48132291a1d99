package io.metastore.raft.ratis.election;

import static io.metastore.raft.ratis.LoneFollower.candidacy;
import static io.metastore.raft.ratis.LoneFollower.entries;
import static io.metastore.raft.ratis.LoneFollower.entry;
import static io.metastore.raft.ratis.LoneFollower.greeting;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.raft.Nodes;
import io.metastore.raft.ratis.Callers;
import io.metastore.raft.ratis.LoneFollower;
import io.metastore.raft.ratis.peer.RatisIds;
import io.metastore.raft.transport.LocalPeer;
import io.metastore.raft.transport.PeerAddress;
import io.metastore.raft.transport.PeerListener;
import io.metastore.raft.transport.SerialConnection;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import io.metastore.testkit.network.Link;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Pre-votes of a follower long before its election timeout. The test plays the connections and the
 * port of the leader, and a candidate.
 */
@Timeout(120)
class LeaderFailureDetectorTest {
  private static final long LEADER = 2;
  private static final long CANDIDATE = 3;
  private static final long LAST = 1;

  @TempDir private Path temp;
  private final InetSocketAddress port = freeAddress();
  private LoneFollower member;
  private RaftServer.Division division;
  private SerialConnection leader;
  private SerialConnection candidate;

  private static InetSocketAddress freeAddress() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next());
  }

  @BeforeEach
  void follow() throws Exception {
    member = new LoneFollower(temp, false, true, List.of(port));
    division = member.division();
    leader = connect(LEADER);
    candidate = connect(CANDIDATE);
    var _ = Nodes.get(member.append(entries(LEADER, 1, entry(1, 0), entry(1, LAST))));
  }

  @AfterEach
  void close() throws IOException {
    leader.close();
    candidate.close();
    member.close();
  }

  private SerialConnection connect(long from) throws Exception {
    SerialConnection connection =
        new SerialConnection(
            new PeerAddress(LoneFollower.SELF, "127.0.0.1:" + port.getPort()),
            LocalPeer.unsecured(greeting(from)),
            Nodes.TIMEOUT,
            Nodes.TIMEOUT);
    var _ = connection.peer();
    Await.until("connected", () -> Callers.of(division).contains(from));
    return connection;
  }

  private void disconnect(SerialConnection connection, long from) throws Exception {
    connection.close();
    Await.until("disconnected", () -> !Callers.of(division).contains(from));
  }

  private boolean grants(long last) throws Exception {
    return member
        .vote(
            candidacy(CANDIDATE, 1)
                .setCandidateLastEntry(TermIndex.valueOf(1, last).toProto())
                .setPreVote(true))
        .getServerReply()
        .getSuccess();
  }

  /** Asks again, because on a busy machine a refusal may come too late to count. */
  private void awaitGrant() {
    Await.until("a pre-vote is granted", () -> assertDoesNotThrow(() -> grants(LAST)));
  }

  @Test
  void closedConnectionsAndARefusalGrantAPreVoteAndChangeNothing() throws Exception {
    disconnect(leader, LEADER);
    awaitGrant();
    assertFalse(grants(LAST - 1), "granted to a shorter log");

    DivisionInfo info = division.getInfo();
    assertTrue(info.isFollower());
    assertEquals(1, info.getCurrentTerm());
    assertEquals(RatisIds.peer(LEADER), info.getLeaderId());
  }

  @Test
  void aProxyThatAcceptsAndClosesCountsAsARefusal() throws Exception {
    Link proxy = Link.open(member.others(), freeAddress());
    try (proxy) {
      disconnect(leader, LEADER);
      awaitGrant();
    }
  }

  @Test
  void aLeaderThatIsConnectedIsNotGoneThoughItsPortRefuses() throws Exception {
    assertFalse(grants(LAST));
    disconnect(leader, LEADER);
    awaitGrant();
    leader = connect(LEADER);
    assertFalse(grants(LAST));
  }

  @Test
  void aLeaderThatGreetsOrIsSilentIsNotGoneThoughItsConnectionsAreClosed() throws Exception {
    disconnect(leader, LEADER);
    awaitGrant();
    PeerListener greeting =
        PeerListener.open(
            "leader",
            List.of(member.others()),
            LocalPeer.unsecured(greeting(LEADER)),
            (from, kind, body) -> new CompletableFuture<>());
    try (greeting) {
      assertFalse(grants(LAST));
    }
    try (ServerSocket silent = new ServerSocket()) {
      silent.setReuseAddress(true);
      silent.bind(member.others());
      assertFalse(grants(LAST));
    }
  }

  @Test
  void anotherMemberAtTheLeadersAddressProvesNothing() throws Exception {
    disconnect(leader, LEADER);
    awaitGrant();
    PeerListener other =
        PeerListener.open(
            "other",
            List.of(member.others()),
            LocalPeer.unsecured(greeting(CANDIDATE)),
            (from, kind, body) -> new CompletableFuture<>());
    try (other) {
      assertFalse(grants(LAST));
    }
  }

  @Test
  void aMemberThatHasLostAllConnectionsDoesNotBlameTheLeader() throws Exception {
    disconnect(leader, LEADER);
    awaitGrant();
    disconnect(candidate, CANDIDATE);
    candidate = connect(CANDIDATE);
    assertFalse(grants(LAST));
  }
}
