package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;
import static io.metastore.raft.Nodes.get;
import static io.metastore.raft.Nodes.keys;
import static io.metastore.raft.Nodes.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.file.FileTrees;
import io.metastore.core.message.MemberAddRequest;
import io.metastore.raft.options.StartException;
import io.metastore.raft.ratis.RatisMembership;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Stale copies of data directories that would be a quorum by themselves. */
class StaleCopyIT {
  @TempDir private Path temp;

  private void copy(TestCluster cluster, String name) throws Exception {
    DataCopies.copy(cluster.data(name), temp.resolve("copy-of-" + name));
  }

  private void rollBack(TestCluster cluster, String name) throws Exception {
    cluster.stop(name);
    FileTrees.delete(cluster.data(name));
    DataCopies.copy(temp.resolve("copy-of-" + name), cluster.data(name));
  }

  private static void add(TestCluster cluster, Node through, String... names) throws Exception {
    for (String name : names) {
      MemberAddRequest request =
          MemberAddRequest.newBuilder().addPeerURLs(cluster.reserve(name).toString()).build();
      get(through.cluster().memberAdd(request, TIMEOUT));
      get(cluster.join(name).ready());
      for (Node node : cluster.nodes()) {
        RatisMembership log = new RatisMembership(((RaftNode) node).replication.ratis());
        TestCluster.until(
            "all vote",
            () -> Nodes.voters(node) == cluster.nodes().size() && log.configuration().settled());
      }
    }
  }

  /** Copies the founder while it runs alone, adds two members, and puts the copy back. */
  private void growAndRollBack(TestCluster cluster) throws Exception {
    get(cluster.node("n1").ready());
    put(cluster.node("n1"), "a", "v");
    copy(cluster, "n1");
    add(cluster, cluster.node("n1"), "n2", "n3");
    // As after a crash, the next leader has no confirmation that would betray the copy.
    cluster.isolate(cluster.node("n1"));
    put(cluster.node("n2"), "b", "v");
    rollBack(cluster, "n1");
    cluster.heal();
  }

  private static Node startFounder(TestCluster cluster) throws Exception {
    return cluster.startAsFounderOf("n1", Set.of("n1"));
  }

  private static boolean follows(Node node) throws InterruptedException {
    return node.awaitReady(TIMEOUT) && Nodes.voters(node) > 1;
  }

  @Test
  void aCopyFromWhenTheFounderWasAloneRejoins() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 1)) {
      growAndRollBack(cluster);
      // On a busy machine the calls of the peers may come too late.
      for (int attempt = 1; !follows(startFounder(cluster)); attempt++) {
        assertTrue(attempt < 5, "the copy leads each time");
        rollBack(cluster, "n1");
      }
      assertEquals(List.of("a", "b"), keys(cluster.node("n1")));
      put(cluster.node("n1"), "c", "v");
      RaftClusterIT.assertEqualHashes(cluster);
    }
  }

  @Test
  void aCopyThatHasLedAloneStopsWhenAPeerCallsAndRejoinsEmptied() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 1)) {
      growAndRollBack(cluster);
      List.of("n2", "n3").forEach(cluster::stop);
      Node forked = startFounder(cluster);
      put(forked, "forked", "v");
      cluster.join("n2");
      cluster.join("n3");
      TestCluster.until("the copy stops", () -> forked.terminated().isCompletedExceptionally());
      cluster.stop("n1");
      StartException refusal = assertThrows(StartException.class, () -> startFounder(cluster));
      assertTrue(refusal.reason().contains("empty the data directory"), refusal::reason);

      FileTrees.delete(cluster.data("n1"));
      assertTrue(cluster.join("n1").awaitReady(TIMEOUT));
      assertEquals(List.of("a", "b"), keys(cluster.node("n1")));
    }
  }

  @Test
  void copiesOfDifferentTimesContinueAsTheManualSays() throws Exception {
    List<String> names = List.of("n1", "n2", "n3");
    try (TestCluster cluster = TestCluster.start(temp, "memory", 3)) {
      for (String name : names) {
        put(cluster.node(name), name, "v");
        cluster.stop(name);
        copy(cluster, name);
        RaftNode back = (RaftNode) cluster.start(name);
        for (long other : cluster.idsWithout(back)) {
          TestCluster.until("they have met", () -> Nodes.answers(back, other));
        }
      }
      for (String name : names) {
        rollBack(cluster, name);
      }
      for (String name : names.reversed()) {
        RaftNode copy = (RaftNode) cluster.start(name);
        TestCluster.until(
            "it is judged", () -> copy.replication.ratis().isIntact() == name.equals("n3"));
      }
      assertFalse(cluster.node("n3").awaitReady(TestCluster.ELECTION.multipliedBy(3)));

      names.forEach(cluster::stop);
      Node sole = cluster.startForced("n3");
      get(sole.ready());
      FileTrees.delete(cluster.data("n1"));
      FileTrees.delete(cluster.data("n2"));
      add(cluster, sole, "n1", "n2");
      assertEquals(names, keys(cluster.node("n1")));
    }
  }
}
