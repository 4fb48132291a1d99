package io.metastore.raft.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.core.apply.EntryGroup;
import io.metastore.core.consensus.Backlog;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.TestTimer;
import io.metastore.raft.log.RaftLog.RetryableException;
import io.metastore.testkit.storage.TestThreads;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Positions of a log whose answers the test gives. Entries are named by their sizes in bytes. */
class LeaderAppendsTest {
  private static final int WAITING_MAX = 100_000;

  private final List<List<Integer>> positions = new CopyOnWriteArrayList<>();
  private final List<CompletableFuture<Void>> answers = new CopyOnWriteArrayList<>();
  private final List<CompletableFuture<Void>> outcomes = new ArrayList<>();
  private final List<CompletableFuture<Void>> writes = new CopyOnWriteArrayList<>();
  private final List<Thread> appenders = new CopyOnWriteArrayList<>();
  private final FakeRaftLog log = new FakeRaftLog();
  private final Proposer proposer =
      new Proposer(
          log,
          new Proposer.Limits(1, 1, WAITING_MAX, Duration.ZERO, Duration.ZERO),
          1,
          TestTimer.SHARED,
          () -> 0,
          NodeMetrics.NONE);
  private final LeaderAppends appends = proposer.appends();
  private final TaskScope scope = TaskScope.open("test");

  @BeforeEach
  void start() {
    log.leads = true;
    log.appends = this::log;
    scope.fork("propose", proposer::run);
  }

  @AfterEach
  void stop() {
    scope.close();
  }

  private RaftLog.Appended log(byte[] group) {
    appenders.add(Thread.currentThread());
    writes.add(new CompletableFuture<>());
    answers.add(new CompletableFuture<>());
    RaftLog.Appended appended = new RaftLog.Appended(writes.getLast(), answers.getLast());
    positions.add(
        EntryGroup.split(ByteBuffer.wrap(group)).stream().map(ByteBuffer::remaining).toList());
    return appended;
  }

  private void append(int size) {
    outcomes.add(appends.add(new byte[size]));
  }

  private void awaitPositions(int count) {
    TestThreads.await("position " + count + " follows", () -> positions.size() == count);
  }

  private void assertRetryable(int entry) {
    assertInstanceOf(
        RetryableException.class,
        assertThrows(ExecutionException.class, () -> outcomes.get(entry).get()).getCause());
  }

  @Test
  void entriesThatComeWhileTheDiskIsBusyShareTheNextPosition() throws Exception {
    append(1);
    awaitPositions(1);
    append(2);
    append(3);
    assertEquals(List.of(List.of(1)), positions);
    writes.get(0).complete(null);
    awaitPositions(2);
    assertEquals(List.of(List.of(1), List.of(2, 3)), positions);
    assertFalse(outcomes.get(0).isDone(), "an entry is answered when it is applied");
    answers.get(0).complete(null);
    assertTrue(outcomes.get(0).isDone());
    assertFalse(outcomes.get(1).isDone());
    answers.get(1).complete(null);
    outcomes.get(1).get();
    outcomes.get(2).get();
  }

  @Test
  void oneFullBatchFollowsWhileTheDiskIsBusy() {
    int full = (int) StageQueue.BYTES_MAX;
    append(1);
    awaitPositions(1);
    append(full);
    awaitPositions(2);
    append(full);
    assertEquals(List.of(List.of(1), List.of(full)), positions);
    answers.get(0).complete(null);
    awaitPositions(3);
  }

  @Test
  void theCallerLeavesTheLogToTheStage() {
    append(1);
    awaitPositions(1);
    assertFalse(appenders.contains(Thread.currentThread()));
  }

  @Test
  void entriesThatComeWhileTheStoreIsBusyShareTheNextPosition() {
    appends.storeApplies(true);
    append(1);
    append(2);
    assertEquals(List.of(), positions);
    appends.storeApplies(false);
    awaitPositions(1);
    assertEquals(List.of(List.of(1, 2)), positions);
  }

  @Test
  void aDeposedLeaderDoesNotWaitForItsStore() {
    appends.storeApplies(true);
    append(1);
    log.leads = false;
    appends.leadershipChanged();
    awaitPositions(1);
  }

  @Test
  void anEntryWaitsForNoFollowerAndNoCaller() {
    for (int i = 0; i < 5; i++) {
      append(i + 1);
      awaitPositions(i + 1);
      writes.get(i).complete(null);
    }
  }

  @Test
  void entriesAreRefusedWhileTooManyBytesWait() {
    append(1);
    awaitPositions(1);
    append(WAITING_MAX);
    append(1);
    assertRetryable(2);
    writes.get(0).complete(null);
    awaitPositions(2);
    assertEquals(List.of(List.of(1), List.of(WAITING_MAX)), positions);
    append(2);
    assertFalse(outcomes.get(3).isDone());
    assertEquals(new Backlog("entries", 2, WAITING_MAX), appends.backlog());
  }

  @Test
  void afterAFailureTheNextEntriesFollow() {
    append(1);
    awaitPositions(1);
    append(2);
    answers.get(0).completeExceptionally(new RetryableException("not the leader", null));
    assertRetryable(0);
    awaitPositions(2);
    assertEquals(List.of(List.of(1), List.of(2)), positions);
  }
}
