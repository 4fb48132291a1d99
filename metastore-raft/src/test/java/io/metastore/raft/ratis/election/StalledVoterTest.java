package io.metastore.raft.ratis.election;

import static io.metastore.raft.ratis.LoneFollower.candidacy;
import static io.metastore.raft.ratis.LoneFollower.entries;
import static io.metastore.raft.ratis.LoneFollower.entry;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.core.task.TaskScope;
import io.metastore.raft.Nodes;
import io.metastore.raft.disk.Stalls;
import io.metastore.raft.disk.WatchedDisk;
import io.metastore.raft.ratis.LoneFollower;
import io.metastore.raft.ratis.rpc.PeerServer;
import io.metastore.raft.transport.RequestKind;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Answers of a follower of term 1 while its own disk stalls, or that of its leader. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class StalledVoterTest {
  @TempDir private Path temp;
  private LoneFollower member;

  @BeforeEach
  void follow() throws Exception {
    member = new LoneFollower(temp, false, true);
    var _ = Nodes.get(member.append(entries(2, 1, entry(1, 0))));
  }

  @AfterEach
  void close() throws IOException {
    member.close();
  }

  private AppendEntriesReplyProto heartbeat(AppendEntriesRequestProto.Builder request)
      throws Exception {
    long leader = request.getLeaderTerm() + 1;
    return AppendEntriesReplyProto.parseFrom(
        Nodes.get(member.handle(leader, RequestKind.HEARTBEAT, request)));
  }

  private static RequestVoteRequestProto.Builder vote(long term) {
    return candidacy(3, term).setCandidateLastEntry(TermIndex.valueOf(1, 0).toProto());
  }

  private boolean grantsPreVote() {
    return assertDoesNotThrow(() -> member.vote(vote(1).setPreVote(true)))
        .getServerReply()
        .getSuccess();
  }

  @Test
  void aStalledMemberBeginsNoTerm() throws Exception {
    WatchedDisk.Call write = Stalls.begin(member.disks.log());
    assertThrows(TermLock.StalledException.class, () -> member.vote(vote(2)));
    assertThrows(TermLock.StalledException.class, () -> member.vote(vote(1).setPreVote(true)));
    assertThrows(
        ExecutionException.class, () -> Nodes.get(member.append(entries(3, 2, entry(2, 1)))));
    assertEquals(1, member.division().getInfo().getCurrentTerm());

    write.close();
    assertTrue(member.vote(vote(2)).getServerReply().getSuccess());
  }

  @Test
  void aStalledMemberConfirmsALaterLeaderWithoutEnteringItsTerm() throws Exception {
    var _ = Stalls.begin(member.disks.log());
    AppendEntriesReplyProto reply = heartbeat(entries(3, 2));
    assertEquals(AppendResult.SUCCESS, reply.getResult());
    assertEquals(1, reply.getTerm());
    assertEquals(1, member.division().getInfo().getCurrentTerm());
  }

  @Test
  void aStalledMemberConfirmsNoLeaderBeforeItsOwnVote() throws Exception {
    assertTrue(member.vote(vote(2)).getServerReply().getSuccess());
    var _ = Stalls.begin(member.disks.log());
    assertThrows(ExecutionException.class, () -> heartbeat(entries(2, 1)));
  }

  @Test
  void heartbeatsAreAnsweredHoweverManyEntriesWaitForTheDisk() throws Exception {
    member.flushed = new CompletableFuture<>();
    for (int index = 1; index <= 5000; index++) {
      LogEntryProto next = entry(1, index);
      var _ =
          member.append(
              entries(2, 1, next).setPreviousLog(TermIndex.valueOf(1, index - 1).toProto()));
    }
    assertEquals(5001, member.division().getRaftLog().getNextIndex());
    assertEquals(AppendResult.SUCCESS, heartbeat(entries(2, 1)).getResult());
  }

  @Test
  void aDiskThatSyncsWithinAnElectionTimeoutIsFastEnoughToVote(@TempDir Path folder)
      throws Exception {
    InvocationHandler slowly =
        (_, method, arguments) -> {
          try {
            Thread.sleep(600);
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
          return method.invoke(folder, arguments);
        };
    Path slow = (Path) Proxy.newProxyInstance(null, new Class<?>[] {Path.class}, slowly);
    WatchedDisk disk = new WatchedDisk("log", slow);
    try (LoneFollower voter = new LoneFollower(folder, TimeDuration.ONE_SECOND);
        TaskScope probes = TaskScope.open("probes")) {
      probes.fork("log", disk::probeLoop);
      var detector =
          new LeaderFailureDetector((PeerServer) voter.division().getRaftServer().getServerRpc());
      Await.until(
          "a probe counts", () -> assertDoesNotThrow(() -> detector.syncTime(disk)).isPresent());
    }
  }

  @Test
  void aPreVoteAgainstALivingLeaderNeedsItsMarkAndAProbe() throws Exception {
    AppendEntriesRequestProto.Builder marked = entries(2, 1).mergeUnknownFields(StallMark.FIELD);
    assertEquals(AppendResult.SUCCESS, heartbeat(marked).getResult());
    assertFalse(grantsPreVote(), "no probe has ended");
    try (TaskScope probes = TaskScope.open("probes")) {
      probes.fork("log", member.disks.log()::probeLoop);
      Await.until("a probe has ended", this::grantsPreVote);
      var _ = heartbeat(entries(2, 1));
      assertFalse(grantsPreVote(), "the leader's disk works again");
    }
  }
}
