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

/** Two clusters that have the same address for one of their members by mistake. */
class TwoClustersIT {
  @TempDir private Path temp;

  @Test
  void neitherTakesTheOthersMemberForItsOwn() throws Exception {
    try (TestCluster one = TestCluster.start(temp.resolve("one"), "memory", 3)) {
      one.awaitPublished();
      String shared = one.follower();
      one.stop(shared);
      try (TestCluster other = one.startAnother(temp.resolve("other"), shared)) {
        put(other.node(shared), "other", "v");
        // All members of the first cluster that run are needed for a majority.
        put(one.node(one.leader()), "one", "v");
        other.stop(shared);
        assertTrue(one.start(shared).awaitReady(TIMEOUT));
        for (Node node : other.nodes()) {
          put(node, "two of three", "v");
          assertEquals(List.of("other", "two of three"), keys(node));
        }
        for (Node node : one.nodes()) {
          assertEquals(List.of("one"), keys(node));
        }
        RaftClusterIT.assertEqualHashes(one);
        RaftClusterIT.assertEqualHashes(other);
      }
    }
  }
}
