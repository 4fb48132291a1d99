package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.metastore.core.message.MemberAddRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.raft.ratis.ReadIndexes;
import io.metastore.raft.ratis.read.Confirmation;
import io.metastore.raft.ratis.read.LeaderReads;
import io.metastore.raft.ratis.replication.EntrySenders;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Linearizable reads at members that do not know of the last write yet. */
class StaleReadIT {
  @TempDir private Path temp;

  @Test
  void aReplacedLeaderAnswersNoReadFromItsOldData() throws Exception {
    try (TestCluster cluster = TestCluster.startWithLastingLeader(temp, "memory", 3)) {
      for (int round = 0; round < 2; round++) {
        String leader = cluster.leader();
        Node replaced = cluster.node(leader);
        Nodes.put(replaced, "key", "old");
        // The leader now knows that others have this commit index.
        assertEquals("old", value(Nodes.read(() -> read(replaced))));

        cluster.isolate(replaced);
        Nodes.put(cluster.node(cluster.other(leader)), "key", "new");
        try {
          assertEquals(
              "new", value(Nodes.get(read(replaced, Duration.ofSeconds(2)))), "round " + round);
        } catch (ExecutionException refused) {
          // It has no majority to confirm that it leads.
        }

        cluster.heal();
        cluster.awaitReady();
      }
    }
  }

  @Test
  void aLeaderWithoutSendersToAQuorumRefusesAReadAtOnce() throws Exception {
    var reads = new LeaderReads(new EntrySenders(), id -> new CompletableFuture<>());
    try (TestCluster cluster = TestCluster.start(temp, "memory", 2)) {
      // Either may lead. The other one refuses for another reason.
      TestCluster.until(
          "the leader refuses",
          () ->
              cluster.nodes().stream().anyMatch(node -> refusal(reads, node).endsWith("changing")));
    }
  }

  private static String refusal(LeaderReads reads, Node node) {
    var own = new Confirmation(node.consensus().memberId(), node.consensus().term());
    return reads
        .next(((RaftNode) node).replication.ratis().division(), own)
        .handle((index, failure) -> String.valueOf(failure))
        .getNow("");
  }

  @Test
  void anOnlyVoterWaitsForAWriteThatALearnerHasAppliedFirst() throws Exception {
    var mayApply = new AtomicReference<>(CompletableFuture.<Void>completedFuture(null));
    try (TestCluster cluster = new TestCluster(temp, "memory")) {
      cluster.reserve("n1");
      Node voter =
          cluster.start("n1", new HookedProvider("memory", n -> mayApply.get().join(), () -> {}));
      cluster.awaitReady();
      Nodes.put(voter, "key", "old");
      MemberAddRequest.Builder add = MemberAddRequest.newBuilder().setIsLearner(true);
      add.addPeerURLs(cluster.reserve("n2").toString());
      Nodes.get(voter.cluster().memberAdd(add.build(), Nodes.TIMEOUT));
      Node learner = cluster.join("n2");
      Nodes.get(learner.ready());
      assertEquals("old", value(Nodes.read(() -> read(voter))));

      mayApply.set(new CompletableFuture<>());
      CompletableFuture<RangeResponse> read;
      try {
        Nodes.put(learner, "key", "new");
        read = read(voter);
      } finally {
        mayApply.get().complete(null);
      }
      assertEquals("new", value(Nodes.get(read)));
    }
  }

  @Test
  void theMemberWithAReadConfirmsTheLeaderUnlessItKnowsALaterTerm() throws Exception {
    try (TestCluster cluster = TestCluster.startWithLastingLeader(temp, "memory", 3)) {
      String name = cluster.leader();
      RaftNode leader = (RaftNode) cluster.node(name);
      long follower = cluster.node(cluster.other(name)).consensus().memberId();
      // From now on no other member answers it.
      cluster.isolate(leader);
      long term = leader.consensus().term();
      assertTrue(ReadIndexes.ask(leader.replication.ratis(), follower, term).isDone());
      assertTrue(ReadIndexes.ask(leader.replication.ratis(), follower, term - 1).isDone());
      assertFalse(ReadIndexes.ask(leader.replication.ratis(), follower, term + 1).isDone());
      assertFalse(ReadIndexes.ask(leader.replication.ratis(), 1, term).isDone(), "not a member");
      assertFalse(
          ReadIndexes.ask(leader.replication.ratis(), leader.consensus().memberId(), term).isDone(),
          "the leader counts once");
    }
  }

  private static CompletableFuture<RangeResponse> read(Node node) {
    return read(node, Nodes.TIMEOUT);
  }

  private static CompletableFuture<RangeResponse> read(Node node, Duration timeout) {
    RangeRequest key = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build();
    return node.store().range(key, timeout);
  }

  private static String value(RangeResponse response) {
    return response.getKvs(0).getValue().toStringUtf8();
  }
}
