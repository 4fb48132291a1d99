package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.file.FileTrees;
import io.metastore.core.message.Member;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.join.ClusterProbe;
import io.metastore.raft.join.MemberIdentity;
import io.metastore.raft.join.RunningCluster;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.PortCheck;
import io.metastore.raft.options.StartException;
import io.metastore.raft.transport.Greeting;
import io.metastore.raft.transport.LocalPeer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Start of a node that joins a running cluster: it asks the members for its id until one answers.
 */
class JoinIT {
  @TempDir private Path temp;

  /** First part of a start, in which the node learns its identity. */
  private static final class Start extends FutureTask<DataDirectory.Identity> {
    private final Thread thread = Thread.ofPlatform().daemon().unstarted(this);

    private Start(NodeOptions options) {
      super(
          () ->
              MemberIdentity.lookUp(
                  options, new ClusterProbe(LocalPeer.unsecured(Greeting.STRANGER))::ask));
      thread.start();
    }
  }

  private static DataDirectory.Identity get(Start start) throws Exception {
    return start.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  /** Opens a port in the place of a member that does not answer. */
  private static ServerSocket deaf(TestCluster cluster, String member) throws IOException {
    int port = cluster.peerUrl(member).getPort();
    PortCheck.awaitFree(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
  }

  @Test
  void itAsksUntilAMemberAnswers() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 1)) {
      long id = ClusterMembersIT.add(cluster.node("n1"), cluster.reserve("n2"), false).getID();
      cluster.stop("n1");
      Start start;
      try (ServerSocket deaf = deaf(cluster, "n1")) {
        start = new Start(cluster.joining("n2", Set.of("n1")));
        deaf.accept().close();
      }
      cluster.start("n1");
      assertEquals(id, get(start).memberId());
    }
  }

  @Test
  void aMemberThatLagsDoesNotTurnItAway() throws Exception {
    // Of three voters, all would have to answer for an addition.
    try (TestCluster cluster = TestCluster.start(temp, "memory", 4)) {
      String leader = cluster.leader();
      String lags = cluster.other(leader);
      RaftNode lagging = (RaftNode) cluster.node(lags);
      lagging.ignore(cluster.idsWithout(lagging));
      long id = ClusterMembersIT.add(cluster.node(leader), cluster.reserve("n5"), false).getID();
      Start start = new Start(cluster.joining("n5", Set.of(lags)));
      TestCluster.until(
          "it has asked", () -> start.isDone() || cluster.figures(lags).barriersFailed() > 0);
      lagging.ignore(Set.of());
      assertEquals(id, get(start).memberId());
    }
  }

  @Test
  void itReachesALeaderThatItsOptionsDoNotName() throws Exception {
    try (TestCluster cluster = TestCluster.startWithLastingLeader(temp, "memory", 2)) {
      String leader = cluster.leader();
      String follower = cluster.other(leader);
      var _ = ClusterMembersIT.add(cluster.node(leader), cluster.reserve("n3"), true);

      try (Node added = Node.start(cluster.joining("n3", Set.of(follower)))) {
        assertTrue(added.awaitReady(TIMEOUT));
      }
    }
  }

  @Test
  void oneOfTwoVotersLearnsItsIdWithoutALeader() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 2)) {
      cluster.awaitPublished();
      Nodes.put(cluster.node("n1"), "a", "v");
      long id = cluster.node("n2").consensus().memberId();
      cluster.stop("n1");
      cluster.stop("n2");
      FileTrees.delete(cluster.data("n2"));
      cluster.start("n1");
      cluster.reserve("n3");
      Start stranger = new Start(cluster.joining("n3", Set.of("n1")));

      assertEquals(id, get(new Start(cluster.joining("n2", Set.of("n1")))).memberId());
      assertThrows(TimeoutException.class, () -> stranger.get(1, TimeUnit.SECONDS));
      stranger.cancel(true);
      Node back = cluster.join("n2");

      assertTrue(back.awaitReady(TIMEOUT));
      assertEquals(List.of("a"), Nodes.keys(back));
    }
  }

  @Test
  void aPartialListNeedsOnlyTheAddress() throws Exception {
    try (TestCluster cluster = new TestCluster(temp, "memory")) {
      cluster.reserve("n1");
      String url = "https://" + cluster.reserve("n2").getAuthority();
      List<Member> listed = List.of(Member.newBuilder().setID(5).addPeerURLs(url).build());

      DataDirectory.Identity found =
          MemberIdentity.lookUp(
              cluster.joining("n2", Set.of("n1")),
              (address, timeout) -> new RunningCluster(7, listed, true));

      assertEquals(5, found.memberId());
    }
  }

  @Test
  void itStopsWaitingWhenItIsInterrupted() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 1)) {
      cluster.reserve("n2");
      cluster.stop("n1");
      NodeOptions options = cluster.joining("n2", Set.of("n1"));
      FutureTask<Node> start = new FutureTask<>(() -> Node.start(options));
      Thread thread = Thread.ofPlatform().daemon().start(start);
      try (ServerSocket deaf = deaf(cluster, "n1")) {
        deaf.accept().close();
        thread.interrupt();
        ExecutionException end =
            assertThrows(
                ExecutionException.class, () -> start.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        assertInstanceOf(InterruptedException.class, end.getCause());
      }
      assertFalse(Files.exists(options.member().dataDirectory()));
    }
  }

  @Test
  void itNeedsSomebodyToAsk() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 1)) {
      cluster.reserve("n2");
      ExecutionException refused =
          assertThrows(
              ExecutionException.class, () -> get(new Start(cluster.joining("n2", Set.of()))));
      assertInstanceOf(StartException.class, refused.getCause());
      assertTrue(refused.toString().contains("names no other member"), refused::toString);
    }
  }
}
