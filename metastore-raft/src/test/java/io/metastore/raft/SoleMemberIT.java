package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;
import static io.metastore.raft.Nodes.get;
import static io.metastore.raft.Nodes.keys;
import static io.metastore.raft.Nodes.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.file.FileTrees;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.WriteBatch;
import io.metastore.core.message.MemberAddRequest;
import io.metastore.raft.options.EngineOptions;
import io.metastore.raft.options.StartException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Last member of a cluster whose majority is lost. */
class SoleMemberIT {
  @TempDir private Path temp;

  @EveryEngine
  void theLastMemberGoesOnAloneAndTakesNewOnes(String engine) throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, engine, 3)) {
      put(cluster.node("n1"), "a", "1");
      cluster.awaitPublished();
      long lost = cluster.node("n1").consensus().clusterId();
      List.of("n2", "n3", "n1").forEach(cluster::stop);
      Node sole = cluster.startForced("n1");
      assertTrue(sole.awaitReady(TIMEOUT));
      assertEquals(List.of("a"), keys(sole));
      assertNotEquals(lost, sole.consensus().clusterId());
      TestCluster.until("alone in the table", () -> memberCount(sole) == 1);
      put(sole, "b", "1");
      get(
          sole.cluster()
              .memberAdd(
                  MemberAddRequest.newBuilder()
                      .addPeerURLs(cluster.reserve("n4").toString())
                      .build(),
                  TIMEOUT));
      assertTrue(cluster.join("n4").awaitReady(TIMEOUT));
      TestCluster.until("both vote", () -> Nodes.voters(sole) == 2);
      assertEquals(List.of("a", "b"), keys(cluster.node("n4")));
      // The option was forgotten in the start script.
      cluster.stop("n1");
      Node again = cluster.startForced("n1");
      assertTrue(again.awaitReady(TIMEOUT));
      assertEquals(2, memberCount(again));
      RaftClusterIT.assertEqualHashes(cluster);
    }
  }

  @Test
  void membersOfTheOldClusterThatStillRunHaveNoEffect() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 3)) {
      put(cluster.node("n1"), "a", "1");
      cluster.stop("n1");
      Node sole = cluster.startForced("n1");
      assertTrue(sole.awaitReady(TIMEOUT));
      put(cluster.node("n2"), "old", "1");
      put(sole, "new", "1");
      assertEquals(List.of("a", "new"), keys(sole));
      assertEquals(List.of("a", "old"), keys(cluster.node("n3")));
    }
  }

  @Test
  void twoCopiesOfADirectoryBecomeTwoClusters() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp.resolve("cluster"), "memory", 1)) {
      put(cluster.node("n1"), "a", "1");
      cluster.stop("n1");
      DataCopies.copy(cluster.data("n1"), temp.resolve("copy"));
      long first = cluster.startForced("n1").consensus().clusterId();
      cluster.stop("n1");
      FileTrees.delete(cluster.data("n1"));
      Files.move(temp.resolve("copy"), cluster.data("n1"));
      assertNotEquals(first, cluster.startForced("n1").consensus().clusterId());
    }
  }

  @EveryEngine
  void aMemberOfAnUnfinishedFoundingDoesNotCountAsAlwaysAlone(String engine) throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, engine, 2)) {
      put(cluster.node("n1"), "a", "1");
      stopWithoutTableOfMembers(cluster, engine);

      Node sole = cluster.startForced("n1");
      get(sole.ready());
      assertFalse(ProgramGate.of(sole).ignoresItsList());
      assertEquals(List.of("a"), keys(sole));
      assertEquals(1, memberCount(sole));

      cluster.stop("n1");
      Node again = cluster.start("n1");
      get(again.ready());
      assertFalse(ProgramGate.of(again).ignoresItsList());
    }
  }

  /** Leaves the store of n1 as it is if the cluster ends before its leader writes that table. */
  private static void stopWithoutTableOfMembers(TestCluster cluster, String engine)
      throws Exception {
    cluster.awaitPublished();
    // This read follows the last change of the table, so the log does not repeat one.
    assertEquals(List.of("a"), keys(cluster.node("n1")));
    WriteBatch batch = new WriteBatch();
    for (String name : List.of("n1", "n2")) {
      long id = cluster.node(name).consensus().memberId();
      batch.delete(
          Keyspace.MEMBER, ByteBuffer.allocate(1 + Long.BYTES).put((byte) 0).putLong(id).array());
    }
    List.of("n2", "n1").forEach(cluster::stop);
    try (StorageEngine store =
        new EngineOptions(Nodes.provider(engine), Map.of())
            .open(cluster.data("n1").resolve("store"))) {
      store.commit(batch);
      store.flush();
    }
  }

  private static int memberCount(Node node) {
    try {
      return Nodes.members(node).size();
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  @EveryEngine
  void aMemberWithoutDataIsRefusedAndStaysInItsCluster(String engine) throws Exception {
    try (TestCluster cluster = new TestCluster(temp, engine)) {
      cluster.reserve("n1");
      cluster.reserve("n2");
      long clusterId = cluster.start("n1").consensus().clusterId();
      cluster.stop("n1");

      StartException refusal = assertThrows(StartException.class, () -> cluster.startForced("n1"));
      assertTrue(String.valueOf(refusal.getMessage()).contains("has no data"), refusal::toString);

      Node again = cluster.start("n1");
      get(cluster.start("n2").ready());
      put(again, "a", "1");
      assertEquals(clusterId, again.consensus().clusterId());
    }
  }

  @Test
  void thereMustBeAMember() throws Exception {
    try (TestCluster cluster = new TestCluster(temp, "memory")) {
      cluster.reserve("n1");
      StartException refusal = assertThrows(StartException.class, () -> cluster.startForced("n1"));
      assertTrue(String.valueOf(refusal.getMessage()).contains("holds no member"));
      assertFalse(Files.exists(cluster.data("n1")));
    }
  }
}
