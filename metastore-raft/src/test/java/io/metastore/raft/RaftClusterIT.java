package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;
import static io.metastore.raft.Nodes.get;
import static io.metastore.raft.Nodes.keys;
import static io.metastore.raft.Nodes.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.metastore.core.message.HashKVRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.log.Window;
import io.metastore.raft.ratis.file.LogFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads and writes through several members in one JVM. */
class RaftClusterIT {
  @TempDir private Path temp;

  @Test
  @Tag("quick")
  void aLostLeaderIsFollowedByAnotherAndNoWriteIsLostOrDoneTwice() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 3)) {
      String leader = cluster.leader();
      Node writer = cluster.node(cluster.other(leader));
      List<CompletableFuture<?>> puts = new ArrayList<>();
      for (int i = 0; i < 50; i++) {
        puts.add(Nodes.putAsync(writer, "before-" + i, "v"));
      }
      cluster.stop(leader);
      for (int i = 0; i < 50; i++) {
        puts.add(Nodes.putAsync(writer, "after-" + i, "v"));
      }
      for (CompletableFuture<?> put : puts) {
        get(put);
      }
      // 100 puts make 100 revisions, so none was applied twice.
      assertEquals(101, Nodes.all(writer).getHeader().getRevision());
      cluster.start(leader);
      cluster.awaitReady();
      assertEquals(100, keys(cluster.node(leader)).size());
      assertEqualHashes(cluster);
    }
  }

  /** Ratis keeps that copy until the first configuration is applied. */
  @Test
  void aFounderDoesNotDependOnRatisCopyOfTheFounders() throws Exception {
    try (TestCluster cluster = new TestCluster(temp, "memory")) {
      for (String name : List.of("n1", "n2")) {
        var _ = cluster.reserve(name);
      }
      cluster.start("n1");
      cluster.stop("n1");
      Path data = cluster.data("n1");
      Path copy;
      try (Stream<Path> files = Files.walk(data)) {
        copy = files.filter(file -> file.endsWith("raft-meta.bootstrap")).findAny().orElseThrow();
      }
      assertTrue(LogFiles.isUnused(copy.resolveSibling(".")));

      Files.writeString(copy, "damaged");
      cluster.start("n1");
      cluster.start("n2");
      cluster.awaitReady();
      assertEquals(2, put(cluster.node("n1"), "k", "v"));
    }
  }

  @Test
  void aPutThroughAFollowerWaitsForNoHeartbeat() throws Exception {
    int puts = 20;
    Duration heartbeat = Duration.ofMillis(400);
    try (TestCluster cluster = TestCluster.startWithRareHeartbeats(temp, "memory", 3, heartbeat)) {
      Node follower = cluster.node(cluster.follower());
      // A put that waits for a heartbeat takes half an interval on average. A busy machine gets
      // more tries.
      long waits = puts * heartbeat.toNanos() / 2;
      long quickest = Long.MAX_VALUE;
      long end = System.nanoTime() + TIMEOUT.toNanos();
      while (quickest > waits / 2 && System.nanoTime() < end) {
        long started = System.nanoTime();
        for (int j = 0; j < puts; j++) {
          put(follower, "k", "v");
        }
        quickest = Math.min(quickest, System.nanoTime() - started);
      }
      long nanos = quickest;
      assertTrue(nanos <= waits / 2, () -> nanos / 1_000_000 + " ms for " + puts + " puts");
    }
  }

  @Test
  void withoutAMajorityOnlySerializableReadsAreAnswered() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 3)) {
      put(cluster.node("n1"), "k", "v");
      for (Node node : cluster.nodes()) {
        assertEquals(List.of("k"), keys(node));
      }
      cluster.stop("n2");
      cluster.stop("n3");
      Node left = cluster.node("n1");
      TestCluster.until("no leader", () -> !left.consensus().hasLeader());
      RangeRequest read =
          RangeRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8("k"))
              .setSerializable(true)
              .build();
      assertEquals(1, get(left.store().range(read, TIMEOUT)).getCount());
      assertFalse(left.awaitReady(TestCluster.ELECTION));
    }
  }

  @Test
  void aLeaderWithoutAMajorityStepsDownAlthoughWritesTrickleIn() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 3)) {
      RaftNode leader = (RaftNode) cluster.node(cluster.leader());
      cluster.isolate(leader);
      int writes = 0;
      while (leader.replication.ratis().division().getInfo().isLeader()) {
        assertTrue(writes++ < Window.BATCHES_MAX, "it leads until its window is full");
        var _ = Nodes.putAsync(leader, "k", "v");
        TaskScope.pause(TestCluster.ELECTION.toNanos());
      }
      cluster.heal();
    }
  }

  @Test
  void allMembersComeBackWithWhatTheyHad() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 3)) {
      for (int i = 0; i < 20; i++) {
        put(cluster.node("n1"), "k" + i, "v");
      }
      for (String name : List.of("n1", "n2", "n3")) {
        cluster.stop(name);
      }
      for (String name : List.of("n1", "n2", "n3")) {
        cluster.start(name);
      }
      cluster.awaitReady();
      for (Node node : cluster.nodes()) {
        assertEquals(20, keys(node).size());
      }
      put(cluster.node("n2"), "again", "v");
      assertEqualHashes(cluster);
    }
  }

  static void assertEqualHashes(TestCluster cluster) throws Exception {
    long revision = Nodes.all(cluster.nodes().getFirst()).getHeader().getRevision();
    List<Integer> hashes = new ArrayList<>();
    for (Node node : cluster.nodes()) {
      // After a linearizable read this member has the revision.
      Nodes.all(node);
      hashes.add(
          get(node.store()
                  .hashKv(HashKVRequest.newBuilder().setRevision(revision).build(), TIMEOUT))
              .getHash());
    }
    assertEquals(1, hashes.stream().distinct().count(), hashes::toString);
  }
}
