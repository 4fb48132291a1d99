package io.metastore.raft.ratis.replication;

import static io.metastore.raft.ratis.LoneFollower.entries;
import static io.metastore.raft.ratis.LoneFollower.header;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.raft.Nodes;
import io.metastore.raft.ratis.LoneFollower;
import io.metastore.raft.transport.RequestKind;
import io.metastore.testkit.Await;
import io.metastore.testkit.storage.TestThreads;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower that has the first entry of the leader of term 1, and whose disk then stalls. */
class FollowerPipelineTest {
  private final CompletableFuture<Void> disk = new CompletableFuture<>();
  @TempDir private Path temp;
  private LoneFollower follower;
  private RaftLog log;

  @BeforeEach
  void start() throws Exception {
    follower = new LoneFollower(temp, false, true);
    log = follower.division().getRaftLog();
    assertTrue(
        FollowerAppends.acceptsPipeline(Nodes.get(follower.append(entries(2, 1, data(1, 0))))));
    follower.flushed = disk;
  }

  @AfterEach
  void stop() throws IOException {
    disk.complete(null);
    follower.close();
  }

  private static LogEntryProto data(long term, long index) {
    return LogEntryProto.newBuilder()
        .setTerm(term)
        .setIndex(index)
        .setStateMachineLogEntry(
            StateMachineLogEntryProto.newBuilder().setClientId(ClientId.randomId().toByteString()))
        .build();
  }

  /** Returns a request of the first leader with one entry. */
  private static AppendEntriesRequestProto.Builder next(long index) {
    return after(index - 1, entries(2, 1, data(1, index)));
  }

  private static AppendEntriesRequestProto.Builder after(
      long index, AppendEntriesRequestProto.Builder request) {
    return request.setPreviousLog(TermIndex.valueOf(1, index).toProto());
  }

  private AppendResult result(AppendEntriesRequestProto.Builder request) throws Exception {
    return Nodes.get(follower.append(request)).getResult();
  }

  @Test
  void anUnappliedEntryIsNotKeptBesideTheLog() {
    assertEquals(1, follower.contexts.size());
    Await.until(
        "the entry's context is collected",
        () -> {
          System.gc();
          return follower.contexts.getFirst().refersTo(null);
        });
  }

  @Test
  void entriesFollowWhileEarlierOnesAreWrittenAndAreConfirmedOnlyOnDisk() throws Exception {
    CompletableFuture<AppendEntriesReplyProto> first = follower.append(next(1));
    CompletableFuture<AppendEntriesReplyProto> second = follower.append(next(2));
    assertEquals(3, log.getNextIndex());
    assertFalse(first.isDone() || second.isDone());
    disk.complete(null);
    assertEquals(1, Nodes.get(first).getMatchIndex());
    assertEquals(2, Nodes.get(second).getMatchIndex());
  }

  @Test
  void anEntryThatCouldNotBeWrittenIsNotConfirmed() throws Exception {
    CompletableFuture<AppendEntriesReplyProto> reply = follower.append(next(1));
    disk.completeExceptionally(new IOException("the disk fails"));
    assertThrows(ExecutionException.class, () -> Nodes.get(reply));
  }

  @Test
  void aCommitThatIsToldBeforeTheDiskHasTheEntryCountsAfterIt() throws Exception {
    var _ = follower.append(next(1));
    assertEquals(AppendResult.SUCCESS, result(after(1, entries(2, 1)).setLeaderCommit(1)));
    assertEquals(0, log.getLastCommittedIndex());
    disk.complete(null);
    TestThreads.await("the entry is committed", () -> log.getLastCommittedIndex() == 1);
  }

  @Test
  void entriesAfterAGapAreRefused() throws Exception {
    assertEquals(AppendResult.INCONSISTENCY, result(next(2)));
    assertEquals(1, log.getNextIndex());
  }

  @Test
  void theFirstEntriesOfTheNextLeaderWaitUntilTheDiskIsIdle() throws Exception {
    var _ = follower.append(next(1));
    assertNotReady(follower.append(after(0, entries(3, 2, data(2, 1)))));
  }

  private static void assertNotReady(CompletableFuture<?> reply) {
    assertInstanceOf(
        ServerNotReadyException.class,
        assertThrows(ExecutionException.class, () -> Nodes.get(reply)).getCause());
  }

  @Test
  void aDeposedLeaderNeitherAppendsNorCommits() throws Exception {
    assertEquals(AppendResult.SUCCESS, result(entries(3, 2)));
    assertEquals(AppendResult.NOT_LEADER, result(next(1).setLeaderCommit(1)));
    assertEquals(1, log.getNextIndex());
    assertEquals(RaftLog.INVALID_LOG_INDEX, log.getLastCommittedIndex());
  }

  @Test
  void theNextLeaderCommitsNoEntryThatItHasNotCompared() throws Exception {
    disk.complete(null);
    assertEquals(AppendResult.SUCCESS, result(next(1)));
    // Its own entry 1 may be another one.
    assertEquals(AppendResult.SUCCESS, result(after(0, entries(3, 2)).setLeaderCommit(1)));
    TestThreads.await("the first entry is committed", () -> log.getLastCommittedIndex() >= 0);
    assertEquals(0, log.getLastCommittedIndex());
  }

  @Test
  void noEntryIsTakenWhileASnapshotIsInstalled() throws Exception {
    InstallSnapshotRequestProto.Builder notice =
        InstallSnapshotRequestProto.newBuilder()
            .setServerRequest(header(2))
            .setLeaderTerm(1)
            .setNotification(
                InstallSnapshotRequestProto.NotificationProto.newBuilder()
                    .setFirstAvailableTermIndex(TermIndex.valueOf(1, 9).toProto()));
    Nodes.get(follower.handle(2, RequestKind.SNAPSHOT, notice));
    disk.complete(null);
    assertEquals(AppendResult.INCONSISTENCY, result(next(1)));
    assertEquals(1, log.getNextIndex());
  }
}
