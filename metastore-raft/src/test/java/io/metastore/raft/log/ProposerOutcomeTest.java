package io.metastore.raft.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.error.UnknownOutcomeException;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.consensus.Reply;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.PutRequest;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.Nodes;
import io.metastore.testkit.storage.TestThreads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Failures of proposals that get no reply. */
@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ProposerOutcomeTest {
  private static final Duration LONG = Duration.ofMinutes(5);

  private final FakeRaftLog log = new FakeRaftLog();
  private final TaskScope scope = TaskScope.open("test");

  @AfterEach
  void nothingFailed() {
    scope.close();
    assertEquals(Optional.empty(), scope.failure());
  }

  private Proposer started(int queueMax, Duration drainMax) {
    Proposer proposer = log.proposer(queueMax, 99, drainMax, NodeMetrics.NONE);
    FakeRaftLog.start(proposer, scope);
    return proposer;
  }

  private static Proposal proposal(String key) {
    return Proposal.newBuilder()
        .setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)))
        .build();
  }

  private static ErrorCode failure(CompletableFuture<?> outcome) {
    ExecutionException thrown =
        assertThrows(
            ExecutionException.class,
            () -> outcome.get(Nodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    return assertInstanceOf(MetastoreException.class, thrown.getCause()).code();
  }

  /** Submits as many entries as may be unanswered, so that the next proposal stays queued. */
  private List<CompletableFuture<Reply>> fillLog(Proposer proposer) throws InterruptedException {
    List<CompletableFuture<Reply>> inLog = new ArrayList<>();
    while (inLog.size() < Window.BATCHES_MAX) {
      inLog.add(proposer.propose(proposal("a"), LONG));
      log.submitted();
    }
    return inLog;
  }

  /** Proposes with a short timeout and returns the error code. */
  private ErrorCode timedOut(Proposer proposer) {
    return failure(proposer.propose(proposal("k"), Duration.ofMillis(1)));
  }

  @Test
  @DisplayName("88: what times out while the connection to the leader was lost says so")
  void whatTimesOutSaysWhetherTheConnectionWasLost() throws Exception {
    Proposer proposer = started(10, Duration.ofMillis(1));
    assertEquals(ErrorCode.TIMEOUT, timedOut(proposer), "connected");
    log.connectedNanos = OptionalLong.empty();
    assertEquals(ErrorCode.TIMEOUT_DUE_TO_CONNECTION_LOST, timedOut(proposer), "lost");
    log.connectedNanos = OptionalLong.of(System.nanoTime() + LONG.toNanos());
    assertEquals(ErrorCode.TIMEOUT_DUE_TO_CONNECTION_LOST, timedOut(proposer), "connected again");
    log.leader = 0;
    assertEquals(ErrorCode.TIMEOUT, timedOut(proposer), "there is nobody to be connected to");
    proposer.close();
  }

  @Test
  @DisplayName("88: an election explains a timeout before a lost connection does")
  void whatTimesOutAfterAnElectionBlamesNoConnection() throws Exception {
    Proposer proposer = started(10, Duration.ofMillis(1));
    log.connectedNanos = OptionalLong.empty();
    log.holdDeadlines();
    CompletableFuture<Reply> outcome = proposer.propose(proposal("a"), Duration.ofMillis(1));
    log.submitted();
    log.term = 4;
    log.leader = 3;
    log.letDeadlinesPass();
    assertEquals(ErrorCode.TIMEOUT_DUE_TO_LEADER_FAIL, failure(outcome));
    proposer.close();
  }

  @Test
  void aLogThatThrowsFailsTheEntryAndNotTheProposer() throws Exception {
    Proposer proposer = started(10, LONG);
    CompletableFuture<Reply> outcome = proposer.propose(proposal("a"), LONG);
    FakeRaftLog.Submission first = log.submitted();
    log.submitFails.set(Optional.of(new IllegalStateException("of this test")));
    first.answer().completeExceptionally(FakeRaftLog.retryable());
    assertEquals(ErrorCode.TIMEOUT, failure(outcome));
    CompletableFuture<Reply> next = proposer.propose(proposal("b"), LONG);
    assertEquals(2, log.submitted().batch());
    assertFalse(next.isDone());
    log.quorum = false;
    proposer.close();
  }

  @Test
  void aBatchThatComesInASnapshotIsForgottenWhenNobodyWaitsAnyMore() throws Exception {
    Proposer proposer = started(10, LONG);
    log.holdDeadlines();
    CompletableFuture<Reply> outcome = proposer.propose(proposal("a"), Duration.ofMillis(1));
    log.submitted().answer().complete(null);
    log.letDeadlinesPass();
    assertEquals(ErrorCode.TIMEOUT, failure(outcome));
    TestThreads.await("it is forgotten", () -> proposer.pendingCount() == 0);
    proposer.close();
  }

  @Test
  void closeDoesNotWaitForAMajorityThatIsNotThere() throws Exception {
    Proposer proposer = started(10, LONG);
    List<CompletableFuture<Reply>> inLog = fillLog(proposer);
    CompletableFuture<Reply> queued = proposer.propose(proposal("b"), LONG);
    log.quorum = false;
    proposer.close();
    for (CompletableFuture<Reply> outcome : inLog) {
      assertEquals(ErrorCode.TIMEOUT, failure(outcome));
    }
    assertEquals(ErrorCode.STOPPED, failure(queued));
  }

  @Test
  void whoeverWaitsWhenTheMemberFailsIsToldWhyAtOnce() throws Exception {
    Proposer proposer = started(10, LONG);
    List<CompletableFuture<Reply>> inLog = fillLog(proposer);
    CompletableFuture<Reply> queued = proposer.propose(proposal("b"), LONG);
    proposer.abandon("its disk is full");
    CompletableFuture<Reply> late = proposer.propose(proposal("c"), LONG);
    String text = "etcdserver: server stopped: its disk is full";
    for (CompletableFuture<Reply> outcome : inLog) {
      assertFailsWith(UnknownOutcomeException.class, text, outcome);
    }
    assertFailsWith(UnavailableException.class, text, queued);
    assertFailsWith(UnavailableException.class, text, late);
    // Does not wait for entries in the log: LONG would exceed the test's timeout.
    proposer.close();
  }

  @Test
  void aLaterFailureDoesNotHideWhyTheMemberHasStopped() throws Exception {
    Proposer proposer = started(10, LONG);
    proposer.abandon("its disk is full");
    proposer.abandon("it failed");
    assertFailsWith(
        UnavailableException.class,
        "etcdserver: server stopped: its disk is full",
        proposer.propose(proposal("a"), LONG));
  }

  private static void assertFailsWith(
      Class<? extends MetastoreException> kind, String text, CompletableFuture<?> outcome) {
    ExecutionException thrown = assertThrows(ExecutionException.class, () -> Nodes.get(outcome));
    assertEquals(text, assertInstanceOf(kind, thrown.getCause()).getMessage());
  }
}
