package io.metastore.raft.ratis.election;

import static io.metastore.raft.ratis.LoneFollower.candidacy;
import static io.metastore.raft.ratis.LoneFollower.entries;
import static io.metastore.raft.ratis.LoneFollower.entry;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.raft.Nodes;
import io.metastore.raft.ratis.LoneFollower;
import io.metastore.raft.ratis.peer.RatisIds;
import io.metastore.raft.ratis.rpc.PeerServer;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Votes of one member, beside its own election and the entries of a leader. */
@Timeout(120)
class VotesTest {
  @TempDir private Path temp;

  /** Starts a request on a thread of its own, and returns when it has ended or waits. */
  private static <T> FutureTask<T> begin(Callable<T> request) throws Exception {
    FutureTask<T> task = new FutureTask<>(request);
    Thread thread = Thread.ofPlatform().start(task);
    Await.until(
        "the request has ended or waits",
        () ->
            task.isDone()
                || thread.getState() == Thread.State.WAITING
                || thread.getState() == Thread.State.TIMED_WAITING);
    return task;
  }

  private static boolean granted(LoneFollower voter, RequestVoteRequestProto.Builder request)
      throws Exception {
    return voter.vote(request).getServerReply().getSuccess();
  }

  private static RequestVoteRequestProto.Builder withLog(long candidate, long term, long last) {
    return candidacy(candidate, term).setCandidateLastEntry(TermIndex.valueOf(1, last).toProto());
  }

  @Test
  void noVotePassesBetweenTheCheckOfATermAndItsEntries() throws Exception {
    try (LoneFollower member = new LoneFollower(temp, true, true)) {
      DivisionInfo info = member.division().getInfo();
      Nodes.get(member.campaigns);
      // The entries wait for the thread of the election.
      FutureTask<AppendEntriesReplyProto> entries =
          begin(() -> Nodes.get(member.append(entries(2, 1, entry(1, 0)))));
      Await.until("the candidacy has ended", info::isFollower);
      FutureTask<RequestVoteReplyProto> vote = begin(() -> member.vote(candidacy(3, 2)));
      member.electionGoesOn.complete(null);

      assertFalse(vote.get().getServerReply().getSuccess(), "a vote for a log without the entry");
      assertTrue(entries.get().getResult() != AppendResult.INCONSISTENCY);
      assertEquals(TermIndex.valueOf(1, 0), member.division().getRaftLog().getLastEntryTermIndex());
    }
  }

  @Test
  void entriesOfThePresentLeaderKeepVotesOutToo() throws Exception {
    try (LoneFollower member = new LoneFollower(temp, false, true)) {
      var _ = Nodes.get(member.append(entries(2, 1, entry(1, 0))));
      TermLock lock = new TermLock(Duration.ZERO, member.disks);
      TermLock.Step<Boolean> vote = () -> lock.runExclusive(member.division(), 2, () -> true);

      assertThrows(ServerNotReadyException.class, () -> lock.runAppend(member.division(), 1, vote));
      assertTrue(vote.run());
    }
  }

  @Test
  void aLaterTermIsWrittenOnlyWhenTheOwnElectionHasEnded() throws Exception {
    try (LoneFollower member = new LoneFollower(temp, true, true)) {
      DivisionInfo info = member.division().getInfo();
      Nodes.get(member.campaigns);
      FutureTask<RequestVoteReplyProto> vote = begin(() -> member.vote(candidacy(3, 2)));
      Await.until("the candidacy has ended", info::isFollower);

      assertEquals(0, info.getCurrentTerm());
      member.electionGoesOn.complete(null);
      assertTrue(vote.get().getServerReply().getSuccess());
      assertEquals(2, info.getCurrentTerm());
    }
  }

