package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.core.task.ScopeTimer;
import io.metastore.core.task.TaskScope;
import io.metastore.testkit.Await;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Waits for a condition that nothing signals. */
@Timeout(120)
final class PolledConditionTest {
  private static final Duration LONG = Duration.ofHours(1);

  @Test
  void allCallersShareOneCheckInEachInterval() throws Exception {
    AtomicLong checks = new AtomicLong();
    AtomicBoolean open = new AtomicBoolean();
    try (TaskScope scope = TaskScope.open("test")) {
      var condition =
          new PolledCondition(
              ScopeTimer.start(scope), () -> checks.incrementAndGet() > 0 && open.get());
      long began = System.nanoTime();
      var callers = new CompletableFuture<?>[1000];
      Arrays.setAll(callers, i -> condition.await(LONG));
      Await.until("some checks", () -> checks.get() > 2);
      assertFalse(CompletableFuture.anyOf(callers).isDone());
      open.set(true);
      CompletableFuture.allOf(callers).get();
      assertTrue(checks.get() <= (System.nanoTime() - began) / PolledCondition.INTERVAL.toNanos());
    }
  }

  @Test
  void aWaitEndsWithItsTimeoutOrWithTheTimer() {
    CompletableFuture<Void> patient;
    try (TaskScope scope = TaskScope.open("test")) {
      var never = new PolledCondition(ScopeTimer.start(scope), () -> false);
      patient = never.await(LONG);
      assertThrows(ExecutionException.class, never.await(Duration.ofMillis(1))::get);
      assertFalse(patient.isDone());
    }
    assertThrows(ExecutionException.class, patient::get);
  }
}
