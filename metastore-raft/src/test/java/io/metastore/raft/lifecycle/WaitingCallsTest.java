package io.metastore.raft.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.task.ScopeTimer;
import io.metastore.core.task.TaskScope;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Waits for a condition that nothing signals. */
@Timeout(120)
final class WaitingCallsTest {
  private static final Duration LONG = Duration.ofHours(1);

  private static CompletableFuture<Void> add(WaitingCalls calls, Duration timeout) {
    return calls.add(timeout, () -> ErrorCode.NO_LEADER);
  }

  private static ErrorCode refusal(CompletableFuture<Void> call) {
    assertThrows(ExecutionException.class, call::get);
    return ((MetastoreException) call.exceptionNow()).code();
  }

  @Test
  void allCallersShareOneCheck() throws Exception {
    AtomicLong checks = new AtomicLong();
    try (TaskScope scope = TaskScope.open("test")) {
      var calls = new WaitingCalls(ScopeTimer.start(scope));
      var callers = new CompletableFuture<?>[1000];
      Arrays.setAll(callers, i -> add(calls, LONG));
      calls.releaseIf(() -> checks.incrementAndGet() > 1);
      assertFalse(CompletableFuture.anyOf(callers).isDone());
      calls.releaseIf(() -> checks.incrementAndGet() > 1);
      CompletableFuture.allOf(callers).get();
      assertEquals(2, checks.get());
    }
  }

  @Test
  void aCheckDoesNotReleaseACallThatCameAfterItBegan() throws Exception {
    try (TaskScope scope = TaskScope.open("test")) {
      var calls = new WaitingCalls(ScopeTimer.start(scope));
      CompletableFuture<Void> early = add(calls, LONG);
      calls.releaseIf(() -> !add(calls, LONG).isDone());
      early.get();
      assertEquals(1, calls.size());
    }
  }

  @Test
  void aWaitEndsWithItsTimeoutOrWithTheTimer() {
    CompletableFuture<Void> patient;
    try (TaskScope scope = TaskScope.open("test")) {
      var calls = new WaitingCalls(ScopeTimer.start(scope));
      patient = add(calls, LONG);
      assertEquals(ErrorCode.NO_LEADER, refusal(add(calls, Duration.ofMillis(1))));
      assertFalse(patient.isDone());
    }
    assertThrows(ExecutionException.class, patient::get);
  }

  @Test
  void aWaitEndsWithItsCancellationOrWithTheClose() {
    try (TaskScope scope = TaskScope.open("test")) {
      var calls = new WaitingCalls(ScopeTimer.start(scope));
      add(calls, LONG).cancel(false);
      assertEquals(0, calls.size());
      CompletableFuture<Void> patient = add(calls, LONG);
      calls.close();
      assertEquals(ErrorCode.STOPPED, refusal(patient));
      assertEquals(ErrorCode.STOPPED, refusal(add(calls, LONG)));
    }
  }
}
