package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;
import static io.metastore.raft.Nodes.get;
import static io.metastore.raft.Nodes.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.file.FileTrees;
import io.metastore.core.message.MemberRemoveRequest;
import io.metastore.core.message.MemberRemoveResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Removed members, which keep running while the others need their vote. */
class RemovedMemberIT {
  @TempDir private Path temp;

  private static CompletableFuture<MemberRemoveResponse> remove(Node through, Node gone) {
    return through
        .cluster()
        .memberRemove(
            MemberRemoveRequest.newBuilder().setID(gone.consensus().memberId()).build(), TIMEOUT);
  }

  @Test
  void theLeaderOfTwoStaysUntilTheOtherHasTakenOver() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 2)) {
      cluster.awaitPublished();
      String leads = cluster.leader();
      Node leader = cluster.node(leads);
      Node other = cluster.node(cluster.other(leads));
      CompletableFuture<Void> end = leader.terminated();
      CompletableFuture<MemberRemoveResponse> removal;
      try (HeldMember slow = HeldMember.failingAt(HeldMember.ASKED_TO_STAND, other)) {
        removal = remove(other, leader);
        TestCluster.until("leadership is offered again", () -> slow.times() > 1 || end.isDone());
        // On a busy machine the other may become the leader by itself.
        assertTrue(
            !end.isDone() || other.consensus().isLeader(), "it left the other without a majority");
      }
      get(removal);
      ClusterMembersIT.assertStopsAsRemoved(leader);
      put(other, "alone", "v");
    }
  }

  @Test
  void aFollowerRemovesTheLeaderOfThree() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 3)) {
      cluster.awaitPublished();
      String leads = cluster.leader();
      Node leader = cluster.node(leads);
      Node asked = cluster.node(cluster.other(leads));
      assertEquals(2, get(remove(asked, leader)).getMembersCount());
      ClusterMembersIT.assertStopsAsRemoved(leader);
      put(asked, "two left", "v");
    }
  }

  @Test
  void oneOfTwoStillVotesAfterACrashInTheMiddleOfItsRemoval() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp.resolve("members"), "memory", 2)) {
      cluster.awaitPublished();
      String leads = cluster.leader();
      String removed = cluster.other(leads);
      crashWhileRemoving(cluster, leads, removed);
      RaftNode waiting = (RaftNode) cluster.start(removed);
      awaitLeaderMissed(waiting.replication.ratis().division());
      // Meanwhile it can be stopped and started again like any other member.
      cluster.stop(removed);
      get(waiting.terminated());
      Node back = cluster.start(removed);
      Node left = cluster.start(leads);
      assertTrue(left.awaitReady(TIMEOUT));
      ClusterMembersIT.assertStopsAsRemoved(back);
      put(left, "alone", "v");
    }
  }

  @Test
  void oneThatWasDownMeanwhileStopsWhenItIsBack() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 3)) {
      cluster.awaitPublished();
      String down = cluster.follower();
      Node gone = cluster.node(down);
      cluster.stop(down);
      get(remove(cluster.nodes().getFirst(), gone));
      ClusterMembersIT.assertStopsAsRemoved(cluster.start(down));
    }
  }

  /** Waits until a follower has lost its leader and has decided whether to become a candidate. */
  static void awaitLeaderMissed(RaftServer.Division division) throws Exception {
    synchronized (division) {
      FollowerStateIT.awaitBlocked(division);
    }
    TestCluster.until(
        "it has decided",
        () -> !FollowerStateIT.state(division).equals(Optional.of(Thread.State.BLOCKED)));
  }

  /** Crashes both members of a cluster in the middle of the removal of one. */
  private void crashWhileRemoving(TestCluster cluster, String leads, String removed)
      throws Exception {
    RaftServer.Division leader = ((RaftNode) cluster.node(leads)).replication.ratis().division();
    RaftServer.Division gone = ((RaftNode) cluster.node(removed)).replication.ratis().division();
    Path copies = Files.createDirectory(temp.resolve("copies"));
    CompletableFuture<MemberRemoveResponse> removal;
    try (HeldMember half =
        HeldMember.at(
            HeldMember.ENTRIES_TAKEN,
            cluster.node(removed),
            () -> !gone.getRaftConf().getPreviousPeers().isEmpty())) {
      removal = remove(cluster.node(leads), cluster.node(removed));
      TestCluster.until(
          "the change is in both logs",
          () -> half.times() > 0 && isFlushed(leader) && isFlushed(gone));
      for (String name : List.of(leads, removed)) {
        DataCopies.copy(cluster.data(name), copies.resolve(name));
      }
    }
    get(removal);
    for (String name : List.of(leads, removed)) {
      cluster.stop(name);
      FileTrees.delete(cluster.data(name));
      DataCopies.copy(copies.resolve(name), cluster.data(name));
    }
  }

  static boolean isFlushed(RaftServer.Division division) {
    return division.getRaftLog().getFlushIndex() >= division.getRaftConf().getLogEntryIndex();
  }
}
