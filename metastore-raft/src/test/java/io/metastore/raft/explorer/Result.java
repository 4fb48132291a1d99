package io.metastore.raft.explorer;

import io.metastore.raft.Node;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Outcome of a call of a member.
 *
 * @param value the answer; empty if the call has failed, and may or may not have had its effect
 */
record Result<T>(Optional<T> value, String failure) {

  /** Calls a member and waits. An answer of a run that has crashed meanwhile is lost. */
  static <T> Result<T> of(Run run, Function<Node, CompletableFuture<T>> call, Duration timeout)
      throws InterruptedException {
    try {
      T value = run.call(call).get(timeout.toMillis(), TimeUnit.MILLISECONDS);
      return run.isGone() ? failed("crashed") : new Result<>(Optional.of(value), "");
    } catch (ExecutionException e) {
      return failed(String.valueOf(e.getCause()));
    } catch (TimeoutException | CancellationException e) {
      return failed("no answer");
    }
  }

  private static <T> Result<T> failed(String reason) {
    return new Result<>(Optional.empty(), reason);
  }

  @Override
  public String toString() {
    return value.isPresent() ? "done" : failure;
  }
}