  @Test
  void aVoterThatKnowsOfTheRemovalEndsTheCandidate() throws Exception {
    try (LoneFollower member = new LoneFollower(temp, false, true)) {
      PeerServer peers = (PeerServer) member.division().getRaftServer().getServerRpc();
      Votes votes =
          new Votes(
              peers.settings(),
              new TermLock(Nodes.TIMEOUT, member.disks),
              new LeaderFailureDetector(peers));
      RequestVoteRequestProto request = candidacy(2, 1).build();
      RequestVoteReplyProto.Builder reply = member.vote(request.toBuilder()).toBuilder();
      assertTrue(votes.count(request, reply.build().toByteArray()).getServerReply().getSuccess());
      assertEquals(Set.of(), member.removed);

      byte[] refusal = reply.setShouldShutdown(true).build().toByteArray();
      assertThrows(IOException.class, () -> votes.count(request, refusal));
      assertEquals(Set.of(LoneFollower.SELF), member.removed);
    }
  }

  @Test
  void theVoteOfAFounderWithAnEmptyLogIsOneThatRatisCounts() throws Exception {
    try (LoneFollower member = new LoneFollower(temp, false, true)) {
      RequestVoteReplyProto reply = member.vote(withLog(2, 2, 5));
      assertTrue(reply.getServerReply().getSuccess());
      assertEquals(TermIndex.valueOf(0, 0), TermIndex.valueOf(reply.getLastEntry()));
    }
  }

  @Test
  void aTermHasOneVote() throws Exception {
    try (LoneFollower member = new LoneFollower(temp, false, true)) {
      assertTrue(granted(member, candidacy(2, 1)));
      assertFalse(granted(member, candidacy(3, 1)));
      assertFalse(granted(member, withLog(4, 1, 5)));
      assertTrue(granted(member, candidacy(2, 1)));
    }
  }

  @Test
  void aPreVoteChangesNothingAndIsRefusedWhileTheLeaderIsHeard() throws Exception {
    try (LoneFollower member = new LoneFollower(temp, false, true)) {
      assertTrue(granted(member, candidacy(3, 7).setPreVote(true)));
      assertEquals(0, member.division().getInfo().getCurrentTerm());
      var _ = Nodes.get(member.append(entries(2, 1, entry(1, 0))));
      assertFalse(granted(member, withLog(3, 1, 0).setPreVote(true)));
      assertFalse(granted(member, withLog(4, 1, 5).setPreVote(true)));
    }
  }

  @Test
  void aGrantedPreVoteDoesNotCountAsAMessageOfTheLeader() throws Exception {
    try (LoneFollower member = new LoneFollower(temp, TimeDuration.ONE_SECOND)) {
      var _ = Nodes.get(member.append(entries(2, 1, entry(1, 0))));
      RequestVoteRequestProto.Builder first = withLog(3, 1, 0).setPreVote(true);
      Await.until("the leader is silent", () -> assertDoesNotThrow(() -> granted(member, first)));

      assertTrue(granted(member, withLog(4, 1, 5).setPreVote(true)));
      assertTrue(granted(member, first));
      assertEquals(RatisIds.peer(2), member.division().getInfo().getLeaderId());
    }
  }

  @Test
  void aCandidateOfALaterConfigurationGetsTheVoteIfItsLogIsLater() throws Exception {
    try (LoneFollower member = new LoneFollower(temp, false, true)) {
      var _ = Nodes.get(member.append(entries(2, 1, entry(1, 0))));
      assertFalse(granted(member, withLog(4, 2, 0)));
      assertEquals(1, member.division().getInfo().getCurrentTerm());
      assertTrue(granted(member, withLog(4, 2, 1)));
      assertFalse(granted(member, withLog(3, 2, 1)));
    }
  }

  @Test
  void aRemovedCandidateIsToldSoAndChangesNothing() throws Exception {
    try (LoneFollower member = new LoneFollower(temp, false, true)) {
      member.removed.add(4L);
      RequestVoteReplyProto reply = member.vote(withLog(4, 9, 5));
      assertFalse(reply.getServerReply().getSuccess());
      assertTrue(reply.getShouldShutdown());
      assertEquals(0, member.division().getInfo().getCurrentTerm());
    }
  }
}
