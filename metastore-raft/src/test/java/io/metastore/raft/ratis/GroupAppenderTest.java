package io.metastore.raft.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.core.apply.EntryGroup;
import io.metastore.core.consensus.Backlog;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.TestTimer;
import io.metastore.raft.log.RaftLog.RetryableException;
import io.metastore.testkit.storage.TestThreads;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Positions of a log whose answers the test gives. Entries are named by their sizes in bytes. */
class GroupAppenderTest {
  private static final int LARGE = 20_000;
  private static final int WAITING_MAX = 100_000;
  private static final long GROUP_NANOS = 1_000_000;

  private final List<List<Integer>> positions = new CopyOnWriteArrayList<>();
  private final List<CompletableFuture<Void>> answers = new CopyOnWriteArrayList<>();
  private final List<CompletableFuture<Void>> outcomes = new ArrayList<>();
  // Moved by the test: if it ran by itself, a pause of the test would end the wait for callers.
  private final AtomicLong now = new AtomicLong();
  private boolean alone;
  private final GroupAppender appender =
      new GroupAppender(this::log, TestTimer.SHARED, WAITING_MAX, now::get, () -> alone);

  private CompletableFuture<Void> log(byte[] group) {
    positions.add(
        EntryGroup.split(ByteBuffer.wrap(group)).stream().map(ByteBuffer::remaining).toList());
    CompletableFuture<Void> answer = new CompletableFuture<>();
    answers.add(answer);
    return answer;
  }

  private void append(int size) {
    outcomes.add(appender.append(new byte[size]));
  }

  @Test
  void entriesThatWaitShareThePositionAfterTheOneThatIsApplied() {
    append(1);
    append(2);
    append(3);
    appender.committed();
    assertEquals(List.of(List.of(1)), positions);

    now.addAndGet(GROUP_NANOS);
    answers.get(0).complete(null);
    assertTrue(outcomes.get(0).isDone());
    assertEquals(List.of(List.of(1)), positions, "the answered caller may write again");
    append(4);
    assertEquals(List.of(List.of(1), List.of(2, 3, 4)), positions);
    assertFalse(outcomes.get(1).isDone());
    answers.get(1).complete(null);
    assertTrue(outcomes.get(1).isDone());
    assertTrue(outcomes.get(2).isDone());
  }

  @Test
  void entriesDoNotWaitLongForCallersThatStaySilent() {
    GroupAppender timed = new GroupAppender(this::log, TestTimer.SHARED, WAITING_MAX);
    try (TaskScope scope = TaskScope.open("test")) {
      scope.fork("appender", timed::run);
      outcomes.add(timed.append(new byte[1]));
      outcomes.add(timed.append(new byte[2]));
      answers.get(0).complete(null);
      TestThreads.await("the second entry follows", () -> answers.size() == 2);
      answers.get(1).complete(null);
      TestThreads.await("all are applied", () -> outcomes.get(1).isDone());
      scope.cancel();
    }
  }

  @Test
  void manyCallersWaitOnlyForThoseOfOtherMembers() {
    append(1);
    append(3000);
    now.addAndGet(GROUP_NANOS);
    answers.get(0).complete(null);
    assertEquals(1, positions.size());
    alone = true;
    appender.committed();
    assertEquals(2, positions.size());
  }

  @Test
  void oneCallerAloneNeverWaits() {
    for (int i = 0; i < 3; i++) {
      append(i + 1);
      assertEquals(i + 1, positions.size());
      now.addAndGet(GROUP_NANOS);
      answers.get(i).complete(null);
    }
  }

  @Test
  void aLargeEntryThatWaitsFollowsAtTheCommit() {
    append(1);
    append(LARGE);
    assertEquals(List.of(List.of(1)), positions);
    appender.committed();
    assertEquals(List.of(List.of(1), List.of(LARGE)), positions);
  }

  @Test
  void aLargeEntryThatComesAfterTheCommitFollowsAtOnce() {
    append(1);
    appender.committed();
    append(LARGE);
    assertEquals(List.of(List.of(1), List.of(LARGE)), positions);
    // The answer to the first one lets nothing pass the second.
    append(2);
    answers.get(0).complete(null);
    assertEquals(2, positions.size());
  }

  @Test
  void entriesAreRefusedWhileTooManyBytesWait() {
    append(1);
    append(WAITING_MAX);
    append(1);
    assertInstanceOf(
        RetryableException.class,
        assertThrows(ExecutionException.class, () -> outcomes.get(2).get()).getCause());
    appender.committed();
    assertEquals(List.of(List.of(1), List.of(WAITING_MAX)), positions);
    append(2);
    assertFalse(outcomes.get(3).isDone());
    assertEquals(new Backlog("entries", 2, WAITING_MAX), appender.backlog());
  }

  @Test
  void afterAFailureTheNextEntriesFollow() {
    append(1);
    append(2);
    now.addAndGet(GROUP_NANOS);
    answers.get(0).completeExceptionally(new RetryableException("not the leader", null));
    assertInstanceOf(
        RetryableException.class,
        assertThrows(ExecutionException.class, () -> outcomes.get(0).get()).getCause());
    append(3);
    assertEquals(List.of(List.of(1), List.of(2, 3)), positions);
  }
}
