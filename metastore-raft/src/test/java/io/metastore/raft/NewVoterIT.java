package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;
import static io.metastore.raft.Nodes.put;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.file.FileTrees;
import io.metastore.core.message.MemberPromoteRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.ConfigurationChanges;
import org.apache.ratis.server.protocol.RaftServerProtocol;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members whose vote is needed before they have the entry that makes them voters. */
@Execution(ExecutionMode.CONCURRENT)
class NewVoterIT {
  private static final List<String> FOUNDERS = List.of("n1", "n2", "n3");
  private static final String NEW = "n4";

  @TempDir private Path temp;

  @Test
  void aLearnerThatMissedItsPromotionVotes() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp.resolve("members"), "memory", 3)) {
      long id = add(cluster, true);
      RaftServer.Division learner = division(cluster.join(NEW));
      TestCluster.until(
          "it is a learner by its log",
          () ->
              learner.getRaftConf().getCurrentPeers().size() == 3
                  && learner.getRaftConf().getPeer(learner.getId(), RaftPeerRole.LISTENER) != null
                  && RemovedMemberIT.isFlushed(learner));
      cluster.stop(NEW);
      DataCopies.copy(cluster.data(NEW), unaware());
      cluster.join(NEW);
      ClusterMembersIT.awaitPromoted(
          cluster.node("n1"), MemberPromoteRequest.newBuilder().setID(id).build());
      restartUnaware(cluster);
      assertOneVoteInATerm(cluster);
      assertThreeOfFourServe(cluster);
    }
  }

  @ParameterizedTest(name = "after a heartbeat: {0}")
  @ValueSource(booleans = {false, true})
  void aNewMemberThatMissedItsAdditionVotes(boolean heartbeat) throws Exception {
    // A later leader would send its log instead of a snapshot.
    try (TestCluster cluster =
        TestCluster.startWithLastingLeader(temp.resolve("members"), "memory", 3)) {
      long id = add(cluster, false);
      CompletableFuture<RaftServer.Division> joined = new CompletableFuture<>();
      BooleanSupplier hasSnapshot = () -> joined.join().getRaftLog().getNextIndex() > 0;
      // It gets its snapshot, but not the entry that makes it a voter.
      try (HeldMember held = HeldMember.at(HeldMember.ENTRIES_RECEIVED, id, hasSnapshot)) {
        joined.complete(division(cluster.join(NEW)));
        TestCluster.until(
            "the snapshot has replaced its store",
            () -> held.times() > 0 && Files.notExists(cluster.data(NEW).resolve("store")));
        DataCopies.copyChanging(cluster.data(NEW), unaware());
      }
      restartUnaware(cluster);
      if (heartbeat) {
        loseLeaderAfterHeartbeat(division(cluster.node(NEW)));
      } else {
        assertOneVoteInATerm(cluster);
      }
      assertThreeOfFourServe(cluster);
    }
  }

  /** Returns the copy of the new member's data from before it became a voter. */
  private Path unaware() {
    return temp.resolve("unaware");
  }

  private static long add(TestCluster cluster, boolean learner) throws Exception {
    cluster.awaitPublished();
    return ClusterMembersIT.add(cluster.node("n1"), cluster.reserve(NEW), learner).getID();
  }

  /** Goes on as if the founders had committed the change alone. Only the new member runs. */
  private void restartUnaware(TestCluster cluster) throws Exception {
    for (String name : FOUNDERS) {
      TestCluster.until("four vote", () -> Nodes.voters(cluster.node(name)) == 4);
    }
    put(cluster.node("n1"), "before", "v");
    cluster.stop(NEW);
    FOUNDERS.forEach(cluster::stop);
    // With the present record of its runs, or the others would find the directory rolled back.
    Path record = cluster.data(NEW).relativize(DataCopies.incarnation(cluster.data(NEW)));
    Files.copy(
        cluster.data(NEW).resolve(record),
        unaware().resolve(record),
        StandardCopyOption.REPLACE_EXISTING);
    FileTrees.delete(cluster.data(NEW));
    DataCopies.copy(unaware(), cluster.data(NEW));
    RaftServer.Division member = division(cluster.join(NEW));
    assertNull(member.getRaftConf().getPeer(member.getId()), "it knows that it votes");
  }

  private static RaftServer.Division division(Node node) {
    return ((RaftNode) node).replication.ratis().division();
  }

  private static RaftRpcRequestProto.Builder from(int founder, RaftServer.Division to) {
    List<RaftPeerId> founders =
        to.getRaftConf().getCurrentPeers().stream()
            .map(RaftPeer::getId)
            .sorted(Comparator.comparing(RaftPeerId::toString))
            .toList();
    return RaftRpcRequestProto.newBuilder()
        .setRequestorId(founders.get(founder).toByteString())
        .setReplyId(to.getId().toByteString())
        .setRaftGroupId(
            RaftGroupIdProto.newBuilder().setId(to.getMemberId().getGroupId().toByteString()));
  }

  /** The heartbeat starts the member's election timeout. */
  private static void loseLeaderAfterHeartbeat(RaftServer.Division member) throws Exception {
    var _ =
        ((RaftServerProtocol) member)
            .appendEntries(
                AppendEntriesRequestProto.newBuilder()
                    .setServerRequest(from(0, member))
                    .setLeaderTerm(member.getInfo().getCurrentTerm())
                    .build());
    // If its snapshot has it as a listener, it never tries to stand.
    if (member.getInfo().isFollower()) {
      RemovedMemberIT.awaitLeaderMissed(member);
    }
  }

  private static void assertOneVoteInATerm(TestCluster cluster) throws Exception {
    RaftServer.Division member = division(cluster.node(NEW));
    long term = member.getInfo().getCurrentTerm() + 1;
    TermIndex last =
        Objects.requireNonNullElseGet(
            member.getRaftLog().getLastEntryTermIndex(),
            () -> member.getStateMachine().getLatestSnapshot().getTermIndex());
    assertFalse(
        votes(member, 0, term, TermIndex.valueOf(last.getTerm(), last.getIndex() - 1)),
        "shorter log");
    assertTrue(votes(member, 0, term, last));
    cluster.stop(NEW);
    RaftServer.Division restarted = division(cluster.join(NEW));
    assertFalse(votes(restarted, 1, term, last), "second candidate");
    assertFalse(votes(restarted, 0, term - 1, last), "earlier term");
  }

  private static boolean votes(RaftServer.Division member, int founder, long term, TermIndex last)
      throws Exception {
    RequestVoteRequestProto request =
        RequestVoteRequestProto.newBuilder()
            .setServerRequest(from(founder, member))
            .setCandidateTerm(term)
            .setCandidateLastEntry(last.toProto())
            .build();
    return ConfigurationChanges.vote(member, request).getServerReply().getSuccess();
  }

  private static void assertThreeOfFourServe(TestCluster cluster) throws Exception {
    cluster.start("n1");
    cluster.start("n2");
    assertTrue(cluster.node(NEW).awaitReady(TIMEOUT), "no leader");
    put(cluster.node(NEW), "after", "v");
    RaftClusterIT.assertEqualHashes(cluster);
  }
}
