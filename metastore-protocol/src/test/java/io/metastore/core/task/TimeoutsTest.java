package io.metastore.core.task;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class TimeoutsTest {
  private static final Duration SHORT = Duration.ofMillis(5);
  private static final Duration LONG = Duration.ofMinutes(5);

  private final Timeouts timeouts = new Timeouts();

  private static void assertTimesOut(CompletableFuture<?> future) {
    ExecutionException thrown = assertThrows(ExecutionException.class, future::get);
    assertInstanceOf(TimeoutException.class, thrown.getCause());
  }

  @Test
  void aFutureFailsAfterItsTime() {
    CompletableFuture<Void> future = new CompletableFuture<>();
    assertSame(future, timeouts.limit(future, SHORT));
    assertTimesOut(future);
  }

  @Test
  void aShortTimeoutDoesNotWaitForALongerOneBeforeIt() {
    CompletableFuture<Void> patient = timeouts.limit(new CompletableFuture<>(), LONG);
    assertTimesOut(timeouts.limit(new CompletableFuture<>(), SHORT));
    assertFalse(patient.isDone());
  }

  @Test
  void theTimerIsSetAgainForWhatStillWaits() {
    CompletableFuture<Void> first = timeouts.limit(new CompletableFuture<>(), SHORT);
    CompletableFuture<Void> second =
        timeouts.limit(new CompletableFuture<>(), SHORT.multipliedBy(4));
    CompletableFuture<Void> third =
        timeouts.limit(new CompletableFuture<>(), SHORT.multipliedBy(8));
    assertTimesOut(first);
    assertTimesOut(third);
    assertTimesOut(second);
  }

  @Test
  void aCompletedFutureKeepsItsValue() throws Exception {
    CompletableFuture<String> future = timeouts.limit(new CompletableFuture<>(), SHORT);
    future.complete("value");
    assertTimesOut(timeouts.limit(new CompletableFuture<>(), SHORT.multipliedBy(2)));
    assertSame("value", future.get());
  }
}
