package io.metastore.raft.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.task.Burst;
import io.metastore.core.task.ScopeTimer;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.Nodes;
import io.metastore.raft.TestTimer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ReadBarrierTest {
  private static final Duration LONG = Duration.ofMinutes(5);

  private final FakeRaftLog log = new FakeRaftLog();
  private final List<Integer> passed = new CopyOnWriteArrayList<>();
  private final NodeMetrics metrics =
      new NodeMetrics() {
        @Override
        public void readBarrierPassed(int readers, long durationNanos) {
          passed.add(readers);
        }
      };

  private ReadBarrier barrier(int callersMax, Duration timeout) {
    return new ReadBarrier(log, TestTimer.SHARED, callersMax, timeout, metrics);
  }

  private static ErrorCode failure(CompletableFuture<Void> caller) {
    ExecutionException thrown =
        assertThrows(
            ExecutionException.class,
            () -> caller.get(Nodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    return assertInstanceOf(MetastoreException.class, thrown.getCause()).code();
  }

  @Test
  @DisplayName("28: a read is not served by a read index that was asked for before it came")
  void aCallerThatComesDuringARoundWaitsForTheNextOne() throws Exception {
    ReadBarrier barrier = barrier(10, LONG);
    CompletableFuture<Void> first = barrier.await();
    CompletableFuture<Void> round = log.round();
    CompletableFuture<Void> second = barrier.await();
    CompletableFuture<Void> third = barrier.await();
    round.complete(null);
    first.get();
    CompletableFuture<Void> nextRound = log.round();
    assertFalse(second.isDone(), "served by a round that began before it came");
    assertFalse(third.isDone());
    nextRound.complete(null);
    second.get();
    third.get();
    assertEquals(List.of(1, 2), passed, "callers that wait share a round");
    assertEquals(0, log.roundsLeft());
  }

  @Test
  @DisplayName("28: a read index that is not had is asked for again")
  void aRetryableFailureIsTriedAgain() throws Exception {
    ReadBarrier barrier = barrier(10, LONG);
    CompletableFuture<Void> caller = barrier.await();
    log.round().completeExceptionally(FakeRaftLog.retryable());
    log.round().completeExceptionally(FakeRaftLog.retryable());
    assertFalse(caller.isDone());
    log.round().complete(null);
    caller.get();
  }

  @Test
  @DisplayName("28: a read index that never comes is a request that timed out")
  void aRoundThatIsNotAnsweredTimesOut() {
    assertEquals(ErrorCode.TIMEOUT, failure(barrier(10, Duration.ofMillis(5)).await()));
  }

  /** Otherwise steady reads keep one event loop, or the apply thread, from its own work. */
  @Test
  void aThreadOfAnOnlyVoterDoesNotServeTheReadsThatComeWhileItReads() {
    ReadBarrier barrier = barrier(10, LONG);
    List<CompletableFuture<Void>> duringRound = new ArrayList<>();
    log.onRound =
        first -> {
          log.onRound = later -> later.complete(null);
          duringRound.add(awaitOnAnotherThread(barrier));
          first.complete(null);
        };
    List<Boolean> servedItself = new ArrayList<>();
    Runnable read = () -> servedItself.add(awaitOnAnotherThread(barrier).isDone());
    Burst.run(() -> duringRound.add(barrier.await().thenRun(read)));
    assertEquals(List.of(true), servedItself);
    duringRound.forEach(CompletableFuture::resultNow);
  }

  @Test
  void aCallerThatComesDuringTheRoundOfAnOnlyVoterGetsTheNextOne() {
    ReadBarrier barrier = barrier(10, LONG);
    List<CompletableFuture<Void>> callers = new ArrayList<>();
    log.onRound =
        first -> {
          log.onRound = later -> later.complete(null);
          callers.add(barrier.await());
          first.complete(null);
        };
    callers.add(barrier.await());
    callers.forEach(CompletableFuture::resultNow);
    assertEquals(List.of(1, 1), passed);
  }

  private static CompletableFuture<Void> awaitOnAnotherThread(ReadBarrier barrier) {
    return CompletableFuture.supplyAsync(() -> List.of(barrier.await()), TestTimer.SHARED)
        .join()
        .getFirst();
  }

  @Test
  void eachCallerHasItsOwnTimeout() throws Exception {
    Duration brief = Duration.ofMillis(5);
    ReadBarrier barrier = barrier(10, brief);
    CompletableFuture<Void> first = barrier.await(LONG);
    CompletableFuture<Void> round = log.round();
    assertEquals(ErrorCode.TIMEOUT, failure(barrier.await(brief)), "waits for the next round");
    CompletableFuture<Void> patient = barrier.await(LONG);
    CompletableFuture<Void> hasty = barrier.await(brief);
    round.complete(null);
    first.get();
    assertEquals(ErrorCode.TIMEOUT, failure(hasty), "shares its round");
    log.round().complete(null);
    patient.get();
  }

  @Test
  void aRoundEndsWithItsLastCallerAndItsLateAnswerServesNobody() throws Exception {
    ReadBarrier barrier = barrier(10, LONG);
    CompletableFuture<Void> hasty = barrier.await(Duration.ofMillis(5));
    CompletableFuture<Void> abandoned = log.round();
    CompletableFuture<Void> patient = barrier.await();
    assertEquals(ErrorCode.TIMEOUT, failure(hasty));

    CompletableFuture<Void> next = log.round();
    abandoned.complete(null);
    assertFalse(patient.isDone());
    next.complete(null);
    patient.get();
  }

  @Test
  void aCallerThatOutlastsASweepStillTimesOut() {
    ReadBarrier barrier = barrier(10, LONG);
    CompletableFuture<Void> first = barrier.await(Duration.ofMillis(300));
    CompletableFuture<Void> second = barrier.await(Duration.ofMillis(600));
    CompletableFuture<Void> endless = barrier.await(Duration.ofSeconds(Long.MAX_VALUE));

    assertEquals(ErrorCode.TIMEOUT, failure(first));
    assertEquals(ErrorCode.TIMEOUT, failure(second));
    assertFalse(endless.isDone());
    barrier.close();
  }

  @Test
  void noCallerWaitsAfterTheEndOfTheTimer() {
    ReadBarrier barrier;
    CompletableFuture<Void> caller;
    try (TaskScope scope = TaskScope.open("test")) {
      ScopeTimer timer = ScopeTimer.start(scope);
      timer.delay(Duration.ZERO).join();
      barrier = new ReadBarrier(log, timer, 10, LONG, metrics);
      caller = barrier.await();
    }
    assertEquals(ErrorCode.STOPPED, failure(caller));
    assertEquals(ErrorCode.STOPPED, failure(barrier.await()));
  }

  @Test
  void theThreadWithALateAnswerDoesNotRunTheReads() throws Exception {
    CompletableFuture<Thread> reader =
        barrier(10, LONG).await().thenApply(_ -> Thread.currentThread());
    TestTimer.SHARED.delay(Duration.ofMillis(25)).get();

    log.round().complete(null);
    assertNotSame(Thread.currentThread(), reader.get());
  }

  @Test
  void anyOtherFailureEndsTheRoundAndNotTheBarrier() throws Exception {
    ReadBarrier barrier = barrier(10, LONG);
    CompletableFuture<Void> caller = barrier.await();
    log.round().completeExceptionally(new IllegalStateException("of this test"));
    assertEquals(ErrorCode.TIMEOUT, failure(caller));
    CompletableFuture<Void> next = barrier.await();
    log.round().complete(null);
    next.get();
  }

  @Test
  @DisplayName("28: a read that has no leader until its end is a request that timed out")
  void withoutALeaderTheCallerTimesOut() throws Exception {
    log.leader = 0;
    // Too short for a retry.
    CompletableFuture<Void> caller = barrier(10, Duration.ofMillis(15)).await();
    log.round().completeExceptionally(FakeRaftLog.retryable());
    assertEquals(ErrorCode.TIMEOUT, failure(caller));
  }

  @Test
  @DisplayName("28: a read that meets a change of leader asks the next one")
  void aRoundThatMeetsAChangeOfLeaderAsksTheNextOne() throws Exception {
    CompletableFuture<Void> caller = barrier(10, LONG).await();
    CompletableFuture<Void> first = log.round();
    log.leader = 0;
    first.completeExceptionally(FakeRaftLog.retryable());
    CompletableFuture<Void> second = log.round();
    log.term = 4;
    log.leader = 2;
    second.completeExceptionally(FakeRaftLog.retryable());
    CompletableFuture<Void> third = log.round();
    assertFalse(caller.isDone());
    third.complete(null);
    caller.get();
  }

  @Test
  void tooManyCallersAreRefused() throws Exception {
    ReadBarrier barrier = barrier(1, LONG);
    CompletableFuture<Void> inRound = barrier.await();
    CompletableFuture<Void> round = log.round();
    CompletableFuture<Void> waiting = barrier.await();
    assertEquals(ErrorCode.REQUEST_TOO_MANY_REQUESTS, failure(barrier.await()));
    round.complete(null);
    inRound.get();
    log.round().complete(null);
    waiting.get();
  }

  @Test
  void closeServesWhoIsThereAndRefusesTheRest() throws Exception {
    ReadBarrier barrier = new ReadBarrier(log, TestTimer.SHARED, 10, LONG, LONG, metrics);
    CompletableFuture<Void> inRound = barrier.await();
    CompletableFuture<Void> round = log.round();
    CompletableFuture<Void> waiting = barrier.await();
    barrier.close();
    barrier.close();
    assertEquals(ErrorCode.STOPPED, failure(barrier.await()));
    round.complete(null);
    inRound.get();
    log.round().complete(null);
    waiting.get();
  }

  @Test
  void closeEndsARoundThatIsNotAnswered() throws Exception {
    ReadBarrier barrier = barrier(10, LONG);
    CompletableFuture<Void> caller = barrier.await();
    assertFalse(log.round().isDone());
    barrier.close();
    assertEquals(ErrorCode.STOPPED, failure(caller));
  }

  @Test
  void closeEndsRetries() throws Exception {
    ReadBarrier barrier = barrier(10, LONG);
    CompletableFuture<Void> caller = barrier.await();
    CompletableFuture<Void> round = log.round();
    barrier.close();
    round.completeExceptionally(FakeRaftLog.retryable());
    assertEquals(ErrorCode.STOPPED, failure(caller));
  }

  @Test
  void aRoundForTheNextCallersBeginsBeforeTheLastOnesGoOn() throws Exception {
    ReadBarrier barrier = barrier(10, LONG);
    CompletableFuture<Integer> roundsSeen = barrier.await().thenApply(passed -> log.roundsLeft());
    CompletableFuture<Void> round = log.round();
    CompletableFuture<Void> next = barrier.await();
    round.complete(null);
    assertEquals(1, roundsSeen.get());
    log.round().complete(null);
    next.get();
  }

  @Test
  void aCallerMayCallAgainWhenItsRoundFails() throws Exception {
    ReadBarrier barrier = barrier(10, LONG);
    CompletableFuture<Void> again = barrier.await().exceptionallyCompose(f -> barrier.await());
    log.round().completeExceptionally(new IllegalStateException("of this test"));
    log.round().complete(null);
    again.get();
  }

  @Test
  void aLogThatThrowsFailsTheRoundOnly() throws Exception {
    ReadBarrier barrier = barrier(10, LONG);
    log.readFails.set(true);
    assertEquals(ErrorCode.TIMEOUT, failure(barrier.await()));
    log.readFails.set(false);
    CompletableFuture<Void> next = barrier.await();
    log.round().complete(null);
    next.get();
  }
}
