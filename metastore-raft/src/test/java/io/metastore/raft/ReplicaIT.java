package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;
import static io.metastore.raft.Nodes.get;
import static io.metastore.raft.TestCluster.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.file.FileTrees;
import io.metastore.core.message.AlarmMember;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberAddRequest;
import io.metastore.core.message.MemberPromoteRequest;
import io.metastore.core.message.MemberRemoveRequest;
import io.metastore.core.message.MoveLeaderRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.raft.lifecycle.Startup;
import io.metastore.raft.membership.ClusterLog;
import io.metastore.raft.options.DivergenceOptions;
import io.metastore.raft.options.MaintenanceOptions;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.RemovedException;
import io.metastore.raft.options.StartException;
import io.metastore.raft.ratis.RatisMembership;
import io.metastore.raft.testing.TestHooks;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Replicas beside voters in this JVM. */
final class ReplicaIT {
  @TempDir private Path temp;

  @Test
  void replicasJoinAtOnceBesideALearnerAndNeverVote() throws Exception {
    try (TestCluster cluster = TestCluster.startForReplicas(temp, 1)) {
      Node voter = cluster.node("n1");
      Nodes.put(voter, "before", "1");
      long learner = addLearner(voter, cluster.reserve("learner"));
      List<FutureTask<Node>> starts = new ArrayList<>();
      for (int i = 0; i < 6; i++) {
        NodeOptions options = cluster.replica("r" + i);
        starts.add(new FutureTask<>(() -> Node.start(options)));
      }
      starts.forEach(start -> Thread.ofPlatform().start(start));
      for (int i = 0; i < starts.size(); i++) {
        get(cluster.adopt("r" + i, starts.get(i).get()).ready());
      }

      Node replica = cluster.node("r0");
      Nodes.put(replica, "through", "2");
      assertEquals(List.of("before", "through"), Nodes.keys(cluster.node("r5")));
      assertEquals(6, replicas(voter).size());
      assertTrue(replica.isReplica() && replica.consensus().learner());
      var promote = MemberPromoteRequest.newBuilder().setID(id(replica)).build();
      assertRefused(ErrorCode.MEMBER_IS_REPLICA, replica.cluster().memberPromote(promote, TIMEOUT));
      var move = MoveLeaderRequest.newBuilder().setTargetID(id(replica)).build();
      assertRefused(ErrorCode.BAD_LEADER_TRANSFEREE, voter.cluster().moveLeader(move, TIMEOUT));
      remove(voter, learner);
      assertNotEquals(0, addLearner(voter, cluster.reserve("next")), "replicas do not count");

      remove(replica, id(replica));
      assertInstanceOf(
          RemovedException.class,
          assertThrows(ExecutionException.class, () -> get(replica.terminated())).getCause());
    }
  }

