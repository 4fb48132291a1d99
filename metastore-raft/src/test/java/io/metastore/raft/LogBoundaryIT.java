package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;
import static io.metastore.raft.Nodes.keys;
import static io.metastore.raft.Nodes.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower at the border between the purged part of the leader's log and the rest. */
class LogBoundaryIT {
  @TempDir private Path temp;

  @Test
  void aMemberWhoseStoreEndsWhereTheLogBeginsCatchesUp() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 3)) {
      cluster.awaitPublished();
      String away = cluster.follower();
      put(cluster.node(away), "before", "v");
      long last = ((RaftNode) cluster.node(away)).views.state().appliedIndex();
      cluster.stop(away);
      // The next term begins a segment of the log.
      String restarted = cluster.leader();
      cluster.stop(restarted);
      put(cluster.start(restarted), "after", "v");
      for (Node node : cluster.nodes()) {
        assertEquals(List.of("after", "before"), keys(node));
        RaftNode member = (RaftNode) node;
        member.upkeep.flusher().flush();
        member.replication.log().purge(last);
        assertEquals(last + 1, member.replication.ratis().division().getRaftLog().getStartIndex());
      }

      assertTrue(cluster.start(away).awaitReady(TIMEOUT));
      assertEquals(List.of("after", "before"), keys(cluster.node(away)));
    }
  }
}
