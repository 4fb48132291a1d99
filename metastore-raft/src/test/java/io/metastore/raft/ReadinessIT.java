package io.metastore.raft;

import static io.metastore.raft.ClusterAuthIT.ROOT;
import static io.metastore.raft.ClusterAuthIT.refusal;
import static io.metastore.raft.Nodes.TIMEOUT;
import static io.metastore.raft.Nodes.get;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.error.ErrorCode;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberAddRequest;
import io.metastore.core.message.MemberListRequest;
import io.metastore.core.message.MemberPromoteRequest;
import io.metastore.raft.lifecycle.Readiness;
import io.metastore.raft.lifecycle.Startup;
import io.metastore.raft.ratis.peer.RatisIds;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When the store of a member counts as current, and when the member is ready. */
final class ReadinessIT {
  /** Far longer than a member waits for a leader before it considers its own store. */
  private static final Duration LEADER_MISSED = TestCluster.ELECTION.multipliedBy(5);

  @TempDir private Path temp;

  private static void stopAll(TestCluster cluster) {
    List.of("n1", "n2", "n3").forEach(cluster::stop);
  }

  /** Starts three members, and waits until each is ready. */
  private TestCluster ready() throws Exception {
    TestCluster cluster = TestCluster.start(temp, "memory", 3);
    for (Node node : cluster.nodes()) {
      get(node.ready());
    }
    return cluster;
  }

  @Test
  void aMemberWithItsWholeLogAppliedIsCurrentWithoutALeaderButNotReady() throws Exception {
    try (TestCluster cluster = ready()) {
      Nodes.put(cluster.node("n1"), "key", "value");
      stopAll(cluster);
      Node alone = cluster.start("n1");
      get(alone.whenCurrent(TIMEOUT));
      assertFalse(alone.ready().isDone());
      cluster.start("n2");
      get(alone.ready());
    }
  }

  @Test
  void aMemberThatNeverCaughtUpIsNotCurrentWithoutALeader() throws Exception {
    try (TestCluster cluster = ready()) {
      stopAll(cluster);
      Files.delete(cluster.data("n1").resolve(Startup.JOINED));
      Node alone = cluster.start("n1");
      assertEquals(ErrorCode.NO_LEADER, refusal(alone.whenCurrent(LEADER_MISSED)));
      CompletableFuture<Void> waiting = alone.whenCurrent(TIMEOUT);
      cluster.stop("n1");
      assertEquals(ErrorCode.STOPPED, refusal(waiting));
      assertEquals(ErrorCode.STOPPED, refusal(alone.ready()));
    }
  }

  @Test
  void aMemberWithCommandsThatItHasNotAppliedIsNotCurrent() throws Exception {
    try (TestCluster cluster = TestCluster.startWithLastingLeader(temp, "memory", 3)) {
      String name = cluster.leader();
      RaftNode leader = (RaftNode) cluster.node(name);
      // An entry of a member's start that is in flight at the cut would hold back the put.
      for (Node node : cluster.nodes()) {
        get(node.ready());
      }
      Nodes.put(leader, "key", "committed");
      cluster.isolate(leader);
      long before = leader.replication.log().lastIndex();
      var _ = Nodes.putAsync(leader, "key", "not committed");
      TestCluster.until("the entry", () -> leader.replication.log().lastIndex() > before);
      stopAll(cluster);
      Node alone = cluster.start(name);
      assertEquals(ErrorCode.NO_LEADER, refusal(alone.whenCurrent(Duration.ofSeconds(8))));
    }
  }

