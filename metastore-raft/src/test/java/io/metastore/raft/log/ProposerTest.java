package io.metastore.raft.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.apply.EntryCodec;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.consensus.Reply;
import io.metastore.core.fair.Flow;
import io.metastore.core.fair.Ticket;
import io.metastore.core.message.LeaseCheckpointRequest;
import io.metastore.core.message.LeaseRevokeRequest;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.PutResponse;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.Nodes;
import io.metastore.testkit.storage.Seed;
import io.metastore.testkit.storage.TestThreads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ProposerTest {
  private static final long ORIGIN = 99;
  private static final Duration LONG = Duration.ofMinutes(5);

  private final FakeRaftLog log = new FakeRaftLog();
  private final AtomicInteger failures = new AtomicInteger();
  private final NodeMetrics metrics =
      new NodeMetrics() {
        @Override
        public void proposalFailed() {
          failures.incrementAndGet();
        }
      };
  // Outcomes that a test does not check.
  private final List<CompletableFuture<Reply>> unheard = new ArrayList<>();
  private final TaskScope scope = TaskScope.open("test");

  @AfterEach
  void nothingFailed() {
    scope.close();
    assertEquals(Optional.empty(), scope.failure());
  }

  private Proposer started(int queueMax, Duration drainMax) {
    Proposer proposer = log.proposer(queueMax, ORIGIN, drainMax, metrics);
    FakeRaftLog.start(proposer, scope);
    return proposer;
  }

  private static Proposal proposal(String key) {
    return Proposal.newBuilder()
        .setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)))
        .build();
  }

  private static List<String> keys(FakeRaftLog.Submission submission) {
    return EntryCodec.proposals(submission.entry()).stream()
        .map(proposal -> proposal.getPut().getKey().toStringUtf8())
        .toList();
  }

  private static EntryCodec.Header header(FakeRaftLog.Submission submission) {
    return EntryCodec.header(submission.entry());
  }

  /** Applies an entry like the apply loop: first the replies, then the log's answer. */
  private static List<Reply> apply(Proposer proposer, FakeRaftLog.Submission submission) {
    List<Reply> replies = new ArrayList<>();
    Optional<List<Proposal>> found = proposer.outcomes().find(header(submission));
    found.ifPresent(
        proposals -> {
          proposals.forEach(p -> replies.add(new Reply.Done(PutResponse.newBuilder())));
          proposer.outcomes().replied(header(submission), replies);
        });
    submission.answer().complete(null);
    return replies;
  }

  private static ErrorCode failure(CompletableFuture<?> outcome) {
    ExecutionException thrown =
        assertThrows(
            ExecutionException.class,
            () -> outcome.get(Nodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    return assertInstanceOf(MetastoreException.class, thrown.getCause()).code();
  }

  @Test
  void whatWaitsTogetherIsOneEntryAndRepliesMatchByPosition() throws Exception {
    Proposer proposer = log.proposer(10, ORIGIN, LONG, metrics);
    List<CompletableFuture<Reply>> outcomes = new ArrayList<>();
    for (String key : List.of("a", "b", "c")) {
      outcomes.add(proposer.propose(proposal(key), LONG));
    }
    assertEquals(3, proposer.pendingCount());
    FakeRaftLog.start(proposer, scope);
    FakeRaftLog.Submission submission = log.submitted();
    assertEquals(List.of("a", "b", "c"), keys(submission));
    assertEquals(new EntryCodec.Header(ORIGIN, 1), header(submission));
    assertEquals(1, submission.batch());
    List<Reply> replies = apply(proposer, submission);
    for (int i = 0; i < 3; i++) {
      assertSame(replies.get(i), outcomes.get(i).get());
    }
    assertEquals(0, proposer.pendingCount());
    proposer.close();
  }

  /** Ticket that keeps the two times of its proposal. */
  private record Timed(Flow flow, List<Long> nanos) implements Ticket {
    Timed() {
      this(new Flow("timed", ""), new CopyOnWriteArrayList<>());
    }

    @Override
    public void replicated(long commitNanos, long applyNanos) {
      nanos.addAll(List.of(commitNanos, applyNanos));
    }
  }

  @Test
  void theTimeOfAProposalIsSplitWhereItsApplyBegins() throws Exception {
    Proposer proposer = started(10, LONG);
    Timed ticket = new Timed();
    long proposed = System.nanoTime();
    CompletableFuture<Reply> outcome = proposer.propose(proposal("a"), LONG, ticket);
    FakeRaftLog.Submission submission = log.submitted();
    long committing = System.nanoTime();
    assertTrue(proposer.outcomes().find(header(submission)).isPresent());
    long committed = System.nanoTime();
    Thread.sleep(20);
    apply(proposer, submission);
    long ended = System.nanoTime();
    outcome.get();

    long commit = ticket.nanos().getFirst();
    long apply = ticket.nanos().getLast();
    assertTrue(commit > 0 && commit <= committed - proposed, ticket::toString);
    assertTrue(apply >= 20_000_000 && apply <= ended - committing, ticket::toString);
    proposer.close();
  }

  @Test
  void aProposalThatTimesOutBeforeItsCommitHasNoTimeOfApply() throws Exception {
    Proposer proposer = started(10, Duration.ZERO);
    Timed ticket = new Timed();
    log.holdDeadlines();
    CompletableFuture<Reply> outcome =
        proposer.propose(proposal("a"), Duration.ofMillis(1), ticket);
    var _ = log.submitted();
    log.letDeadlinesPass();
    assertEquals(ErrorCode.TIMEOUT, failure(outcome));
    assertTrue(ticket.nanos().getFirst() > 0);
    assertEquals(0, ticket.nanos().getLast());
    proposer.close();
  }

  /** Proposes as many entries as may be unanswered, so that the next proposals wait. */
  private List<FakeRaftLog.Submission> occupyLog(Proposer proposer) throws Exception {
    List<FakeRaftLog.Submission> submissions = new ArrayList<>();
    for (int i = 0; i < Window.BATCHES_MAX; i++) {
      unheard.add(proposer.propose(proposal("a" + i), LONG));
      submissions.add(log.submitted());
    }
    return submissions;
  }

  @Test
  void entriesFollowAtOnceUntilTooManyAreUnanswered() throws Exception {
    Proposer proposer = started(10, LONG);
    List<FakeRaftLog.Submission> entries = occupyLog(proposer);
    CompletableFuture<Reply> second = proposer.propose(proposal("b"), LONG);
    CompletableFuture<Reply> third = proposer.propose(proposal("c"), LONG);
    assertEquals(0, log.submissionsLeft());
    apply(proposer, entries.removeFirst());
    FakeRaftLog.Submission next = log.submitted();
    assertEquals(List.of("b", "c"), keys(next));
    assertEquals(Window.BATCHES_MAX + 1, next.batch());
    apply(proposer, next);
    CompletableFuture.allOf(second, third).get();
    entries.forEach(entry -> apply(proposer, entry));
    proposer.close();
  }

  @Test
  void anEntryIsSubmittedAgainIfALaterStageHasWrappedItsFailure() throws Exception {
    Proposer proposer = started(10, LONG);
    CompletableFuture<Reply> outcome = proposer.propose(proposal("a"), LONG);
    log.submitted()
        .answer()
        .completeExceptionally(new CompletionException(FakeRaftLog.retryable()));
    assertFalse(outcome.isDone());
    apply(proposer, log.submitted());
    outcome.get();
    proposer.close();
  }

  @Test
  void nothingPassesAnEntryThatIsSubmittedAgain() throws Exception {
    Proposer proposer = started(5000, LONG);
    CompletableFuture<Reply> first = proposer.propose(proposal("a"), LONG);
    log.submitted().answer().completeExceptionally(FakeRaftLog.retryable());
    FakeRaftLog.Submission again = log.submitted();
    unheard.add(proposer.propose(proposal("b"), LONG));
    int left = 1 + proposeMany(proposer, unheard).size();
    apply(proposer, again);
    first.get();
    // One entry may have passed, if the loop was waiting already. The rest came together.
    for (int i = 0; i < 2; i++) {
      FakeRaftLog.Submission next = log.submitted();
      left -= keys(next).size();
      apply(proposer, next);
    }
    assertEquals(0, left);
    proposer.close();
  }

  /**
   * Proposes as much as fits into one entry. A loop that did not wait would take only a part of it.
   */
  private static List<String> proposeMany(
      Proposer proposer, List<CompletableFuture<Reply>> outcomes) {
    List<String> keys = new ArrayList<>();
    for (int i = 0; i < StageQueue.COUNT_MAX; i++) {
      keys.add("m" + i);
      outcomes.add(proposer.propose(proposal("m" + i), LONG));
    }
    return keys;
  }

  @Test
  void anEntryIsSubmittedAgainAtOnceWhenTheLeaderHasChanged() throws Exception {
    Proposer proposer = started(10, LONG);
    CompletableFuture<Void> change = log.leaderChange;
    CompletableFuture<Reply> outcome = proposer.propose(proposal("a"), LONG);
    FakeRaftLog.Submission first = log.submitted();
    TestThreads.await("the answer is awaited", () -> first.answer().getNumberOfDependents() > 0);
    log.leaderChange = new CompletableFuture<>();
    change.complete(null);
    first.answer().completeExceptionally(FakeRaftLog.retryable());
    assertSame(Thread.currentThread(), log.submitter, "no timer has taken part");
    apply(proposer, log.submitted());
    outcome.get();
    proposer.close();
  }

  @Test
  void anEntryIsBoundedByCountAndBytes() throws Exception {
    Proposer proposer = log.proposer(5000, ORIGIN, LONG, metrics);
    for (int i = 0; i < StageQueue.COUNT_MAX + 1; i++) {
      unheard.add(proposer.propose(proposal("k"), LONG));
    }
    String large = "x".repeat((int) StageQueue.BYTES_MAX / 2);
    unheard.add(proposer.propose(proposal(large), LONG));
    unheard.add(proposer.propose(proposal(large), LONG));
    FakeRaftLog.start(proposer, scope);
    List<Integer> sizes = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      FakeRaftLog.Submission submission = log.submitted();
      sizes.add(keys(submission).size());
      apply(proposer, submission);
    }
    assertEquals(List.of(StageQueue.COUNT_MAX, 2, 1), sizes);
    proposer.close();
  }

  @Test
  void aFullQueueRefuses() throws Exception {
    Proposer proposer = log.proposer(2, ORIGIN, Duration.ZERO, metrics);
    unheard.add(proposer.propose(proposal("a"), LONG));
    unheard.add(proposer.propose(proposal("b"), LONG));
    assertEquals(
        ErrorCode.REQUEST_TOO_MANY_REQUESTS, failure(proposer.propose(proposal("c"), LONG)));
    assertEquals(1, failures.get());
    proposer.close();
  }

  @Test
  void aQuietCallerAndACheckpointPassAFloodThatHasFilledTheQueue() throws Exception {
    Proposer proposer = log.proposer(3000, ORIGIN, Duration.ZERO, metrics);
    for (int i = 0; i < 3000; i++) {
      unheard.add(proposer.propose(proposal("flood"), LONG));
    }
    AtomicInteger granted = new AtomicInteger();
    Flow quiet = new Flow("quiet", "");
    unheard.add(
        proposer.propose(
            proposal("quiet"), LONG, new RecordingTicket(quiet, false, granted::incrementAndGet)));
    var checkpoint = LeaseCheckpointRequest.getDefaultInstance();
    unheard.add(
        proposer.propose(Proposal.newBuilder().setLeaseCheckpoint(checkpoint).build(), LONG));
    assertEquals(0, granted.get());
    FakeRaftLog.start(proposer, scope);
    assertEquals(
        List.of("", "flood", "quiet", "flood", "flood"), keys(log.submitted()).subList(0, 5));

    assertEquals(1, granted.get());
    proposer.close();
  }

  @Test
  void aFullQueueTakesCommandsForLeases() throws Exception {
    Proposer proposer = log.proposer(1, ORIGIN, Duration.ZERO, metrics);
    unheard.add(proposer.propose(proposal("a"), LONG));
    for (Proposal proposal :
        List.of(
            Proposal.newBuilder().setLeaseRevoke(LeaseRevokeRequest.getDefaultInstance()).build(),
            Proposal.newBuilder()
                .setLeaseCheckpoint(LeaseCheckpointRequest.getDefaultInstance())
                .build())) {
      assertFalse(proposer.propose(proposal, LONG).isDone());
    }
    proposer.close();
  }

  @Test
  void aRetryableFailureIsSubmittedAgainUnderItsNumber() throws Exception {
    Proposer proposer = started(10, LONG);
    CompletableFuture<Reply> outcome = proposer.propose(proposal("a"), LONG);
    for (int i = 0; i < 3; i++) {
      FakeRaftLog.Submission submission = log.submitted();
      assertEquals(1, submission.batch());
      assertEquals(List.of("a"), keys(submission));
      submission.answer().completeExceptionally(FakeRaftLog.retryable());
    }
    assertFalse(outcome.isDone());
    apply(proposer, log.submitted());
    outcome.get();
    proposer.close();
  }

  @Test
  @DisplayName("88: what was proposed shortly before an election timed out because of that")
  void whatTimesOutAfterAnElectionSaysSo() throws Exception {
    Proposer proposer = started(10, Duration.ofMillis(1));
    log.holdDeadlines();
    CompletableFuture<Reply> outcome = proposer.propose(proposal("a"), Duration.ofMillis(1));
    log.submitted();
    log.leader = 0;
    log.term = 4;
    log.leader = 3;
    log.letDeadlinesPass();
    assertEquals(ErrorCode.TIMEOUT_DUE_TO_LEADER_FAIL, failure(outcome));
    assertEquals(ErrorCode.TIMEOUT, failure(proposer.propose(proposal("b"), Duration.ofMillis(1))));
    proposer.close();
  }

  @Test
  void whatTimesOutWithoutALeaderTimesOut() throws Exception {
    log.leader = 0;
    Proposer proposer = started(10, Duration.ofMillis(1));
    assertEquals(ErrorCode.TIMEOUT, failure(proposer.propose(proposal("a"), Duration.ofMillis(1))));
    proposer.close();
  }

  @Test
  void anyOtherFailureLeavesTheOutcomeUnknown() throws Exception {
    Proposer proposer = started(10, LONG);
    CompletableFuture<Reply> outcome = proposer.propose(proposal("a"), LONG);
    FakeRaftLog.Submission submission = log.submitted();
    submission.answer().completeExceptionally(new IllegalStateException("of this test"));
    assertEquals(ErrorCode.TIMEOUT, failure(outcome));
    // The entry may still be applied, but has no callers any more.
    assertEquals(Optional.empty(), proposer.outcomes().find(header(submission)));
    proposer
        .outcomes()
        .replied(header(submission), List.of(new Reply.Done(PutResponse.newBuilder())));
    CompletableFuture<Reply> next = proposer.propose(proposal("b"), LONG);
    apply(proposer, log.submitted());
    next.get();
    proposer.close();
  }

  @Test
  void deadlinesEndWaitingInTheQueueAndInTheLog() throws Exception {
    Proposer proposer = started(10, LONG);
    List<FakeRaftLog.Submission> others = occupyLog(proposer);
    apply(proposer, others.removeFirst());
    log.holdDeadlines();
    CompletableFuture<Reply> inLog = proposer.propose(proposal("a"), Duration.ofMillis(1));
    FakeRaftLog.Submission submission = log.submitted();
    log.letDeadlinesPass();
    CompletableFuture<Reply> queued = proposer.propose(proposal("b"), Duration.ZERO);
    CompletableFuture<Reply> patient = proposer.propose(proposal("c"), LONG);
    assertEquals(ErrorCode.TIMEOUT, failure(inLog));
    assertEquals(ErrorCode.TIMEOUT, failure(queued));
    assertFalse(patient.isDone());
    apply(proposer, others.removeFirst());
    submission.answer().complete(null);
    FakeRaftLog.Submission next = log.submitted();
    assertEquals(List.of("c"), keys(next), "what was given up is not proposed");
    apply(proposer, next);
    patient.get();
    others.forEach(other -> apply(proposer, other));
    proposer.close();
  }

  @Test
  void aBatchThatNobodyWaitsForIsNotRetried() throws Exception {
    Proposer proposer = started(10, LONG);
    log.holdDeadlines();
    CompletableFuture<Reply> outcome = proposer.propose(proposal("a"), Duration.ofMillis(1));
    FakeRaftLog.Submission submission = log.submitted();
    log.letDeadlinesPass();
    assertEquals(ErrorCode.TIMEOUT, failure(outcome));
    submission.answer().completeExceptionally(FakeRaftLog.retryable());
    CompletableFuture<Reply> next = proposer.propose(proposal("b"), LONG);
    FakeRaftLog.Submission following = log.submitted();
    assertEquals(2, following.batch());
    apply(proposer, following);
    next.get();
    proposer.close();
  }

  @Test
  void theLongestTimeoutIsNoOverflow() throws Exception {
    Proposer proposer = started(10, LONG);
    CompletableFuture<Reply> outcome =
        proposer.propose(proposal("a"), Duration.ofSeconds(Long.MAX_VALUE));
    apply(proposer, log.submitted());
    outcome.get();
    proposer.close();
  }

  @Test
  void entriesOfAnotherRunAreNotOurs() throws Exception {
    Proposer proposer = started(10, LONG);
    unheard.add(proposer.propose(proposal("a"), LONG));
    FakeRaftLog.Submission submission = log.submitted();
    assertEquals(Optional.empty(), proposer.outcomes().find(new EntryCodec.Header(ORIGIN + 1, 1)));
    assertTrue(proposer.outcomes().find(header(submission)).isPresent());
    apply(proposer, submission);
    proposer.close();
  }

  @Test
  void closeLetsThroughWhatIsQueuedAndRefusesTheRest() throws Exception {
    Proposer proposer = started(10, LONG);
    List<FakeRaftLog.Submission> entries = occupyLog(proposer);
    CompletableFuture<Reply> queued = proposer.propose(proposal("b"), LONG);
    try (TestThreads threads = new TestThreads()) {
      threads.run(
          () -> {
            proposer.close();
            return 0;
          });
      TestThreads.await(
          "new commands are refused",
          () -> proposer.propose(proposal("late"), LONG).isCompletedExceptionally());
      entries.forEach(entry -> apply(proposer, entry));
      FakeRaftLog.Submission next = log.submitted();
      assertEquals("b", keys(next).getFirst());
      apply(proposer, next);
      threads.join();
    }
    queued.get();
    assertEquals(ErrorCode.STOPPED, failure(proposer.propose(proposal("c"), LONG)));
    proposer.close();
  }

  @Test
  void atTheEndOfTheDrainOnlyWhatNeverLeftTheQueueIsKnownNotToHappen() throws Exception {
    Proposer proposer = started(10, Duration.ofMillis(1));
    List<FakeRaftLog.Submission> entries = occupyLog(proposer);
    CompletableFuture<Reply> queued = proposer.propose(proposal("b"), LONG);
    proposer.close();
    for (CompletableFuture<Reply> inLog : unheard) {
      assertEquals(ErrorCode.TIMEOUT, failure(inLog));
    }
    assertEquals(ErrorCode.STOPPED, failure(queued));
    entries.forEach(entry -> entry.answer().completeExceptionally(FakeRaftLog.retryable()));
    scope.close();
    assertEquals(0, log.submissionsLeft(), "something was submitted after the close");
    assertEquals(0, proposer.pendingCount());
  }

  @Test
  void closeAfterTheLoopsWereCancelledLeavesNothingOpen() throws Exception {
    Proposer proposer = started(10, LONG);
    var _ = occupyLog(proposer);
    CompletableFuture<Reply> queued = proposer.propose(proposal("b"), LONG);
    scope.close();
    proposer.close();
    for (CompletableFuture<Reply> inLog : unheard) {
      assertEquals(ErrorCode.TIMEOUT, failure(inLog));
    }
    assertEquals(ErrorCode.STOPPED, failure(queued));
  }

  @Test
  @Tag("long")
  void noInterleavingLeavesAnOutcomeOpenOrStopsWhatWasProposed() throws Exception {
    Random random = Seed.random("ProposerTest");
    for (int round = 0; round < 200; round++) {
      oneInterleaving(random.nextInt(300), random.nextInt(3));
    }
  }

  private void oneInterleaving(int spins, int drainMillis) throws Exception {
    FakeRaftLog roundLog = new FakeRaftLog();
    List<List<String>> submitted = new ArrayList<>();
    AtomicBoolean closed = new AtomicBoolean();
    List<CompletableFuture<Reply>> outcomes = new ArrayList<>();
    Set<String> stopped = ConcurrentHashMap.newKeySet();
    Proposer proposer =
        roundLog.proposer(50, ORIGIN, Duration.ofMillis(drainMillis), NodeMetrics.NONE);
    try (TestThreads threads = new TestThreads();
        TaskScope loops = TaskScope.open("round")) {
      FakeRaftLog.start(proposer, loops);
      threads.run(
          () -> {
            for (int i = 0; !closed.get(); i++) {
              CompletableFuture<Reply> outcome = proposer.propose(proposal("k" + i), LONG);
              String key = "k" + i;
              outcomes.add(
                  outcome.whenComplete(
                      (reply, failed) -> {
                        if (failed instanceof MetastoreException e
                            && e.code() == ErrorCode.STOPPED) {
                          stopped.add(key);
                        }
                      }));
            }
            return 0;
          });
      threads.run(
          () -> {
            while (!closed.get() || roundLog.submissionsLeft() > 0) {
              if (roundLog.submissionsLeft() > 0) {
                FakeRaftLog.Submission submission = roundLog.submitted();
                submitted.add(keys(submission));
                apply(proposer, submission);
              }
            }
            return 0;
          });
      for (int i = 0; i < spins; i++) {
        Thread.onSpinWait();
      }
      proposer.close();
      closed.set(true);
      threads.join();
    }
    assertEquals(0, proposer.pendingCount());
    outcomes.forEach(outcome -> assertTrue(outcome.isDone(), "an outcome was left open"));
    submitted.forEach(
        batch -> batch.forEach(key -> assertFalse(stopped.contains(key), key + " was proposed")));
  }
}
