package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.raft.ratis.peer.RatisIds;
import io.metastore.testkit.storage.TestThreads;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.RaftServerProtocol;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** End of the thread with which a follower watches its leader: no other thread waits for it. */
class FollowerStateIT {
  @TempDir private Path temp;

  @Test
  void whoeverHoldsTheServersMonitorNeedNotWaitForAFollowerThatIsAboutToStand() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 3)) {
      String leads = cluster.leader();
      Node leader = cluster.node(leads);
      RaftNode follower = (RaftNode) cluster.node(cluster.other(leads));
      RaftServer.Division division = follower.replication.ratis().division();
      RequestVoteRequestProto vote = voteFor(leader.consensus().memberId(), division);
      CompletableFuture<RequestVoteReplyProto> reply = new CompletableFuture<>();
      Thread.ofPlatform()
          .daemon()
          .start(
              () -> {
                synchronized (division) { // As Ratis when it makes a voter of a learner.
                  try {
                    follower.ignore(cluster.idsWithout(follower));
                    awaitBlocked(division);
                    // The vote ends the follower's thread.
                    reply.complete(((RaftServerProtocol) division).requestVote(vote));
                  } catch (Exception e) {
                    reply.completeExceptionally(e);
                  }
                }
              });
      RequestVoteReplyProto answer = reply.get(Nodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      assertTrue(answer.getServerReply().getSuccess());
    }
  }

  /**
   * Waits until the follower's thread blocks on the monitor, just before it becomes a candidate.
   */
  static void awaitBlocked(RaftServer.Division division) throws Exception {
    TestThreads.await(
        "the follower is about to stand",
        () -> state(division).equals(Optional.of(Thread.State.BLOCKED)));
  }

  /** Returns the state of the thread that watches the leader; empty if there is none. */
  static Optional<Thread.State> state(RaftServer.Division division) {
    String name = division.getMemberId() + "-FollowerState";
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().equals(name))
        .findFirst()
        .map(Thread::getState);
  }

  private static RequestVoteRequestProto voteFor(long candidate, RaftServer.Division division) {
    return RequestVoteRequestProto.newBuilder()
        .setServerRequest(
            RaftRpcRequestProto.newBuilder()
                .setRequestorId(RatisIds.peer(candidate).toByteString())
                .setReplyId(division.getId().toByteString())
                .setRaftGroupId(
                    ProtoUtils.toRaftGroupIdProtoBuilder(division.getGroup().getGroupId()))
                .setCallId(1))
        .setCandidateTerm(division.getInfo().getCurrentTerm() + 1)
        .setCandidateLastEntry(TermIndexProto.newBuilder().setTerm(1000).setIndex(1000))
        .build();
  }
}
