package io.metastore.defects;

import static io.metastore.defects.Messages.append;
import static io.metastore.defects.Messages.at;
import static io.metastore.defects.Messages.configuration;
import static io.metastore.defects.Messages.entry;
import static io.metastore.defects.Messages.heartbeat;
import static io.metastore.defects.Messages.joint;
import static io.metastore.defects.Messages.vote;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.ExecutionException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.util.AutoCloseableLock;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Defects in the way in which a follower takes entries. */
@Tag("nightly")
class AppendDefectsIT {
  @AutoClose private final Group group = new Group();

  /** The old leader commits an entry that the new one does not have. */
  @Test
  void anEntryIsConfirmedAfterAVoteForALogWithoutIt() throws Exception {
    Server a = group.start("a", "abc");
    a.take(append("b", 1, entry(1, 0)));
    Threads.Call<AppendResult> late;
    // The read lock stands for a pause between the check of the term and the append.
    AutoCloseableLock pause = a.log().readLock();
    try (pause) {
      late = Threads.start(() -> a.answer(append("b", 1, entry(1, 1)).setPreviousLog(at(1, 0))));
      Threads.await("the term is checked", () -> Threads.waitsIn(late.thread(), "writeLock"));
      // A server that appends under its monitor would block the vote.
      Defect.shown(!Threads.holdsMonitor(late.thread(), a.division), "TermLock");
      assertTrue(a.grants(vote("c", 2, at(1, 0))));
    }
    Defect.shown(Threads.get(late.result()) == AppendResult.SUCCESS, "TermLock");
  }

  /** Ratis sends such heartbeats while entries are under way. */
  @Test
  void aHeartbeatWithoutAPreviousEntryCommitsEntryZero() throws Exception {
    Server a = group.start("a", "abc");
    a.take(append("b", 1, configuration(1, 0, "abc")));
    a.take(heartbeat("c", 2).setLeaderCommit(0));

    // The follower now refuses the entry 0 that is really committed, and so never catches up.
    AppendResult result = a.answer(append("c", 2, configuration(2, 0, "abc")));
    Defect.shown(
        result == AppendResult.INCONSISTENCY, "FollowerAppends' limit of the commit index");
  }

  @Test
  void afterAConflictAnEntryCountsAsFlushedBeforeItIsWritten() throws Exception {
    Server a = group.start("a", "abc");
    a.take(append("b", 1, entry(1, 0), entry(1, 1), entry(1, 2)));
    a.store.stallDisk();
    var written = a.send(append("c", 2, entry(2, 1)).setPreviousLog(at(1, 0)));
    a.take(heartbeat("c", 2).setPreviousLog(at(2, 1)).setLeaderCommit(1));

    assertFalse(written.isDone());
    Defect.shown(
        a.log().getFlushIndex() >= 1 && a.log().getLastCommittedIndex() == 1,
        "FollowerAppends' wait for a truncation");
  }

  @Test
  void aRepeatedEntryIsConfirmedBeforeItIsWritten() throws Exception {
    Server a = group.start("a", "abc");
    LogEntryProto entry = entry(1, 0);
    a.store.stallDisk();
    var first = a.send(append("b", 1, entry));
    var second = a.send(append("b", 1, entry));

    Defect.shownSoon(second::isDone, "the wait for LogWorkers.drained before a confirmation");
    assertEquals(AppendResult.SUCCESS, second.get().getResult());
    assertFalse(first.isDone());
  }

  /** A follower with a running append does not become a candidate. */
  @Test
  void anAppendThatMeetsAnotherOneCountsAsRunningForEver() throws Exception {
    String workaround = "FollowerAppends' refusal of concurrent appends";
    Server a = group.start("a", "abc");
    LogEntryProto entry = entry(1, 0);
    Threads.Call<AppendResult> first;
    Threads.Call<AppendResult> second;
    AutoCloseableLock pause = a.log().readLock();
    try (pause) {
      first = Threads.start(() -> a.answer(append("b", 1, entry)));
      Threads.await("the first append runs", () -> Threads.waitsIn(first.thread(), "writeLock"));
      second = Threads.start(() -> a.answer(append("b", 1, entry)));
      Defect.shownSoon(second.result()::isDone, workaround);
    }
    assertEquals(AppendResult.SUCCESS, Threads.get(first.result()));
    assertThrows(ExecutionException.class, second.result()::get);
    Defect.shown(a.info().getRoleInfoProto().getFollowerInfo().getOutstandingOp() > 0, workaround);
  }

  @Test
  void aRepeatedEntryMakesAFollowerForgetALaterConfiguration() throws Exception {
    Server a = group.start("a", "abc");
    LogEntryProto entry = entry(1, 0);
    a.take(append("b", 1, entry, joint(1, 1, "abc", "abcd")));
    assertEquals("abcd", a.voters());
    a.take(append("b", 1, entry));

    assertTrue(a.log().get(1).hasConfigurationEntry());
    Defect.shown(a.voters().equals("abc"), "FollowerAppends' own handling of repeated entries");
  }

  @Test
  void aConflictMakesAFollowerForgetTheNewConfiguration() throws Exception {
    Server a = group.start("a", "abc");
    a.take(append("b", 1, entry(1, 0), entry(1, 1)));
    a.take(append("c", 2, entry(2, 1), joint(2, 2, "abc", "abcd")).setPreviousLog(at(1, 0)));
    assertTrue(a.log().get(2).hasConfigurationEntry());
    Defect.shown(a.voters().equals("abc"), "ConfigurationChanges.adoptAfterTruncation");
  }

  /** Each context has its entry, which the limit of the log's cache therefore does not free. */
  @Test
  void aFollowerKeepsEveryEntryOnTheHeapUntilItIsApplied() throws Exception {
    Server a = group.start("a", "abc");
    a.take(append("b", 1, entry(1, 0), entry(1, 1), entry(1, 2)));
    System.gc();

    long kept = a.store.contexts.stream().filter(context -> !context.refersTo(null)).count();
    Defect.shown(kept == 3, "FollowerLog.appendByRatis");
  }
}
