package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;
import static io.metastore.raft.Nodes.get;
import static io.metastore.raft.Nodes.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.core.message.Member;
import io.metastore.core.message.MemberAddRequest;
import io.metastore.core.message.MemberListRequest;
import io.metastore.core.message.MemberUpdateRequest;
import io.metastore.raft.address.PeerUrlUpdate;
import io.metastore.raft.options.MemberOptions;
import io.metastore.raft.options.PeerUrls;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members that keep their data, and start at other addresses. */
class MovedMembersIT {
  @TempDir private Path temp;

  private static Map<String, List<URI>> listed(Node node) {
    return node
        .cluster()
        .memberList(MemberListRequest.getDefaultInstance(), TIMEOUT)
        .join()
        .getMembersList()
        .stream()
        .collect(Collectors.toMap(Member::getName, PeerUrls::of));
  }

  private static void assertServeAndAreListed(TestCluster cluster) throws Exception {
    for (Node node : cluster.nodes()) {
      assertTrue(node.awaitReady(TIMEOUT));
      TestCluster.until(
          "the list is true", () -> listed(node).equals(cluster.founding().initialCluster()));
    }
    put(cluster.node("n1"), "k", "v");
  }

  private static void stopAndReserve(TestCluster cluster, String... names) throws Exception {
    for (String name : names) {
      cluster.stop(name);
      cluster.reserve(name);
    }
  }

  @Test
  void twoMoveThenTwoSwapThenAllMove() throws Exception {
    try (TestCluster cluster = TestCluster.startForReplicas(temp, 3)) {
      cluster.startReplica("r");
      stopAndReserve(cluster, "n1", "n2");
      // Only n3 can tell each of them where the other one is.
      cluster.startAsFounderOf("n1", Set.of("n1"));
      cluster.startAsFounderOf("n2", Set.of("n2"));
      assertServeAndAreListed(cluster);

      List.of("n1", "n3").forEach(cluster::stop);
      cluster.rename("n1", "spare");
      cluster.rename("n3", "n1");
      cluster.rename("spare", "n3");
      cluster.start("n1");
      cluster.start("n3");
      assertServeAndAreListed(cluster);

      stopAndReserve(cluster, "r", "n1", "n2", "n3");
      for (String name : List.of("n1", "n2", "n3")) {
        cluster.start(name);
      }
      cluster.startReplica("r");
      assertServeAndAreListed(cluster);
    }
  }

  @Test
  void anOnlyVoterAndItsLearnerMoveAndACopyFromBeforeIsRefused() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 1)) {
      cluster.awaitPublished();
      stopAndReserve(cluster, "n1");
      cluster.start("n1");
      assertServeAndAreListed(cluster);

      MemberAddRequest add =
          MemberAddRequest.newBuilder()
              .addPeerURLs(cluster.reserve("n2").toString())
              .setIsLearner(true)
              .build();
      get(cluster.node("n1").cluster().memberAdd(add, TIMEOUT));
      get(cluster.join("n2").ready());
      stopAndReserve(cluster, "n2");
      DataCopies.copy(cluster.data("n2"), temp.resolve("copy"));
      cluster.join("n2");
      assertServeAndAreListed(cluster);

      // Neither the copy's data nor its options have the address at which n2 runs.
      cluster.reserve("n2");
      LostDirectoryIT.assertCopyIsRefused(cluster, "n2", temp.resolve("copy"));
    }
  }

  @Test
  void aListedUrlThatMayStillLeadToItsMemberStays() throws Exception {
    try (TestCluster cluster = TestCluster.startWithLastingLeader(temp, "memory", 1)) {
      cluster.awaitPublished();
      RaftNode node = (RaftNode) cluster.node("n1");
      URI alias = URI.create("http://localhost:" + cluster.listenPort("n1"));
      MemberOptions options =
          MemberOptions.of("n1", temp, new InetSocketAddress(0), List.of(alias), List.of());
      PeerUrlUpdate task =
          new PeerUrlUpdate(
              node.consensus().memberId(),
              options,
              node.cluster(),
              node.replication.ratis().peers().locator());
      task.run(node.ready());
      assertEquals(List.of(cluster.peerUrl("n1")), listed(node).get("n1"));

      // It stands for a URL that only other machines can reach.
      URI outside = URI.create("http://0.0.0.0:" + cluster.reserve("outside").getPort());
      MemberUpdateRequest update =
          MemberUpdateRequest.newBuilder()
              .setID(task.self())
              .addPeerURLs(outside.toString())
              .build();
      get(node.cluster().memberUpdate(update, TIMEOUT));
      task.run(node.ready());
      assertEquals(List.of(outside), listed(node).get("n1"));
    }
  }
}
