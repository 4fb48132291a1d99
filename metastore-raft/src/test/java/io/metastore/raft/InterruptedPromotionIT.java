package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.core.message.MemberCommand;
import io.metastore.core.message.Proposal;
import io.metastore.raft.membership.ClusterLog;
import io.metastore.raft.ratis.RatisMembership;
import io.metastore.raft.ratis.RatisServer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An election while the log ends with the first half of a learner's promotion. */
class InterruptedPromotionIT {
  @TempDir private Path temp;

  @Test
  void theNextLeaderFinishesIt() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 1)) {
      cluster.awaitPublished();
      RaftNode first = (RaftNode) cluster.node("n1");
      long learner = ClusterMembersIT.add(first, cluster.reserve("n2"), true).getID();
      assertTrue(cluster.join("n2").awaitReady(TIMEOUT));
      RatisServer log = first.replication.ratis();
      TestCluster.until("it has joined", () -> log.configuration().getPreviousPeers().isEmpty());
      cluster.stop("n2");
      // Past the leader's checks, which would notice that the learner is down.
      MemberCommand.Builder promote = MemberCommand.newBuilder().setPromote(learner);
      Nodes.get(
          first
              .replication
              .proposer()
              .propose(Proposal.newBuilder().setMember(promote).build(), TIMEOUT));
      ClusterLog configurations = new RatisMembership(log);
      Thread.ofVirtual()
          .start(
              new FutureTask<>(
                  () -> {
                    configurations.change(configurations.configuration(), Nodes.members(first));
                    return learner;
                  }));
      TestCluster.until("it has begun", () -> log.configuration().getCurrentPeers().size() == 2);
      cluster.stop("n1");

      cluster.start("n1");
      cluster.start("n2");

      cluster.awaitReady();
      Nodes.put(cluster.node("n1"), "a", "v");
      assertEquals(List.of("a"), Nodes.keys(cluster.node("n2")));
    }
  }
}
