package io.metastore.core.task;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ScopeTimerTest {
  private static final Duration SHORT = Duration.ofMillis(5);
  private static final Duration LONG = Duration.ofHours(1);

  /** While its flag is set, a thread and its descendants cannot create threads. */
  private static final ThreadLocal<AtomicBoolean> EXHAUSTED =
      new InheritableThreadLocal<>() {
        @Override
        protected AtomicBoolean childValue(AtomicBoolean exhausted) {
          if (exhausted.get()) {
            throw new OutOfMemoryError("no thread in this test");
          }
          return exhausted;
        }
      };

  private final TaskScope scope = TaskScope.open("test");
  private final ScopeTimer timer = ScopeTimer.start(scope);

  @AfterEach
  void close() {
    scope.close();
  }

  private static void assertTimesOut(CompletableFuture<?> future) {
    ExecutionException thrown = assertThrows(ExecutionException.class, future::get);
    assertInstanceOf(TimeoutException.class, thrown.getCause());
  }

  private CompletableFuture<Void> limited(Duration timeout) {
    return timer.limit(new CompletableFuture<>(), timeout);
  }

  @Test
  void aFutureFailsAfterItsTime() {
    CompletableFuture<Void> future = new CompletableFuture<>();
    assertSame(future, timer.limit(future, SHORT));
    assertTimesOut(future);
  }

  @Test
  void aFutureGetsItsDefaultAfterItsTime() throws Exception {
    assertEquals("late", timer.limit(new CompletableFuture<>(), SHORT, "late").get());
  }

  @Test
  void theTimerWorksWhileNoThreadCanBeCreated() throws Exception {
    AtomicBoolean exhausted = new AtomicBoolean();
    EXHAUSTED.set(exhausted);
    try (TaskScope own = TaskScope.open("exhausted")) {
      ScopeTimer alone = ScopeTimer.start(own);
      exhausted.set(true);
      alone.delay(SHORT).get(30, TimeUnit.SECONDS);
      Thread runner = CompletableFuture.supplyAsync(Thread::currentThread, alone).get();
      assertEquals("exhausted/timer", runner.getName());
    } finally {
      EXHAUSTED.remove();
    }
  }

  @Test
  void anActionThatLeavesAnInterruptDoesNotFailTheScope() throws Exception {
    CompletableFuture<Thread> runner = new CompletableFuture<>();
    timer.execute(
        () -> {
          Thread.currentThread().interrupt();
          runner.complete(Thread.currentThread());
        });
    runner.get().join();
    assertTrue(scope.failure().isEmpty());
  }

  @Test
  void anActionThatLeavesAnInterruptDoesNotEndAPlatformTimer() throws Exception {
    ScopeTimer platform = ScopeTimer.startPlatform(scope, "platform");
    CompletableFuture<Boolean> nextIsInterrupted = new CompletableFuture<>();
    Runnable next = () -> nextIsInterrupted.complete(Thread.currentThread().isInterrupted());
    platform.runAfter(
        SHORT,
        new CompletableFuture<>(),
        () -> {
          Thread.currentThread().interrupt();
          platform.runAfter(SHORT, new CompletableFuture<>(), next);
        });
    assertFalse(nextIsInterrupted.get());
    platform.delay(SHORT).get();
    assertTrue(scope.failure().isEmpty());
  }

  @Test
  void aCancellationDuringAnActionEndsAPlatformTimer() {
    ScopeTimer platform = ScopeTimer.startPlatform(scope, "platform");
    CompletableFuture<Void> pending = platform.delay(LONG);
    CompletableFuture<Void> begun = new CompletableFuture<>();
    CompletableFuture<Void> cancelled = new CompletableFuture<>();
    platform.runAfter(
        SHORT,
        new CompletableFuture<>(),
        () -> {
          begun.complete(null);
          cancelled.join();
        });
    begun.join();
    scope.cancel();
    cancelled.complete(null);
    assertThrows(ExecutionException.class, () -> pending.get(30, TimeUnit.SECONDS));
  }

  @Test
  void aDelayDoesNotEndEarly() throws Exception {
    long start = System.nanoTime();
    timer.delay(SHORT).get();
    assertTrue(System.nanoTime() - start >= SHORT.toNanos());
  }

  @Test
  void aShortTimeoutDoesNotWaitForALongerOneBeforeIt() {
    CompletableFuture<Void> patient = limited(LONG);
    CompletableFuture<Void> endless = limited(ChronoUnit.FOREVER.getDuration());
    assertTimesOut(limited(SHORT));
    assertTimesOut(limited(SHORT.negated()));
    assertFalse(patient.isDone());
    assertFalse(endless.isDone());
  }

  @Test
  void theTimerIsSetAgainForWhatStillWaits() {
    CompletableFuture<Void> first = limited(SHORT);
    CompletableFuture<Void> second = limited(SHORT.multipliedBy(4));
    CompletableFuture<Void> third = limited(SHORT.multipliedBy(8));
    assertTimesOut(first);
    assertTimesOut(third);
    assertTimesOut(second);
  }

  @Test
  void aCompletedFutureKeepsItsValue() throws Exception {
    CompletableFuture<String> future = new CompletableFuture<>();
    future.complete("value");
    assertSame(future, timer.limit(future, SHORT));
    assertTimesOut(limited(SHORT.multipliedBy(2)));
    assertEquals("value", future.get());
  }

  @Test
  void completedAndCancelledFuturesLeaveNothingBehind() {
    CompletableFuture<Void> completed = limited(LONG);
    CompletableFuture<Void> cancelled = timer.delay(LONG);
    assertEquals(2, timer.pendingCount());
    completed.complete(null);
    cancelled.cancel(false);
    assertEquals(0, timer.pendingCount());
  }

  @Test
  void anActionThatBlocksDelaysNoOtherAndEndsWithTheScope() throws Exception {
    CountDownLatch blocked = new CountDownLatch(1);
    AtomicBoolean ended = new AtomicBoolean();
    CompletableFuture<Void> first = new CompletableFuture<>();
    var _ =
        first.whenComplete(
            (done, failure) -> {
              blocked.countDown();
              assertThrows(InterruptedException.class, new CountDownLatch(1)::await);
              ended.set(true);
            });
    // In a task, because a caller may help to run the dependents of a future that is complete.
    scope.fork("caller", () -> assertSame(first, timer.limit(first, SHORT)));
    blocked.await();
    assertTimesOut(limited(SHORT));
    scope.close();
    assertTrue(ended.get());
  }

  @Test
  void theEndCompletesPendingFuturesAndFurtherOnes() {
    List<CompletableFuture<Void>> delays = new ArrayList<>(List.of(timer.delay(LONG)));
    List<CompletableFuture<Void>> limits = new ArrayList<>(List.of(limited(LONG)));
    scope.close();
    delays.add(timer.delay(LONG));
    limits.add(limited(LONG));
    for (CompletableFuture<Void> delay : delays) {
      assertEquals(
          ErrorCode.STOPPED,
          assertInstanceOf(MetastoreException.class, delay.exceptionNow()).code());
    }
    limits.forEach(limit -> assertInstanceOf(TimeoutException.class, limit.exceptionNow()));
    assertEquals(0, timer.pendingCount());
  }

  @Test
  void noTimeoutIsLostWhileTheScopeCloses() throws Exception {
    CountDownLatch adding = new CountDownLatch(1);
    List<CompletableFuture<Void>> limits = new ArrayList<>();
    try (TaskScope others = TaskScope.open("others")) {
      others.fork(
          "adder",
          () -> {
            for (int i = 0; i < 20_000; i++) {
              limits.add(limited(LONG));
              adding.countDown();
            }
          });
      adding.await();
      scope.close();
      others.join();
    }
    assertTrue(limits.stream().allMatch(CompletableFuture::isDone));
  }
}
