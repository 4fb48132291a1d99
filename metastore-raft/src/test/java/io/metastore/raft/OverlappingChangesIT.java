package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;
import static io.metastore.raft.Nodes.get;
import static io.metastore.raft.Nodes.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metastore.core.message.Member;
import io.metastore.core.message.MemberCommand;
import io.metastore.core.message.MemberListRequest;
import io.metastore.core.message.MemberRemoveRequest;
import io.metastore.core.message.MoveLeaderRequest;
import io.metastore.core.message.Proposal;
import io.metastore.raft.ratis.RatisMembership;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes of the members while an earlier change is not complete. */
@Execution(ExecutionMode.CONCURRENT)
class OverlappingChangesIT {
  private static final String SLOW = "slow";

  @TempDir private Path temp;

  @ParameterizedTest(name = "a learner: {0}")
  @ValueSource(booleans = {true, false})
  void aMemberThatCatchesUpHoldsUpNoOtherChange(boolean learner) throws Exception {
    try (TestCluster cluster = TestCluster.startWithLastingLeader(temp, "memory", 3)) {
      String former = cluster.leader();
      Node heir = cluster.node(cluster.other(former));
      long slow = add(cluster, learner);
      try (HeldMember held = HeldMember.at(HeldMember.ENTRIES_RECEIVED, slow, () -> true)) {
        join(cluster, held);
        // Ratis would wait for the new member before either change.
        TestCluster.until(
            "it is in the configuration",
            () -> ((RaftNode) heir).replication.ratis().address(slow).isPresent());
        var move = MoveLeaderRequest.newBuilder().setTargetID(id(heir)).build();
        get(cluster.node(former).cluster().moveLeader(move, TIMEOUT));
        get(remove(heir, id(cluster.node(former)), TIMEOUT));
        cluster.stop(former);

        put(heir, "without", "the removed voter");
        assertFalse(cluster.node(SLOW).ready().isDone());
      }
      get(cluster.node(SLOW).ready());
      assertEquals(learner ? 2 : 3, Nodes.voters(heir));
    }
  }

  @Test
  void aVoterThatIsRemovedWhileItCatchesUpNeverGetsAVote() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 1)) {
      Node first = cluster.node("n1");
      long slow = add(cluster, false);
      try (HeldMember held = HeldMember.at(HeldMember.ENTRIES_RECEIVED, slow, () -> true)) {
        join(cluster, held);
        get(remove(first, slow, TIMEOUT));
      }
      ClusterMembersIT.assertStopsAsRemoved(cluster.node(SLOW));
      put(first, "as", "before");
      assertEquals(1, Nodes.voters(first));
    }
  }

  @Test
  void aVoterIsListedUntilItsRemovalIsInForceAndNoRemovalOvertakesIt() throws Exception {
    try (TestCluster cluster = TestCluster.startWithLastingLeader(temp, "memory", 3)) {
      cluster.awaitPublished();
      String leads = cluster.leader();
      RaftNode leader = (RaftNode) cluster.node(leads);
      String leaves = cluster.other(leads);
      String stays = cluster.other(leads, leaves);
      long stopped = id(cluster.node(stays));
      cluster.stop(stays);
      List<String> all = names(leader);
      // Past the leader's checks, as if the other follower had crashed just after them.
      var removal = MemberCommand.newBuilder().setRemove(id(cluster.node(leaves)));
      get(
          leader
              .replication
              .proposer()
              .propose(Proposal.newBuilder().setMember(removal).build(), TIMEOUT));

      assertEquals(all, names(leader));
      var overtaking = remove(leader, stopped, Duration.ofMillis(300));
      assertThrows(ExecutionException.class, () -> get(overtaking));
      assertEquals(all, names(leader));

      // The next leader may lack the last entry of the change, and then needs the old majority.
      try (HeldMember held =
          HeldMember.at(HeldMember.ENTRIES_TAKEN, stopped, () -> hasOnlyTwoVoters(leader))) {
        cluster.start(stays);
        TestCluster.until("the last entry of the change is sent", () -> held.times() > 0);
        List<String> listed = names(leader);
        if (!new RatisMembership(leader.replication.ratis()).configuration().settled()) {
          assertEquals(all, listed);
        }
      }
      ClusterMembersIT.assertStopsAsRemoved(cluster.node(leaves));
      put(leader, "after", "the removal");
      assertEquals(all.stream().filter(name -> !name.equals(leaves)).toList(), names(leader));
    }
  }

  private static boolean hasOnlyTwoVoters(RaftNode node) {
    return node.replication.ratis().configuration().getAllPeers().size() == 2;
  }

  private static long add(TestCluster cluster, boolean learner) throws Exception {
    cluster.awaitPublished();
    return ClusterMembersIT.add(cluster.node("n1"), cluster.reserve(SLOW), learner).getID();
  }

  private static void join(TestCluster cluster, HeldMember held) throws Exception {
    cluster.join(SLOW);
    TestCluster.until("the addition has begun", () -> held.times() > 0);
  }

  private static CompletableFuture<?> remove(Node through, long id, Duration timeout) {
    return through
        .cluster()
        .memberRemove(MemberRemoveRequest.newBuilder().setID(id).build(), timeout);
  }

  private static List<String> names(Node node) throws Exception {
    // Not linearizable, because the leader may lack a quorum.
    return get(node.cluster().memberList(MemberListRequest.getDefaultInstance(), TIMEOUT))
        .getMembersList()
        .stream()
        .map(Member::getName)
        .toList();
  }

  private static long id(Node node) {
    return node.consensus().memberId();
  }
}
