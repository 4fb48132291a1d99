package io.metastore.raft.ratis.rpc;

import static io.metastore.raft.ratis.LoneFollower.candidacy;
import static io.metastore.raft.ratis.LoneFollower.entries;
import static io.metastore.raft.ratis.LoneFollower.entry;
import static io.metastore.raft.ratis.LoneFollower.header;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.raft.Nodes;
import io.metastore.raft.ratis.LoneFollower;
import io.metastore.raft.ratis.replication.FollowerAppends;
import io.metastore.raft.transport.RequestKind;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower with a slow disk, and leaders whose requests come twice or late. */
class PeerRequestsTest {
  @TempDir private Path temp;
  private LoneFollower follower;

  @BeforeEach
  void start() throws Exception {
    follower = new LoneFollower(temp, false, true);
  }

  @AfterEach
  void stop() throws IOException {
    follower.close();
  }

  private static AppendEntriesRequestProto.Builder first() {
    return entries(2, 1, entry(1, 0)).setLeaderCommit(0);
  }

  private CompletableFuture<Void> stallDisk() {
    follower.flushed = new CompletableFuture<>();
    return follower.flushed;
  }

  private void append(AppendEntriesRequestProto.Builder request) throws Exception {
    assertEquals(AppendResult.SUCCESS, Nodes.get(follower.append(request)).getResult());
  }

  private long committed() throws IOException {
    return follower.division().getRaftLog().getLastCommittedIndex();
  }

  private static void assertNotReady(CompletableFuture<?> reply) {
    assertInstanceOf(
        ServerNotReadyException.class,
        assertThrows(ExecutionException.class, () -> Nodes.get(reply)).getCause());
  }

  @Test
  void aRepeatedEntryIsAcknowledgedWhenItIsOnDisk() throws Exception {
    CompletableFuture<Void> disk = stallDisk();
    List<CompletableFuture<AppendEntriesReplyProto>> replies =
        List.of(follower.append(first()), follower.append(first()));
    disk.complete(null);
    for (CompletableFuture<AppendEntriesReplyProto> reply : replies) {
      assertEquals(AppendResult.SUCCESS, Nodes.get(reply).getResult());
      assertEquals(0, Nodes.get(reply).getMatchIndex());
    }
  }

  @Test
  void aRepeatedEntryWaitsForNoOtherLogWithTheSameMemberId(@TempDir Path folder) throws Exception {
    try (LoneFollower other = new LoneFollower(folder, false, true)) {
      other.flushed = new CompletableFuture<>();
      CompletableFuture<AppendEntriesReplyProto> stalled = other.append(first());
      append(first());
      append(first());
      assertFalse(stalled.isDone());
    }
  }

  @Test
  void aRepeatedEntryIsNotAcknowledgedIfItCouldNotBeWritten() throws Exception {
    CompletableFuture<Void> disk = stallDisk();
    CompletableFuture<AppendEntriesReplyProto> first = follower.append(first());
    CompletableFuture<AppendEntriesReplyProto> second = follower.append(first());
    disk.completeExceptionally(new IOException("the disk fails"));
    assertThrows(ExecutionException.class, () -> Nodes.get(first));
    assertThrows(ExecutionException.class, () -> Nodes.get(second));
    assertThrows(ExecutionException.class, () -> Nodes.get(follower.append(first())));
  }

  @Test
  void aRepeatedEntryIsNotAcknowledgedByTheFlushOfOneThatItReplaces() throws Exception {
    append(entries(2, 1, entry(1, 0), entry(1, 1), entry(1, 2)));
    CompletableFuture<Void> disk = new CompletableFuture<>();
    follower.truncated = disk;
    AppendEntriesRequestProto.Builder conflict =
        entries(3, 2, entry(2, 1)).setPreviousLog(TermIndex.valueOf(1, 0).toProto());
    CompletableFuture<AppendEntriesReplyProto> first = follower.append(conflict);
    CompletableFuture<AppendEntriesReplyProto> second = follower.append(conflict);
    // Its answer comes after that of the repeated entry, unless that waits for the disk.
    append(entries(3, 2));
    assertEquals(2, follower.division().getRaftLog().getFlushIndex());
    disk.completeExceptionally(new IOException("the disk fails"));
    assertThrows(ExecutionException.class, () -> Nodes.get(first));
    assertThrows(ExecutionException.class, () -> Nodes.get(second));
  }

  @Test
  void entriesAreRefusedWhileEarlierOnesAreBeingAppended() throws Exception {
    CompletableFuture<AppendEntriesReplyProto> second =
        follower.appending.thenCompose(now -> assertDoesNotThrow(() -> follower.append(first())));
    append(first());
    assertNotReady(second);
    append(first());
  }

