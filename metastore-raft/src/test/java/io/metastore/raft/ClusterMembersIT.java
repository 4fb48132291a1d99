package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;
import static io.metastore.raft.Nodes.get;
import static io.metastore.raft.Nodes.keys;
import static io.metastore.raft.Nodes.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.file.FileTrees;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberAddRequest;
import io.metastore.core.message.MemberPromoteRequest;
import io.metastore.core.message.MemberRemoveRequest;
import io.metastore.core.message.MemberUpdateRequest;
import io.metastore.core.message.MoveLeaderRequest;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.membership.ClusterLog;
import io.metastore.raft.options.RemovedException;
import io.metastore.raft.options.StartException;
import io.metastore.raft.ratis.RatisMembership;
import io.metastore.support.Incompressible;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members that are added, removed and changed. */
class ClusterMembersIT {
  @TempDir private Path temp;

  static Member add(Node node, URI peerUrl, boolean learner) throws Exception {
    return get(node.cluster()
            .memberAdd(
                MemberAddRequest.newBuilder()
                    .addPeerURLs(peerUrl.toString())
                    .setIsLearner(learner)
                    .build(),
                TIMEOUT))
        .getMember();
  }

  private static ErrorCode refusal(CompletableFuture<?> call) {
    ExecutionException thrown =
        assertThrows(
            ExecutionException.class, () -> call.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    return assertInstanceOf(MetastoreException.class, thrown.getCause()).code();
  }

  /** Promotes a learner as soon as it has the log. */
  static void awaitPromoted(Node through, MemberPromoteRequest promote)
      throws InterruptedException {
    TestCluster.until(
        "it is promoted",
        () ->
            through
                .cluster()
                .memberPromote(promote, TIMEOUT)
                .handle((promoted, failure) -> failure == null)
                .join());
  }

  private static void remove(Node through, Node gone) throws Exception {
    get(
        through
            .cluster()
            .memberRemove(
                MemberRemoveRequest.newBuilder().setID(gone.consensus().memberId()).build(),
                TIMEOUT));
  }

  static void assertStopsAsRemoved(Node node) {
    ExecutionException end =
        assertThrows(
            ExecutionException.class,
            () -> node.terminated().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    assertInstanceOf(RemovedException.class, end.getCause());
    assertTrue(end.toString().contains("was removed from cluster"), end::toString);
  }

  @Test
  @DisplayName("80: a member has no name before it runs")
  void aMemberIsAddedBeforeItRunsAndThenTakesPart() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 1)) {
      Node first = cluster.node("n1");
      put(first, "before", "v");
      Member added = add(first, cluster.reserve("n2"), false);
      assertEquals("", added.getName());
      // The new member has no vote before it runs, so writes continue.
      put(first, "between", "v");
      Node second = cluster.join("n2");
      assertTrue(second.awaitReady(TIMEOUT));
      assertEquals(added.getID(), second.consensus().memberId());
      assertEquals(List.of("before", "between"), keys(second));
      put(second, "through-it", "v");
      TestCluster.until("both vote", () -> Nodes.voters(first) == 2);
      // Without its name in the table, the second member counts as one that was never started.
      cluster.awaitPublished();
      add(second, cluster.reserve("n3"), false);
      assertTrue(cluster.join("n3").awaitReady(TIMEOUT));
      TestCluster.until("three vote", () -> Nodes.voters(first) == 3);
      RaftClusterIT.assertEqualHashes(cluster);
    }
  }

  @Test
  @DisplayName("80: there is one learner, which is promoted once it has the log")
  void aLearnerHasNoVoteUntilItIsPromoted() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 1)) {
      Node first = cluster.node("n1");
      put(first, "k", "v");
      long id = add(first, cluster.reserve("n2"), true).getID();
      MemberPromoteRequest promote = MemberPromoteRequest.newBuilder().setID(id).build();
      assertEquals(
          ErrorCode.LEARNER_NOT_READY, refusal(first.cluster().memberPromote(promote, TIMEOUT)));
      TestCluster.until(
          "the refusal is counted",
          () -> cluster.figures("n1").notPromoted().contains(ErrorCode.LEARNER_NOT_READY));
      assertEquals(
          ErrorCode.TOO_MANY_LEARNERS,
          refusal(
              first
                  .cluster()
                  .memberAdd(
                      MemberAddRequest.newBuilder()
                          .addPeerURLs("http://127.0.0.1:1")
                          .setIsLearner(true)
                          .build(),
                      TIMEOUT)));
      Node second = cluster.join("n2");
      TestCluster.until("it learns", () -> second.consensus().learner());
      assertEquals(1, Nodes.voters(first));
      TestCluster.until("it knows the leader", () -> second.consensus().hasLeader());
      TestCluster.until("it has the key", () -> second.storeStatistics().keys() == 1);
      cluster.awaitPublished();
      // The log is so short that a learner without the last entry lacks more than a tenth of it.
      awaitPromoted(first, promote);
      TestCluster.until("it votes", () -> !second.consensus().learner());
      assertTrue(second.awaitReady(TIMEOUT));
      assertEquals(List.of("k"), keys(second));
      assertEquals(2, Nodes.voters(first));
      assertEquals(1, cluster.figures("n1").promoted());
      assertEquals(
          ErrorCode.MEMBER_NOT_LEARNER, refusal(second.cluster().memberPromote(promote, TIMEOUT)));
    }
  }

  @Test
  void aChangeThatMeetsADeposedLeaderGoesToTheNextOne() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 3)) {
      cluster.awaitPublished();
      String deposed = cluster.leader();
      cluster.isolate(cluster.node(deposed));
      MemberAddRequest fourth =
          MemberAddRequest.newBuilder().addPeerURLs("http://127.0.0.1:1").build();
      CompletableFuture<?> change = cluster.node(deposed).cluster().memberAdd(fourth, TIMEOUT);
      // Needs a new leader, of which the old one does not know yet.
      put(cluster.node(cluster.other(deposed)), "k", "v");
      cluster.heal();
      get(change);
    }
  }

  @Test
  void aNewMemberThatDoesNotAnswerHoldsUpNoOtherChangeUnderLoad() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 1);
        TaskScope load = TaskScope.open("load")) {
      Node first = cluster.node("n1");
      load.forkPlatform(
          "writer",
          () -> {
            while (!Thread.currentThread().isInterrupted()) {
              put(first, "load", "v");
            }
          });
      ClusterLog log = new RatisMembership(((RaftNode) first).replication.ratis());
      ClusterLog.Configuration now = log.configuration();
      List<Member> more = new ArrayList<>(now.members());
      more.add(
          Member.newBuilder()
              .setID(99)
              .addPeerURLs("http://127.0.0.1:1")
              .setIsLearner(true)
              .build());
      log.change(now, more);

      add(first, cluster.reserve("n2"), false);
      assertTrue(cluster.join("n2").awaitReady(TIMEOUT));
      load.cancel();
    }
  }

  @Test
  void aRemovedMemberStopsAlsoWhenItLedOrAskedForIt() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 3)) {
      put(cluster.node("n1"), "k", "v");
      cluster.awaitPublished();
      String first = cluster.leader();
      Node leader = cluster.node(first);
      remove(leader, leader);
      assertStopsAsRemoved(leader);
      cluster.forget(first);
      put(cluster.nodes().getFirst(), "k2", "v");
      String second = cluster.follower();
      Node follower = cluster.node(second);
      remove(follower, follower);
      assertStopsAsRemoved(follower);
      cluster.forget(second);
      Node last = cluster.nodes().getFirst();
      put(last, "k3", "v");
      assertEquals(List.of("k", "k2", "k3"), keys(last));
      assertEquals(
          ErrorCode.MEMBER_NOT_ENOUGH_STARTED,
          refusal(
              last.cluster()
                  .memberRemove(
                      MemberRemoveRequest.newBuilder().setID(last.consensus().memberId()).build(),
                      TIMEOUT)));
    }
  }

  @Test
  @DisplayName("80: of two removals that together cost the majority one is refused")
  void twoRemovalsAtOnceAreCheckedOneAfterTheOther() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 3)) {
      cluster.awaitPublished();
      Node leader = cluster.node(cluster.leader());
      add(leader, cluster.reserve("n4"), false);
      List<CompletableFuture<Boolean>> removals = new ArrayList<>();
      for (Node node : cluster.nodes()) {
        if (!node.equals(leader)) {
          removals.add(
              leader
                  .cluster()
                  .memberRemove(
                      MemberRemoveRequest.newBuilder().setID(node.consensus().memberId()).build(),
                      TIMEOUT)
                  .handle((removed, failure) -> failure == null));
        }
      }
      int removed = 0;
      for (CompletableFuture<Boolean> removal : removals) {
        removed += get(removal) ? 1 : 0;
      }
      // Without both, the leader would be one of two members, and the other has never run.
      assertEquals(1, removed);
    }
  }

  @Test
  void aMemberWhoseDataIsLostIsReplaced() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 3)) {
      cluster.awaitPublished();
      String lost = cluster.follower();
      Node gone = cluster.node(lost);
      put(gone, "k", "v");
      cluster.stop(lost);
      Node left = cluster.nodes().getFirst();
      remove(left, gone);
      FileTrees.delete(cluster.data(lost));
      long id = add(left, cluster.peerUrl(lost), false).getID();
      Node again = cluster.join(lost);
      assertTrue(again.awaitReady(TIMEOUT));
      assertEquals(id, again.consensus().memberId());
      assertEquals(List.of("k"), keys(again));
      TestCluster.until("three vote", () -> Nodes.voters(left) == 3);
    }
  }

  @Test
  void aMemberThatLostItsDataCatchesUpAlsoWhenNobodyWrites() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 3)) {
      cluster.awaitPublished();
      String lost = cluster.follower();
      // More than one request of the leader has room for.
      List<String> written = List.of("a", "b", "c", "d", "e", "f", "g");
      for (String key : written) {
        put(cluster.node(lost), key, Incompressible.text(1_000_000));
      }
      // Or the loss of one could cost the only other copy than the leader's.
      TestCluster.until(
          "all have all keys",
          () ->
              cluster.nodes().stream()
                  .allMatch(node -> node.storeStatistics().keys() == written.size()));
      cluster.stop(lost);
      FileTrees.delete(cluster.data(lost));
      // With its old options, as a member of a new cluster.
      Node again = cluster.start(lost);
      assertTrue(again.awaitReady(TIMEOUT));
      assertEquals(written, keys(again));
    }
  }

  @Test
  void aMemberThatMovesToAnotherPeerUrlIsReachedThere() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 3)) {
      cluster.awaitPublished();
      String moving = cluster.leader();
      long id = cluster.node(moving).consensus().memberId();
      URI before = cluster.peerUrl(moving);
      URI after = cluster.reserve(moving);
      assertNotEquals(before, after);
      get(
          cluster
              .node(moving)
              .cluster()
              .memberUpdate(
                  MemberUpdateRequest.newBuilder().setID(id).addPeerURLs(after.toString()).build(),
                  TIMEOUT));
      cluster.stop(moving);
      String staying = cluster.leader();
      put(cluster.node(staying), "while-it-moves", "v");
      Node moved = cluster.start(moving);
      assertTrue(moved.awaitReady(TIMEOUT));
      assertEquals(List.of("while-it-moves"), keys(moved));
      // Now two members are left, so each write needs the moved one.
      cluster.stop(cluster.other(moving, cluster.leader()));
      put(cluster.node(moving), "with-it", "v");
      put(cluster.nodes().getFirst(), "with-it-2", "v");
    }
  }

  @Test
  @DisplayName("79, 86: only the leader hands over, to a member that exists; no header is returned")
  void leadershipIsHandedOverByTheLeaderAlone() throws Exception {
    try (TestCluster cluster = TestCluster.startWithLastingLeader(temp, "memory", 3)) {
      String leads = cluster.leader();
      Node leader = cluster.node(leads);
      Node heir = cluster.node(cluster.other(leads));
      MoveLeaderRequest move =
          MoveLeaderRequest.newBuilder().setTargetID(heir.consensus().memberId()).build();
      assertEquals(ErrorCode.NOT_LEADER, refusal(heir.cluster().moveLeader(move, TIMEOUT)));
      assertEquals(
          ErrorCode.BAD_LEADER_TRANSFEREE,
          refusal(
              leader
                  .cluster()
                  .moveLeader(MoveLeaderRequest.newBuilder().setTargetID(7).build(), TIMEOUT)));
      assertFalse(get(leader.cluster().moveLeader(move, TIMEOUT)).hasHeader());
      TestCluster.until("the heir leads", () -> heir.consensus().isLeader());
      put(leader, "k", "v");
    }
  }

  @Test
  void joiningWithoutBeingAddedIsRefused() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 1)) {
      URI reserved = cluster.reserve("n2");
      StartException refused = assertThrows(StartException.class, () -> cluster.join("n2"));
      assertTrue(refused.toString().contains("add this member first"), refused::toString);
      assertTrue(refused.toString().contains(reserved.toString()), refused::toString);
    }
  }
}
