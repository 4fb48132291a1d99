package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.server.impl.Candidacy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A learner that has a later term than the leader. */
class LaterTermIT {
  @TempDir private Path temp;

  @Test
  void aNewLearnerWithALaterTermCatchesUp() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 1)) {
      cluster.awaitPublished();
      Node leader = cluster.node("n1");
      var _ = ClusterMembersIT.add(leader, cluster.reserve("n2"), true);
      RaftNode learner = (RaftNode) cluster.join("n2");
      assertTrue(learner.awaitReady(TIMEOUT));

      long later = leader.consensus().term() + 5;
      Candidacy.follow(learner.replication.ratis().division(), later);
      TestCluster.until("the leader has a later term", () -> leader.consensus().term() > later);
      Nodes.put(leader, "a", "v");
      assertEquals(List.of("a"), Nodes.keys(learner));
    }
  }
}