  @Test
  void aMemberThatAsksForASnapshotIsNotCurrentUntilItHasCaughtUp() throws Exception {
    try (TestCluster cluster = ready()) {
      String name = cluster.follower();
      RaftNode behind = (RaftNode) cluster.node(name);
      Path joined = cluster.data(name).resolve(Startup.JOINED);
      get(behind.ready());
      cluster.isolate(behind);
      TestCluster.until("no leader", () -> !behind.consensus().hasLeader());
      assertTrue(behind.whenCurrent(TIMEOUT).isDone(), "a member that is only cut off");
      var role = RoleInfoProto.newBuilder();
      role.getFollowerInfoBuilder()
          .getLeaderInfoBuilder()
          .setId(
              RatisIds.raftPeer(1, cluster.reserve("nobody").getAuthority(), false)
                  .getRaftPeerProto());
      var events = behind.replication.ratis().division().getStateMachine().followerEvent();
      var _ = events.notifyInstallSnapshotFromLeader(role.build(), TermIndex.INITIAL_VALUE);
      CompletableFuture<Void> waiting = behind.whenCurrent(TIMEOUT);
      TestCluster.until("a restart would not trust the store", () -> Files.notExists(joined));
      assertFalse(waiting.isDone());
      cluster.heal();
      get(waiting);
      TestCluster.until("it has caught up again", () -> Files.exists(joined));
      behind.views.distrust(true);
      assertEquals(ErrorCode.CORRUPT, refusal(behind.whenCurrent(TIMEOUT)));
    }
  }

  @Test
  void aLearnerThatIsReadyHasTheDataAndItsNameAndCanBePromoted() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 1)) {
      Node first = cluster.node("n1");
      long revision = 0;
      for (int i = 0; i < 20; i++) {
        revision = Nodes.put(first, "key", "value " + i);
      }
      MemberAddRequest add =
          MemberAddRequest.newBuilder()
              .addPeerURLs(cluster.reserve("n2").toString())
              .setIsLearner(true)
              .build();
      long id = get(first.cluster().memberAdd(add, TIMEOUT)).getMember().getID();
      Node learner = cluster.join("n2");
      get(learner.ready());
      assertEquals(revision, learner.storeStatistics().revision());
      List<Member> members =
          get(learner.cluster().memberList(MemberListRequest.getDefaultInstance(), TIMEOUT))
              .getMembersList();
      assertTrue(members.stream().anyMatch(member -> member.getName().equals("n2")));
      MemberPromoteRequest promote = MemberPromoteRequest.newBuilder().setID(id).build();
      assertEquals(2, get(first.cluster().memberPromote(promote, TIMEOUT)).getMembersCount());
    }
  }

  @Test
  void aMemberAcceptsNoTokenThatItFindsWhileItCatchesUp() throws Exception {
    try (TestCluster cluster = ready()) {
      ClusterAuthIT.enable(cluster.node("n1"));
      cluster.stop("n3");
      cluster.awaitReady();
      String old = ClusterAuthIT.token(cluster.node("n1"));
      Node back = cluster.start("n3");
      get(back.whenCurrent(TIMEOUT));
      assertEquals(ErrorCode.INVALID_AUTH_TOKEN, refusal(back.auth().identify(old)));
      String fresh = ClusterAuthIT.token(cluster.node("n1"));
      assertEquals(ROOT, Nodes.read(() -> back.auth().identify(fresh)));
    }
  }

  @Test
  void theLagOfAMemberGrowsWhileItIsCutOffAndEndsWithTheNextBarrier() throws Exception {
    try (TestCluster cluster = ready()) {
      RaftNode cutOff = (RaftNode) cluster.node(cluster.follower());
      Readiness readiness = cutOff.replication.readiness();
      cluster.isolate(cutOff);
      TestCluster.until("a lag", () -> readiness.state().entryAgeNanos() > 0);
      cluster.heal();
      TestCluster.until("no lag", () -> readiness.state().entryAgeNanos() == 0);
    }
  }

  @Test
  void aProgramsCallWaitsUntilTheStoreIsTrustedAgain() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 1)) {
      RaftNode alone = (RaftNode) cluster.node("n1");
      get(alone.ready());
      alone.views.distrust(true);
      CompletableFuture<Void> waiting = alone.programGate.whenAtPresent();
      var read =
          alone.programGate.pass(true, Duration.ofMillis(100), left -> CompletableFuture.allOf());
      assertEquals(ErrorCode.TIMEOUT, refusal(read));
      assertFalse(waiting.isDone());
      alone.views.distrust(false);
      get(waiting);
    }
  }
}
