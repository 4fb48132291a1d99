package io.metastore.raft.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageOptions;
import io.metastore.core.apply.Commit;
import io.metastore.core.apply.EntryCodec;
import io.metastore.core.apply.LocalProposals;
import io.metastore.core.apply.StateMachine;
import io.metastore.core.member.StoredSeal;
import io.metastore.core.message.MemberCommand;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.Seal;
import io.metastore.core.message.SealChange;
import io.metastore.core.task.Pace;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.HookedProvider;
import io.metastore.testkit.storage.TestThreads;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class FlusherTest {
  @TempDir Path directory;
  private final AtomicInteger flushes = new AtomicInteger();
  private final AtomicInteger purges = new AtomicInteger();
  private final TaskScope scope = TaskScope.open("test");
  private volatile boolean broken;
  private volatile Runnable duringFlush = () -> {};
  private StorageEngine engine;
  private StateMachine machine;
  private Flusher flusher;

  @BeforeEach
  void open() {
    engine =
        new HookedProvider("memory", n -> {}, this::beforeFlush).open(StorageOptions.of(directory));
    machine = StateMachine.open(engine, LocalProposals.NONE);
    flusher = new Flusher(engine, machine);
  }

  private void beforeFlush() {
    flushes.incrementAndGet();
    duringFlush.run();
    if (broken) {
      throw new StorageException("the disk of this test is full");
    }
  }

  @AfterEach
  void close() {
    scope.close();
    machine.close();
    engine.close();
  }

  private void apply(int index, Proposal... proposals) {
    machine.apply(
        List.of(
            new Commit(
                index,
                1,
                List.of(
                    ByteBuffer.wrap(
                        EntryCodec.encode(new EntryCodec.Header(1, index), List.of(proposals)))))));
  }

  @Test
  void theEngineIsFlushedAfterAFixedAmountOfLogAndThenThePurgeFollows() throws Exception {
    flusher.start(scope, index -> purges.incrementAndGet());
    apply(1);
    flusher.applied(0, Flusher.FLUSH_BYTES - 1);
    assertEquals(0, flusher.flushed().appliedIndex());
    flusher.applied(0, 1);
    TestThreads.await("the log is purged", () -> purges.get() == 1);
    assertEquals(1, flushes.get());
    assertEquals(1, flusher.flushed().appliedIndex());
    apply(2);
    flusher.applied(0, Flusher.FLUSH_BYTES);
    TestThreads.await("the log is purged again", () -> purges.get() == 2);
    assertEquals(2, flusher.flushed().appliedIndex());
  }

  @Test
  void muchLogEndsThePauseAfterASlowFlush() throws Exception {
    flusher.start(scope, index -> purges.incrementAndGet(), endlessPauses());
    flusher.request();
    for (int round = 1; round <= 5; round++) {
      awaitPurges(round);
      flusher.applied(1, Flusher.PAUSE_BYTES_MAX - 1);
      // A flush by another thread purges nothing, so the log still counts.
      flusher.flush();
      flusher.applied(1, 1);
    }
    awaitPurges(6);
  }

  @Test
  void logThatArrivesDuringAFlushEndsThePauseAfterIt() throws Exception {
    duringFlush = () -> flusher.applied(1, flushes.get() < 5 ? Flusher.PAUSE_BYTES_MAX : 0);
    flusher.start(scope, index -> purges.incrementAndGet(), endlessPauses());
    flusher.request();
    awaitPurges(5);
  }

  private static Pace endlessPauses() {
    return new Pace(Integer.MAX_VALUE, Duration.ofSeconds(1));
  }

  private void awaitPurges(int count) throws Exception {
    TestThreads.await("purge " + count, () -> purges.get() == count);
  }

  @Test
  void theEndOfASealIsFlushedAtOnce() throws Exception {
    flusher.start(scope, index -> purges.incrementAndGet());
    changeSeal(1, Seal.newBuilder().setSealed(true));
    assertTrue(machine.state().isSealed());

    changeSeal(2, Seal.newBuilder());

    TestThreads.await("the flush", () -> flusher.flushed().appliedIndex() == 2);
  }

  private void changeSeal(int index, Seal.Builder next) {
    var change = SealChange.newBuilder().setExpected(machine.query(StoredSeal::of)).setNext(next);
    apply(
        index, Proposal.newBuilder().setMember(MemberCommand.newBuilder().setSeal(change)).build());
    flusher.applied(1, 1);
  }

  @RepeatedTest(100)
  void aRestartReplaysAFewThousandEntriesHoweverSmallTheyAre() throws Exception {
    flusher.start(scope, index -> purges.incrementAndGet());
    for (int i = 1; i <= 12_000; i++) {
      flusher.applied(1, 1);
    }
    TestThreads.await("the log is purged", () -> purges.get() == 1);
  }

  @Test
  void aRemovalThatIsAwaitedIsDurableWhenItIsToldOf() {
    apply(1);
    flusher.removed(false);
    assertEquals(0, flushes.get());
    flusher.removed(true);
    assertEquals(1, flushes.get());
    assertEquals(1, flusher.flushed().appliedIndex());
  }

  @Test
  void theLastFlushHappensOnlyWhenThereIsSomethingToFlush() {
    flusher.flushAtClose();
    assertEquals(0, flushes.get());
    apply(1);
    flusher.applied(1, 10);
    flusher.flushAtClose();
    flusher.flushAtClose();
    assertEquals(1, flushes.get());
    assertEquals(1, flusher.flushed().appliedIndex());
  }

  @Test
  void aFailedFlushIsTheScopesFailureAndMovesNothing() {
    broken = true;
    flusher.start(scope, index -> purges.incrementAndGet());
    apply(1);
    flusher.applied(0, Flusher.FLUSH_BYTES);
    ExecutionException thrown = assertThrows(ExecutionException.class, scope::join);
    assertInstanceOf(StorageException.class, thrown.getCause());
    assertEquals(0, flusher.flushed().appliedIndex());
    assertEquals(0, purges.get());
  }
}