  @Test
  void newEntriesAreRefusedUntilEarlierOnesAreOnDisk() throws Exception {
    CompletableFuture<Void> disk = stallDisk();
    CompletableFuture<AppendEntriesReplyProto> first = follower.append(first());
    AppendEntriesRequestProto.Builder next =
        entries(2, 1, entry(1, 1)).setPreviousLog(TermIndex.valueOf(1, 0).toProto());
    CompletableFuture<AppendEntriesReplyProto> early = follower.append(next);
    disk.complete(null);
    assertNotReady(early);
    assertEquals(AppendResult.SUCCESS, Nodes.get(first).getResult());
    append(next);
  }

  @Test
  void noEntryIsConfirmedAfterAVoteInALaterTerm() throws Exception {
    CompletableFuture<Void> disk = stallDisk();
    CompletableFuture<AppendEntriesReplyProto> reply = follower.append(first());
    assertTrue(
        follower
            .vote(candidacy(3, 2).setCandidateLastEntry(TermIndex.valueOf(1, 0).toProto()))
            .getServerReply()
            .getSuccess());
    disk.complete(null);
    assertEquals(AppendResult.NOT_LEADER, Nodes.get(reply).getResult());
    assertEquals(2, Nodes.get(reply).getTerm());
  }

  @Test
  void aHeartbeatWithoutAPreviousEntryCommitsNothing() throws Exception {
    append(entries(2, 1, entry(1, 0)));
    append(entries(3, 2).setLeaderCommit(0));
    assertEquals(-1, committed());
    append(entries(3, 2, entry(2, 0)).setLeaderCommit(0));
    assertEquals(TermIndex.valueOf(2, 0), follower.division().getRaftLog().getTermIndex(0));
    assertEquals(0, committed());
  }

  @Test
  void entriesFromTheBeginningCommitNoneAfterThem() throws Exception {
    append(entries(2, 1, entry(1, 0), entry(1, 1)));
    append(entries(3, 2, entry(1, 0)).setLeaderCommit(1));
    assertEquals(0, committed());
  }

  @Test
  void lateEntriesLeaveALaterConfiguration() throws Exception {
    append(entries(2, 1, entry(1, 0), follower.configuration(1, 1, 1, 2, 3, 4)));
    append(entries(2, 1, entry(1, 0)));
    assertEquals(List.of(1L, 2L, 3L, 4L), follower.voters());
  }

  @Test
  void entriesThatOverwriteOthersKeepTheirConfiguration() throws Exception {
    append(entries(2, 1, follower.configuration(1, 0, 1, 2, 3), entry(1, 1)));
    append(
        entries(
            3,
            2,
            follower.configuration(1, 0, 1, 2, 3),
            entry(2, 1),
            follower.configuration(2, 2, 1, 2, 3, 4)));
    assertEquals(List.of(1L, 2L, 3L, 4L), follower.voters());
  }

  private InstallSnapshotResult notice(long leader, long term) throws Exception {
    InstallSnapshotRequestProto.Builder notice =
        InstallSnapshotRequestProto.newBuilder()
            .setServerRequest(header(leader))
            .setLeaderTerm(term)
            .setNotification(
                InstallSnapshotRequestProto.NotificationProto.newBuilder()
                    .setFirstAvailableTermIndex(TermIndex.valueOf(1, 1).toProto()))
            .setLastRaftConfigurationLogEntryProto(follower.configuration(1, 0, 1, 2, 3));
    return InstallSnapshotReplyProto.parseFrom(
            Nodes.get(follower.handle(leader, RequestKind.SNAPSHOT, notice)))
        .getResult();
  }

  @Test
  void aLateSnapshotNoticeLeavesTheConfiguration() throws Exception {
    append(
        entries(
            3, 2, follower.configuration(1, 0, 1, 2, 3), follower.configuration(2, 1, 1, 3, 4)));
    assertEquals(InstallSnapshotResult.NOT_LEADER, notice(2, 1));
    assertEquals(List.of(1L, 3L, 4L), follower.voters());
    assertEquals(InstallSnapshotResult.IN_PROGRESS, notice(3, 2));
    assertEquals(List.of(1L, 3L, 4L), follower.voters());
  }

