package io.metastore.raft;

import static io.metastore.raft.Nodes.get;
import static io.metastore.raft.Nodes.keys;
import static io.metastore.raft.Nodes.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.file.FileTrees;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members that keep their data while most voters lose theirs, or return to older copies. */
class OtherHistoryIT {
  @TempDir private Path temp;

  static void assertStops(Node node) {
    var end = assertThrows(ExecutionException.class, () -> get(node.terminated()));
    assertTrue(end.toString().contains("the cluster has another history"), end::toString);
  }

  @Test
  void forgottenMembersStopAndTheRestoredVotersGoOn() throws Exception {
    List<String> restored = List.of("n1", "n2");
    try (TestCluster cluster = TestCluster.startForReplicas(temp, 3)) {
      put(cluster.node("n1"), "copied", "v");
      restored.forEach(cluster::stop);
      for (String name : restored) {
        DataCopies.copy(cluster.data(name), temp.resolve("copy-of-" + name));
        cluster.start(name);
      }
      cluster.awaitReady();
      put(cluster.startReplica("r"), "lost", "v");
      assertEquals(List.of("copied", "lost"), keys(cluster.node("n3")));
      List.of("r", "n3", "n2", "n1").forEach(cluster::stop);
      for (String name : restored) {
        FileTrees.delete(cluster.data(name));
        Files.move(temp.resolve("copy-of-" + name), cluster.data(name));
        cluster.start(name);
      }
      put(cluster.node("n1"), "new", "v");
      cluster.awaitReady();

      Node replica = cluster.adopt("r", Node.start(cluster.replica("r")));
      assertStops(cluster.start("n3"));
      assertStops(replica);

      cluster.stop("n3");
      FileTrees.delete(cluster.data("n3"));
      Node emptied = cluster.startAsFounderOf("n3", Set.of("n1", "n2", "n3"));
      get(emptied.ready());
      put(emptied, "rejoined", "v");
      assertEquals(List.of("copied", "new", "rejoined"), keys(emptied));
    }
  }

  @Test
  void aRunningReplicaDoesNotKeepAnEmptiedVoterFromFoundingACluster() throws Exception {
    try (TestCluster cluster = TestCluster.startForReplicas(temp, 1)) {
      Node replica = cluster.startReplica("r");
      put(replica, "lost", "v");
      cluster.stop("n1");
      FileTrees.delete(cluster.data("n1"));
      Node voter = cluster.startAsFounderOf("n1", Set.of("n1"));
      // The replica misses its voter, and searches while the voter listens for peers.
      var _ = ((RaftNode) replica).replication.ratis().peers().locator().ownAddressesAtOthers();
      get(voter.ready());
      put(voter, "new", "v");
      assertEquals(List.of("new"), keys(voter));
    }
  }
}
