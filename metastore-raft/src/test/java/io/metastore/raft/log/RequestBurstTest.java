package io.metastore.raft.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.metastore.core.apply.EntryCodec;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.PutRequest;
import io.metastore.core.task.Burst;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.TestTimer;
import io.metastore.testkit.storage.TestThreads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of the proposals and reads that one thread brings in a {@link Burst}. */
final class RequestBurstTest {
  private static final Duration LONG = Duration.ofMinutes(5);
  private static final Proposal PUT =
      Proposal.newBuilder().setPut(PutRequest.getDefaultInstance()).build();

  private final FakeRaftLog log = new FakeRaftLog();
  private final TaskScope scope = TaskScope.open("burst-test");
  private final List<CompletableFuture<?>> outcomes = new ArrayList<>();

  @AfterEach
  void stop() {
    scope.close();
  }

  /** Returns a proposer whose loop waits, so that it takes nothing unless it is woken. */
  private Proposer idle(NodeMetrics metrics) {
    Proposer proposer = log.proposer(100, 1, LONG, metrics);
    FakeRaftLog.start(proposer, scope);
    TestThreads.await(
        "the loop waits",
        () ->
            Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("burst-test/propose"))
                .anyMatch(thread -> thread.getState() == Thread.State.WAITING));
    return proposer;
  }

  private void propose(Proposer proposer, int count) {
    Burst.run(
        () -> {
          for (int i = 0; i < count; i++) {
            outcomes.add(proposer.propose(PUT, LONG));
          }
        });
  }

  @Test
  void proposalsAtALeaderAreOneEntryThatTheStageSends() throws Exception {
    log.leads = true;
    propose(idle(new NodeMetrics() {}), 3);
    assertEquals(3, EntryCodec.proposals(log.submitted().entry()).size());
    assertEquals("burst-test/propose", Objects.requireNonNull(log.submitter).getName());
  }

  @Test
  void fewLargeProposalsAreSentBeforeTheEndOfTheirBurst() {
    log.leads = true;
    Proposer proposer = idle(new NodeMetrics() {});
    var put = PutRequest.newBuilder().setValue(ByteString.copyFrom(new byte[100 << 10]));
    Burst.run(
        () -> {
          for (int i = 0; i < 3; i++) {
            outcomes.add(proposer.propose(Proposal.newBuilder().setPut(put).build(), LONG));
          }
          TestThreads.await("the entry is sent", () -> log.submissionsLeft() == 1);
        });
  }

  @Test
  void aFollowerSendsItsEntryAtTheEndOfTheBurst() throws Exception {
    log.leads = false;
    propose(idle(new NodeMetrics() {}), 3);
    assertEquals(Thread.currentThread(), log.submitter);
    assertEquals(3, EntryCodec.proposals(log.submitted().entry()).size());
  }

  @Test
  void aCallerWithoutABurstLeavesTheSendingToTheStage() throws Exception {
    log.leads = false;
    outcomes.add(idle(new NodeMetrics() {}).propose(PUT, LONG));
    log.submitted();
    assertEquals("burst-test/propose", Objects.requireNonNull(log.submitter).getName());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void proposalsBeyondTheWindowFollowWithoutAnotherBurst(boolean leads) throws Exception {
    log.leads = leads;
    Proposer proposer = idle(new NodeMetrics() {});
    for (int i = 0; i < Window.BATCHES_MAX + 2; i++) {
      propose(proposer, 1);
      int sent = Math.min(i + 1, Window.BATCHES_MAX);
      TestThreads.await("the entry is sent", () -> log.submissionsLeft() == sent);
    }
    assertEquals(Window.BATCHES_MAX, log.submissionsLeft());
    for (int number = 1; number <= Window.BATCHES_MAX; number++) {
      FakeRaftLog.Submission submission = log.submitted();
      assertEquals(number, submission.batch());
      submission.answer().complete(null);
    }
    assertEquals(2, EntryCodec.proposals(log.submitted().entry()).size());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aFailureOfTheSendingFailsTheMemberAndNotTheThread(boolean leads) {
    log.leads = leads;
    IllegalStateException failure = new IllegalStateException("of this test");
    NodeMetrics failing =
        new NodeMetrics() {
          @Override
          public void proposed(int count) {
            throw failure;
          }
        };
    propose(idle(failing), 1);
    TestThreads.await("the scope fails", () -> scope.failure().isPresent());
    assertEquals(Optional.of(failure), scope.failure());
  }

  @Test
  void anErrorWhileAFollowerSendsFailsTheMemberAndNotTheThread() {
    log.leads = false;
    Error failure = new StackOverflowError("of this test");
    NodeMetrics failing =
        new NodeMetrics() {
          @Override
          public void proposed(int count) {
            throw failure;
          }
        };
    propose(idle(failing), 1);
    TestThreads.await("the scope fails", () -> scope.failure().isPresent());
    assertEquals(Optional.of(failure), scope.failure());
  }

  @Test
  void readsShareOneRoundAndTheirRepliesLeaveInParts() throws Exception {
    ReadBarrier barrier = new ReadBarrier(log, TestTimer.SHARED, 100, LONG, new NodeMetrics() {});
    AtomicInteger reads = new AtomicInteger();
    List<Integer> readsAtWakeup = new CopyOnWriteArrayList<>();
    Runnable wakeup = () -> readsAtWakeup.add(reads.get());
    Runnable read =
        () -> {
          reads.incrementAndGet();
          Burst.atEnd(wakeup);
        };
    Burst.run(
        () -> {
          for (int i = 0; i < 70; i++) {
            outcomes.add(barrier.await().thenRun(read));
          }
        });
    log.round().complete(null);
    TestThreads.await("three parts have left", () -> readsAtWakeup.size() == 3);
    assertEquals(List.of(32, 64, 70), readsAtWakeup);
    assertTrue(outcomes.stream().allMatch(CompletableFuture::isDone));
    assertEquals(0, log.roundsLeft());
  }
}
