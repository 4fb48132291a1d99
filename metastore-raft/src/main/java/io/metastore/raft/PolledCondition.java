package io.metastore.raft;

import io.metastore.core.task.ScopeTimer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Condition that is checked at an interval while callers wait for it. One check serves them all, so
 * thousands of waiting calls cost no more processor time than one. Thread-safe; no method blocks.
 */
@SuppressWarnings("UndefinedEquals") // Futures are compared by identity.
final class PolledCondition {
  static final Duration INTERVAL = Duration.ofMillis(20);

  private final ScopeTimer timer;
  private final BooleanSupplier condition;
  private final Set<CompletableFuture<Void>> waiting = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean checkPlanned = new AtomicBoolean();

  PolledCondition(ScopeTimer timer, BooleanSupplier condition) {
    this.timer = timer;
    this.condition = condition;
  }

  boolean holds() {
    return condition.getAsBoolean();
  }

  /**
   * Waits for the next check that finds the condition true. The future fails after the timeout, if
   * a check throws, or if the timer ends. Cancelling it ends the wait.
   */
  CompletableFuture<Void> await(Duration timeout) {
    CompletableFuture<Void> caller = timer.limit(new CompletableFuture<>(), timeout);
    waiting.add(caller);
    var unused = caller.whenComplete((done, failure) -> waiting.remove(caller));
    planCheck();
    return caller;
  }

  private void planCheck() {
    if (!waiting.isEmpty() && checkPlanned.compareAndSet(false, true)) {
      var unused =
          timer
              .delay(INTERVAL)
              .thenRun(this::check)
              .exceptionally(
                  failure -> {
                    waiting.forEach(caller -> caller.completeExceptionally(failure));
                    return null;
                  });
    }
  }

  private void check() {
    checkPlanned.set(false);
    if (holds()) {
      // A copy, because a caller may begin its next wait at once.
      List.copyOf(waiting).forEach(caller -> caller.complete(null));
    }
    planCheck();
  }
}
