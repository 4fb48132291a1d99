package io.metastore.defects;

import static io.metastore.defects.Messages.append;
import static io.metastore.defects.Messages.at;
import static io.metastore.defects.Messages.configuration;
import static io.metastore.defects.Messages.entry;
import static io.metastore.defects.Messages.heartbeat;
import static io.metastore.defects.Messages.joint;
import static io.metastore.defects.Messages.notification;
import static io.metastore.defects.Messages.voters;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Defects in the installation of snapshots that a follower fetches by itself. */
@Tag("nightly")
class SnapshotDefectsIT {
  @AutoClose private final Group group = new Group();

  private static final LogEntryProto FOUNDERS = configuration(1, 0, "abc");

  @Test
  void theConfigurationOfARejectedNotificationIsAdopted() throws Exception {
    Server a = group.start("a", "abc");
    a.take(append("c", 2, FOUNDERS, configuration(2, 1, "acd")));
    InstallSnapshotReplyProto reply = a.answer(notification("b", 1, at(1, 0), FOUNDERS));

    assertEquals(InstallSnapshotResult.NOT_LEADER, reply.getResult());
    Defect.shown(a.voters().equals("abc"), "SnapshotInstallationHandler's check of the leader");
  }

  @Test
  void aLateNotificationOfThePresentLeaderBringsBackAnOldConfiguration() throws Exception {
    Store store = new Store();
    store.setSnapshot(TermIndex.valueOf(1, 9));
    Server a = group.start("a", voters("abc"), store);
    a.take(append("b", 1, joint(1, 10, "abc", "abcd")).setPreviousLog(at(1, 9)));
    InstallSnapshotReplyProto reply = a.answer(notification("b", 1, at(1, 5), FOUNDERS));

    assertEquals(InstallSnapshotResult.ALREADY_INSTALLED, reply.getResult());
    Defect.shown(a.voters().equals("abc"), "SnapshotInstallationHandler.useConfiguration");
  }

  @Test
  void anUncommittedConfigurationOfANotificationPreventsTheNextStart() throws Exception {
    Server a = group.start("a", "abc");
    a.answer(notification("b", 1, at(1, 1), joint(1, 1, "abc", "abcd")));
    a.store.fetch.completeExceptionally(new IOException("the leader is lost"));
    a.take(append("c", 2, FOUNDERS, configuration(2, 1, "abc")));
    a.close();

    boolean refused = false;
    try {
      group.start("a", "abc");
    } catch (CompletionException e) {
      refused = e.getCause() instanceof IllegalStateException;
    }
    Defect.shown(refused, "SnapshotInstallationHandler.useConfiguration");
  }

  /** Only a further notification would end the installation, and the new leader sends none. */
  @Test
  void aFollowerRejectsEntriesIfTheLeaderIsLostDuringAnInstallation() throws Exception {
    Server a = group.start("a", "abc");
    a.answer(notification("b", 1, at(1, 5), FOUNDERS));
    a.store.fetch.complete(TermIndex.valueOf(1, 9));

    Defect.shown(
        a.answer(append("c", 2, FOUNDERS)) == AppendResult.INCONSISTENCY,
        "SnapshotInstallationHandler's end of an installation with its term");
  }

  @Test
  void anInstallationDropsPendingWritesWithoutCompletingThem() throws Exception {
    String workaround = "SnapshotInstallationHandler's wait for LogWorkers.drained";
    Server a = group.start("a", "abc");
    a.store.stallDisk();
    var _ = a.send(append("b", 1, FOUNDERS));
    Threads.get(a.store.stalled);
    var pending = a.send(append("b", 1, entry(1, 1)).setPreviousLog(at(1, 0)));
    Defect.shown(install(a, 9), workaround);
    a.store.resumeDisk();

    // The log writes in order, so the earlier entry would be done before this one.
    a.take(append("b", 1, entry(1, 10)).setPreviousLog(at(1, 9)));
    Defect.shown(!pending.isDone(), workaround);
  }

  /** A crash at that moment leaves the member without a configuration. */
  @Test
  void theLogIsPurgedBeforeTheConfigurationIsSaved() throws Exception {
    Server a = group.start("a", "abc");
    a.take(append("b", 1, FOUNDERS));
    CompletableFuture<Boolean> lost = new CompletableFuture<>();
    a.store.onInstalled =
        () ->
            lost.complete(
                a.log().getTermIndex(0) == null
                    && !Files.exists(a.folder().resolve("raft-meta.conf")));
    Threads.await("the snapshot is installed", () -> install(a, 9));

    Defect.shown(Threads.get(lost), "SnapshotInstallationHandler's own write of the configuration");
  }

  @Test
  void aSnapshotIsFetchedFromTheLeadersOldAddress() throws Exception {
    Server a = group.start("a", "abc");
    LogEntryProto.Builder moved = FOUNDERS.toBuilder();
    moved.getConfigurationEntryBuilder().getPeersBuilder(1).setAddress("b:2");
    a.answer(notification("b", 1, at(1, 5), moved.build()));

    Defect.shown(
        Threads.get(a.store.fetchAddress).equals("b:1"), "SnapshotInstallationHandler.role");
  }

  @Test
  void anEntryAfterTheEndOfAnInstalledSnapshotStopsTheServer() throws Exception {
    Server a = group.start("a", "abc");
    a.take(append("b", 1, FOUNDERS, entry(1, 1), entry(1, 2)));
    Threads.await("the snapshot is installed", () -> install(a, 1));
    var next = a.send(append("b", 1, entry(1, 3)).setPreviousLog(at(1, 2)));

    Threads.await("an outcome", () -> next.isDone() || !a.info().isAlive());
    Defect.shown(!a.info().isAlive(), "SnapshotInstallationHandler's drop of a snapshot");
  }

  /** The follower may have another entry 0, or none. */
  @Test
  void aFollowerThatHasNeverAnsweredCountsAsHavingASnapshotOfEntryZero() throws Exception {
    Server a = group.start("a", "abc");
    a.take(append("c", 1, FOUNDERS));
    a.leadWith("c");
    a.store.setSnapshot(TermIndex.valueOf(2, 1));
    Threads.get(a.log().purge(0));
    LogAppender toB = a.peers.appenders.get("b");
    assertEquals(1, a.log().getStartIndex());
    assertEquals(1, toB.getFollower().getNextIndex());

    Defect.shown(
        toB.getPrevious(1) == null && toB.shouldNotifyToInstallSnapshot() == null,
        "the exception in SnapshotNotices.due");
  }

  /** A follower would take it for the leader of that term, and refuse the real one. */
  @Test
  void theNotificationOfADeposedLeaderHasTheTermOfItsSuccessor() throws Exception {
    Server a = group.start("a", "abc");
    a.leadWith("b");
    LogAppender toC = a.peers.appenders.get("c");
    a.take(heartbeat("b", 2));

    var late =
        CompletableFuture.supplyAsync(
            () -> toC.newInstallSnapshotNotificationRequest(TermIndex.valueOf(1, 0)));
    Defect.shown(
        Threads.get(late.handle((sent, failure) -> sent != null && sent.getLeaderTerm() == 2)),
        "SnapshotNotices' own term");
  }

  /** Offers a snapshot up to an index, which is there at once. Returns true if it is installed. */
  private static boolean install(Server follower, long index) throws IOException {
    follower.store.fetch.complete(TermIndex.valueOf(1, index));
    return follower.answer(notification("b", 1, at(1, index), FOUNDERS)).getResult()
        == InstallSnapshotResult.SNAPSHOT_INSTALLED;
  }
}
