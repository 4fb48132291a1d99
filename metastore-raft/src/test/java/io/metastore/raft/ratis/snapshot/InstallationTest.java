package io.metastore.raft.ratis.snapshot;

import static io.metastore.raft.ratis.LoneFollower.command;
import static io.metastore.raft.ratis.LoneFollower.entries;
import static io.metastore.raft.ratis.LoneFollower.header;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.raft.Nodes;
import io.metastore.raft.ratis.LoneFollower;
import io.metastore.raft.transport.PeerAddress;
import io.metastore.raft.transport.RequestKind;
import io.metastore.testkit.Await;
import io.metastore.testkit.storage.TestThreads;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.server.impl.PrivateAccess;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorageImpl;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Installations of snapshots on a follower. Member 2 leads in term 1. */
final class InstallationTest {
  private static final PeerAddress LEADER = new PeerAddress(2, "leader:1");

  private LoneFollower follower;

  @BeforeEach
  void start(@TempDir Path folder) throws Exception {
    follower = new LoneFollower(folder, false, true);
    commit(follower.configuration(1, 0, 1, 2, 3));
  }

  @AfterEach
  void stop() throws IOException {
    follower.close();
  }

  @Test
  void aConfigurationThatWaitsForASlowCommandIsNotStoredOverThatOfASnapshot() throws Exception {
    follower.executed = new CompletableFuture<>();
    commit(command(1, 1, "slow"), follower.configuration(1, 2, 1, 2, 3));
    Nodes.get(follower.executing);
    follower.fetched.complete(TermIndex.valueOf(1, 12));
    follower.pausing =
        () -> {
          follower.executed.complete(null);
          TestThreads.await("the old configuration is applied", () -> follower.lastOwnEntry == 2);
        };
    awaitNotice(InstallSnapshotResult.SNAPSHOT_INSTALLED);

    Nodes.get(follower.reloaded);
    requireStoredConfiguration(10);
  }

  @Test
  void aNoticeThatTheSnapshotHasOvertakenDoesNotDecideTheConfiguration() throws Exception {
    LogEntryProto outdated = follower.configuration(1, 9, 1, 2);
    assertEquals(InstallSnapshotResult.IN_PROGRESS, notice(outdated));
    follower.fetched.complete(TermIndex.valueOf(1, 12));
    Nodes.get(PrivateAccess.logWorkers(follower.division().getRaftLog()).drained());
    assertEquals(InstallSnapshotResult.IN_PROGRESS, notice(outdated));

    awaitNotice(InstallSnapshotResult.SNAPSHOT_INSTALLED);
    assertEquals(List.of(1L, 2L, 4L), follower.voters());
  }

  @Test
  void aRebuildWaitsForTheLogAndStoresTheConfigurationsThatItSkips() throws Exception {
    StoreRebuild rebuild = StoreRebuild.begin(follower.division());
    follower.fetched.complete(TermIndex.valueOf(1, 3));
    commit(command(1, 1, "a"));
    for (int step = 0; step < 3; step++) {
      assertFalse(rebuild.step(LEADER), "the log lacks entries of the snapshot");
    }

    commit(follower.configuration(1, 2, 1, 2, 4), command(1, 3, "b"));
    awaitEnd(rebuild);
    requireStoredConfiguration(2);
    assertFalse(follower.executing.isDone(), "the wrong store has got a command");
    commit(command(1, 4, "c"));
    Nodes.get(follower.executing);
  }

  @Test
  void aRebuildRefusesASnapshotThatLacksACommandOfTheWrongStore() throws Exception {
    commit(command(1, 1, "a"));
    Nodes.get(follower.executing);
    StoreRebuild rebuild = StoreRebuild.begin(follower.division());
    follower.fetched.complete(TermIndex.valueOf(1, 0));
    for (int step = 0; step < 3; step++) {
      assertFalse(rebuild.step(LEADER));
    }
  }

  @Test
  void aNoticeOfTheLeaderEndsARebuild() throws Exception {
    StoreRebuild rebuild = StoreRebuild.begin(follower.division());
    follower.fetched.complete(TermIndex.valueOf(1, 12));
    assertFalse(rebuild.step(LEADER));

    awaitNotice(InstallSnapshotResult.SNAPSHOT_INSTALLED);
    awaitEnd(rebuild);
    commit(command(1, 13, "a"));
    Nodes.get(follower.executing);
  }

  @Test
  void theErrorAboutAnEntryThatDoesNotFitLacksItsContents() throws Exception {
    var request = entries(2, 1, command(0, 1, "secret")).setPreviousLog(at(0));
    Throwable error =
        assertThrows(ExecutionException.class, () -> Nodes.get(follower.append(request)));
    assertTrue(error.toString().contains("Entry term less than"), error::toString);
    assertFalse(error.toString().contains("secret"), error::toString);
  }

  private static TermIndexProto at(long index) {
    return TermIndex.valueOf(1, index).toProto();
  }

  /** Appends entries, and waits until they are committed. */
  private void commit(LogEntryProto... all) throws Exception {
    long first = all[0].getIndex();
    long last = first + all.length - 1;
    var request = entries(2, 1, all);
    if (first > 0) {
      request.setPreviousLog(at(first - 1));
    }
    assertEquals(AppendResult.SUCCESS, Nodes.get(follower.append(request)).getResult());
    Nodes.get(follower.append(entries(2, 1).setPreviousLog(at(last)).setLeaderCommit(last)));
    var log = follower.division().getRaftLog();
    Await.until("the entries are committed", () -> log.getLastCommittedIndex() == last);
  }

  private void awaitNotice(InstallSnapshotResult result) {
    LogEntryProto latest = follower.configuration(1, 10, 1, 2, 4);
    Await.until("the answer " + result, () -> assertDoesNotThrow(() -> notice(latest)) == result);
  }

  private InstallSnapshotResult notice(LogEntryProto configuration) throws Exception {
    InstallSnapshotRequestProto.Builder notice =
        InstallSnapshotRequestProto.newBuilder()
            .setServerRequest(header(2))
            .setLeaderTerm(1)
            .setLastRaftConfigurationLogEntryProto(configuration);
    notice.getNotificationBuilder().setFirstAvailableTermIndex(at(11));
    byte[] answer = Nodes.get(follower.handle(2, RequestKind.SNAPSHOT, notice));
    return InstallSnapshotReplyProto.parseFrom(answer).getResult();
  }

  private void awaitEnd(StoreRebuild rebuild) throws Exception {
    Await.until("the end of the rebuild", () -> assertDoesNotThrow(() -> rebuild.step(LEADER)));
    Nodes.get(follower.reloaded);
  }

  private void requireStoredConfiguration(long index) throws IOException {
    var storage = (RaftStorageImpl) follower.division().getRaftStorage();
    assertEquals(index, storage.readRaftConfiguration().getLogEntryIndex());
  }
}
