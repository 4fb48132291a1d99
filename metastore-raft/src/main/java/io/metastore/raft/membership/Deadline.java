package io.metastore.raft.membership;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.task.TaskScope;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * End of the time that a request has. A wait that reaches it throws {@code TIMEOUT}.
 *
 * @param nanos on the clock of {@link System#nanoTime}
 */
record Deadline(long nanos) {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  static Deadline after(Duration timeout) {
    return new Deadline(System.nanoTime() + timeout.toNanos());
  }

  Duration left() {
    return Duration.ofNanos(Math.max(0, nanos - System.nanoTime()));
  }

  /** Pauses between two attempts. */
  void pause() throws InterruptedException {
    TaskScope.pause(POLL_INTERVAL.toNanos());
    if (left().isZero()) {
      throw MetastoreException.of(ErrorCode.TIMEOUT);
    }
  }

  /** Waits for a state that Ratis reports by no event. */
  void until(BooleanSupplier condition) throws InterruptedException {
    while (!condition.getAsBoolean()) {
      pause();
    }
  }

  void acquire(Semaphore permit) throws InterruptedException {
    if (!permit.tryAcquire(left().toNanos(), TimeUnit.NANOSECONDS)) {
      throw MetastoreException.of(ErrorCode.TIMEOUT);
    }
  }

  /** Returns the result of a step, or throws its failure. */
  <T extends @Nullable Object> T await(CompletableFuture<T> step) throws InterruptedException {
    try {
      return step.get(left().toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      throw MetastoreException.of(ErrorCode.TIMEOUT);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException failure
          ? failure
          : new CompletionException(e.getCause());
    }
  }
}