  @Test
  void aReplicaConfirmsNoReadGetsOnlyCommittedEntriesAndFollowsTheNextLeader() throws Exception {
    try (TestCluster cluster = TestCluster.startForReplicas(temp, 3)) {
      RaftNode replica = (RaftNode) cluster.startReplica("r");
      Nodes.put(replica, "old", "1");
      String name = cluster.leader();
      RaftNode leader = (RaftNode) cluster.node(name);
      List<Node> majority =
          cluster.nodes().stream().filter(n -> !n.equals(leader) && !n.isReplica()).toList();
      Set<Long> others = Set.of(id(majority.get(0)), id(majority.get(1)));
      ((TestHooks) leader).ignore(others);
      ((TestHooks) replica).ignore(others);
      majority.forEach(node -> ((TestHooks) node).ignore(Set.of(id(leader), id(replica))));

      var _ = Nodes.putAsync(leader, "uncommitted", "2");
      RangeRequest read = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("old")).build();
      var linearizable = replica.store().range(read, Duration.ofMillis(500));
      assertThrows(ExecutionException.class, () -> get(linearizable));
      until("the replica knows no leader", () -> !replica.consensus().hasLeader());
      until(
          "it has only committed entries",
          () -> replica.replication.log().lastIndex() <= replica.consensus().committedIndex());
      var serializable = read.toBuilder().setSerializable(true).build();
      assertEquals(1, get(replica.store().range(serializable, TIMEOUT)).getCount());

      cluster.stop(name);
      cluster.heal();
      Nodes.put(majority.getFirst(), "new", "3");
      assertTrue(Nodes.keys(replica).contains("new"));
    }
  }

  @Test
  @SuppressWarnings("try") // The replica is only held.
  void aReplicaThatTakesNoEntryHoldsUpNoChangeAndPinsNoLog() throws Exception {
    try (TestCluster cluster = TestCluster.startForReplicas(temp, 1)) {
      RaftNode voter = (RaftNode) cluster.node("n1");
      NodeOptions options = cluster.replica("r");
      long id = addLearner(voter, cluster.peerUrl("r"));
      Node replica;
      try (HeldMember held = HeldMember.at(HeldMember.ENTRIES_RECEIVED, id, () -> true)) {
        replica = cluster.adopt("r", Node.start(options));
        until("it is in the configuration", () -> isSettledWith(voter, 2));
        remove(voter, id(cluster.startReplica("other")));
        Nodes.put(voter, "key", "1");
        long stored = Nodes.storedIndex(voter);
        assertTrue(voter.replication.log().lowestCommitIndex() >= stored);
      }
      assertEquals(id, id(replica), "it has the place of the learner");
      assertEquals(List.of("key"), Nodes.keys(replica));
      until("it answers", () -> voter.followers().getOrDefault(id, false));
      assertEquals(Long.MAX_VALUE, voter.replication.log().lowestMatchIndexOfActiveFollowers());
    }
  }

  @Test
  void aReplicaThatWasAwayCatchesUpByTheLogOrBySnapshot() throws Exception {
    try (TestCluster cluster = TestCluster.startForReplicas(temp, 1)) {
      RaftNode voter = (RaftNode) cluster.node("n1");
      long id = id(cluster.startReplica("r"));
      cluster.stop("r");
      Nodes.put(voter, "a", "1");
      Nodes.put(voter, "b", "2");
      // Ratis would keep the segment with its next entry in memory.
      var info = voter.replication.ratis().division().getInfo();
      until(
          "the leader gives up its position",
          () -> info.getFollowerNextIndices()[0] >= voter.consensus().committedIndex());
      assertEquals(List.of("a", "b"), Nodes.keys(cluster.startReplica("r")));
      assertEquals(List.of(), cluster.figures("r").snapshots());

      cluster.stop("r");
      Nodes.put(voter, "c", "3");
      // A start begins a segment, so that the earlier ones can be purged.
      cluster.stop("n1");
      Node restarted = cluster.start("n1");
      Nodes.put(ready(restarted), "d", "4");
      Nodes.flushAndPurge(restarted);
      var log = ((RaftNode) restarted).replication.ratis().division().getRaftLog();
      until("the log is purged", () -> log.getStartIndex() > 0);
      Node replica = cluster.startReplica("r");
      assertEquals(List.of("a", "b", "c", "d"), Nodes.keys(replica));
      assertFalse(cluster.figures("r").snapshots().isEmpty());
      assertEquals(id, id(replica));
    }
  }

  @Test
  void aReplicaThatIsCutOffRefusesWhatNeedsTheLeaderUntilItHasCaughtUp() throws Exception {
    try (TestCluster cluster = TestCluster.startForReplicas(temp, 1)) {
      Node voter = cluster.node("n1");
      Nodes.put(voter, "key", "1");
      NodeOptions impatient = Nodes.withRequestTimeout(cluster.replica("r"), Duration.ofMillis(2));
      Node replica = ready(cluster.adopt("r", Node.start(impatient)));
      RangeRequest read = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build();

      cluster.stop("n1");
      assertRefused(ErrorCode.NO_LEADER, replica.store().range(read, TIMEOUT));
      until("it is far behind", replica::isFarBehind);
      assertTrue(replica.replicaLag().isPositive());
      assertTrue(replica.store().range(read, TIMEOUT).isCompletedExceptionally(), "at once");
      assertRefused(ErrorCode.NO_LEADER, Nodes.putAsync(replica, "refused", "2"));
      get(replica.whenCurrent(TIMEOUT));
      var serializable = read.toBuilder().setSerializable(true).build();
      assertEquals(1, get(replica.store().range(serializable, TIMEOUT)).getCount());

      // Without the record of its join, it must not authorise clients by its store.
      cluster.stop("r");
      Files.deleteIfExists(cluster.data("r").resolve(Startup.JOINED));
      Node restarted = cluster.adopt("r", Node.start(impatient));
      until("it is far behind again", restarted::isFarBehind);
      assertTrue(restarted.whenCurrent(TIMEOUT).isCompletedExceptionally(), "at once");

      assertEquals(List.of("key"), Nodes.keys(ready(cluster.start("n1"))));
      until("it has caught up", () -> !restarted.isFarBehind() && restarted.replicaLag().isZero());
      get(restarted.ready());
    }
  }

  @Test
  void aReplicaGivesNoStaleAnswerAfterItsVoterHasStartedOnAnOlderCopy() throws Exception {
    try (TestCluster cluster = TestCluster.startForReplicas(temp, 1)) {
      RaftNode replica = (RaftNode) cluster.startReplica("r");
      cluster.awaitPublished();
      Path copy = temp.resolve("copy");
      DataCopies.copy(cluster.data("n1"), copy);
      for (int i = 0; i < 8; i++) {
        Nodes.put(replica, "lost", "1");
      }
      long end = replica.consensus().committedIndex();
      empty(cluster, "n1");
      Files.move(copy, cluster.data("n1"));
      Node voter = ready(cluster.start("n1"));

      // The last read index is the end of the replica's log.
      while (voter.consensus().committedIndex() < end) {
        Nodes.put(voter, "new", "2");
        var passed = replica.replication.log().readIndex().handle((done, why) -> why == null);
        if (get(passed.completeOnTimeout(false, 1, TimeUnit.SECONDS))) {
          assertEquals(List.of("new"), Nodes.keys(replica));
        }
      }
      OtherHistoryIT.assertStops(replica);
      remove(voter, id(replica));
      assertEquals(List.of("new"), Nodes.keys(cluster.startReplica("next")));
    }
  }

  @Test
  void anEmptyReplicaReturnsUnderItsNameOrItsUrl() throws Exception {
    try (TestCluster cluster = TestCluster.startForReplicas(temp, 1)) {
      Node voter = cluster.node("n1");
      long id = id(cluster.startReplica("r"));
      Nodes.put(voter, "key", "1");

      empty(cluster, "r");
      assertEquals(id, id(cluster.startReplica("r")), "same name and URL");
      assertEquals(List.of("key"), Nodes.keys(cluster.node("r")));

      empty(cluster, "r");
      URI moved = cluster.reserve("r");
      assertEquals(List.of("key"), Nodes.keys(cluster.startReplica("r")));
      assertEquals(List.of("r " + moved), replicas(voter));

      empty(cluster, "r");
      cluster.rename("r", "renamed");
      assertEquals(List.of("key"), Nodes.keys(cluster.startReplica("renamed")));
      assertEquals(List.of("renamed " + moved), replicas(voter));
    }
  }

  @Test
  void aMemberKeepsItsRoleUnlessItIsForcedIntoANewCluster() throws Exception {
    try (TestCluster cluster = TestCluster.startForReplicas(temp, 1)) {
      Nodes.put(cluster.startReplica("r"), "key", "1");
      cluster.stop("r");
      assertNotStarted("is a replica", () -> cluster.start("r"));
      cluster.stop("n1");
      assertNotStarted("is no replica", () -> cluster.startReplica("n1"));

      Node forced = ready(cluster.startForced("r"));
      assertEquals(List.of("key"), Nodes.keys(forced));
      assertEquals(List.of(), replicas(forced));
      assertFalse(forced.isReplica() || forced.consensus().learner());
    }
  }

  @Test
  void onlyTheQuotaOfTheLeaderRaisesAnAlarm() throws Exception {
    try (TestCluster cluster = TestCluster.startForReplicas(temp, 1)) {
      cluster.maintain(
          new MaintenanceOptions(Duration.ZERO, 0, 1, false, DivergenceOptions.DEFAULT));
      Node replica = cluster.startReplica("r");
      Nodes.put(replica, "small", "1");
      cluster.stop("n1");
      cluster.maintain(
          new MaintenanceOptions(Duration.ZERO, 0, 100_000, false, DivergenceOptions.DEFAULT));
      Node voter = ready(cluster.start("n1"));
      cluster.awaitReady();
      assertEquals(List.of(), replica.store().alarms());

      // Random, because the quota counts the space that a value takes when it is packed.
      byte[] large = new byte[150_000];
      new Random(1).nextBytes(large);
      Nodes.put(replica, "large", Base64.getEncoder().encodeToString(large));
      until("an alarm is raised", () -> !replica.store().alarms().isEmpty());
      assertEquals(
          List.of(id(voter)),
          replica.store().alarms().stream().map(AlarmMember::getMemberID).toList());
      assertRefused(ErrorCode.NO_SPACE, Nodes.putAsync(replica, "more", "2"));
    }
  }

  private static Node ready(Node node) throws Exception {
    get(node.ready());
    return node;
  }

  private static long id(Node node) {
    return node.consensus().memberId();
  }

  private static void empty(TestCluster cluster, String name) throws Exception {
    cluster.stop(name);
    FileTrees.delete(cluster.data(name));
  }

  private static long addLearner(Node node, URI url) throws Exception {
    var add = MemberAddRequest.newBuilder().setIsLearner(true).addPeerURLs(url.toString());
    return get(node.cluster().memberAdd(add.build(), TIMEOUT)).getMember().getID();
  }

  private static void remove(Node node, long id) throws Exception {
    get(node.cluster().memberRemove(MemberRemoveRequest.newBuilder().setID(id).build(), TIMEOUT));
  }

  /** Returns the name and the peer URL of each replica. */
  private static List<String> replicas(Node node) throws Exception {
    return Nodes.members(node).stream()
        .filter(Member::getMetastoreReplica)
        .map(member -> member.getName() + " " + member.getPeerURLs(0))
        .toList();
  }

  private static boolean isSettledWith(RaftNode node, int members) {
    ClusterLog.Configuration now = new RatisMembership(node.replication.ratis()).configuration();
    return now.settled() && now.members().size() == members;
  }

  private static void assertRefused(ErrorCode code, CompletableFuture<?> call) {
    Throwable failure = assertThrows(ExecutionException.class, () -> get(call)).getCause();
    assertEquals(code, assertInstanceOf(MetastoreException.class, failure).code());
  }

  private static void assertNotStarted(String reason, Executable start) {
    StartException refusal = assertThrows(StartException.class, start);
    assertTrue(refusal.toString().contains(reason), refusal::toString);
  }
}