  @Test
  void aSnapshotDiscardsALongerLogThatConflictsWithIt() throws Exception {
    append(entries(2, 1, entry(1, 0), entry(1, 1), entry(1, 2), entry(1, 3)));
    follower.fetched.complete(TermIndex.valueOf(2, 2));
    Await.until(
        "the snapshot is installed",
        () -> assertDoesNotThrow(() -> notice(3, 2)) == InstallSnapshotResult.SNAPSHOT_INSTALLED);
    append(entries(3, 2, entry(2, 3)).setPreviousLog(TermIndex.valueOf(2, 2).toProto()));

    assertEquals(3, follower.division().getRaftLog().getStartIndex());
    assertEquals(TermIndex.valueOf(2, 3), follower.division().getRaftLog().getLastEntryTermIndex());
  }

  @Test
  void aLongerLogThatMatchesASnapshotContinues() throws Exception {
    append(entries(2, 1, entry(1, 0), entry(1, 1), entry(1, 2), entry(1, 3)));
    follower.fetched.complete(TermIndex.valueOf(1, 2));
    Await.until(
        "the installation ends",
        () -> assertDoesNotThrow(() -> notice(2, 1)) != InstallSnapshotResult.IN_PROGRESS);
    append(entries(2, 1, entry(1, 4)).setPreviousLog(TermIndex.valueOf(1, 3).toProto()));

    assertEquals(4, follower.division().getRaftLog().getFlushIndex());
  }

  private CompletableFuture<byte[]> acceptTransfer() throws IOException {
    return follower.handle(
        2,
        RequestKind.ELECTION,
        StartLeaderElectionRequestProto.newBuilder()
            .setServerRequest(header(2))
            .setLeaderLastEntry(TermIndex.valueOf(1, 0).toProto()));
  }

  @Test
  void aMemberWhoseDiskStallsRefusesTheLeadership() throws Exception {
    append(first());
    follower.electable = false;
    assertThrows(ServerNotReadyException.class, this::acceptTransfer);
  }

  @Test
  void aMemberThatStopsVotesButDoesNotStand() throws Exception {
    append(first());
    PeerServer peers = (PeerServer) follower.division().getRaftServer().getServerRpc();
    Await.until("it may stand", peers::mayCampaign);
    peers.requests().retire();

    assertFalse(peers.mayCampaign());
    assertEquals(
        "this member stops",
        assertThrows(ServerNotReadyException.class, this::acceptTransfer).getMessage());
    assertTrue(
        follower
            .vote(candidacy(3, 2).setCandidateLastEntry(TermIndex.valueOf(1, 9).toProto()))
            .getServerReply()
            .getSuccess());
  }

  @Test
  void aLateTransferIsRefusedWhileTheMembersChange() throws Exception {
    LogEntryProto.Builder joint = follower.configuration(1, 0, 1, 2, 3, 4).toBuilder();
    joint
        .getConfigurationEntryBuilder()
        .addAllOldPeers(
            follower.configuration(1, 0, 1, 2, 3).getConfigurationEntry().getPeersList());
    append(entries(2, 1, joint.build()));
    assertEquals(
        "the members of the cluster are changing",
        assertThrows(ServerNotReadyException.class, this::acceptTransfer).getMessage());
  }

  @Test
  void aMemberRefusesTheLeadershipUntilItsEntriesAreOnDisk() throws Exception {
    var _ = stallDisk();
    CompletableFuture<AppendEntriesReplyProto> reply = follower.append(first());
    assertThrows(ServerNotReadyException.class, this::acceptTransfer);
    assertFalse(reply.isDone());
  }

  @Test
  void aStoppingMemberRefusesEntriesBeforeRatisDoes() throws Exception {
    RaftServer.Division division = follower.division();
    follower.close();
    // Ratis' own refusal names the state, and is logged as an error.
    IOException refusal =
        assertThrows(
            IOException.class, () -> new FollowerAppends().append(division, first().build()));
    assertEquals("this member stops", refusal.getMessage());
  }

  @Test
  void theLeaderHasNoAnswerWhileTooMuchIsNotApplied() throws Exception {
    follower.applied = new CompletableFuture<>();
    CompletableFuture<AppendEntriesReplyProto> answer = follower.append(first());
    assertEquals(0, Nodes.get(follower.awaited));
    assertFalse(answer.isDone());
    follower.applied.complete(null);
    assertEquals(AppendResult.SUCCESS, Nodes.get(answer).getResult());
  }

  @Test
  void entriesThatCannotBeTakenAreCounted() throws Exception {
    CompletableFuture<Void> disk = stallDisk();
    CompletableFuture<AppendEntriesReplyProto> answer = follower.append(first());
    assertEquals(List.of(), follower.failures);
    disk.completeExceptionally(new IOException("the disk fails"));
    assertThrows(ExecutionException.class, () -> Nodes.get(answer));
    assertEquals(List.of(2L), follower.failures);
  }
}
