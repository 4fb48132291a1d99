package io.metastore.core.lease;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.task.ScopeTimer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;

/**
 * Rounds in which callers share the list of all leases, so that one list is in memory however many
 * callers wait. A list must be read after its caller has arrived, so those who arrive during a
 * round share the next one.
 *
 * <p>Thread-safe; no method blocks.
 */
final class LeaseListings {
  private record Caller(
      Duration timeout, CompletableFuture<List<Long>> ids, CompletableFuture<?> done) {}

  private final Function<Duration, CompletableFuture<List<Long>>> source;
  private final ScopeTimer timer;

  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by lock, like the field below.
  private final List<Caller> waiting = new ArrayList<>();
  private boolean running;

  LeaseListings(Function<Duration, CompletableFuture<List<Long>>> source, ScopeTimer timer) {
    this.source = source;
    this.timer = timer;
  }

  /** Passes a list to the caller's work. The round lasts until that work is done. */
  <R> CompletableFuture<R> read(Duration timeout, Function<List<Long>, CompletableFuture<R>> work) {
    CompletableFuture<List<Long>> ids = new CompletableFuture<>();
    CompletableFuture<R> result = ids.exceptionallyCompose(LeaseListings::failed).thenCompose(work);
    // The round must not keep the results of all its callers.
    Caller caller = new Caller(timeout, ids, result.thenRun(() -> {}));
    lock.lock();
    try {
      if (running) {
        waiting.add(caller);
        var _ = timer.limit(ids, timeout);
        return result;
      }
      running = true;
    } finally {
      lock.unlock();
    }
    run(List.of(caller));
    return result;
  }

  private static CompletableFuture<List<Long>> failed(Throwable failure) {
    return CompletableFuture.failedFuture(
        failure instanceof TimeoutException ? MetastoreException.of(ErrorCode.TIMEOUT) : failure);
  }

  private void run(List<Caller> round) {
    Duration longest = Collections.max(round.stream().map(Caller::timeout).toList());
    CompletableFuture<List<Long>> list =
        CompletableFuture.completedFuture(longest).thenCompose(source);
    for (Caller caller : round) {
      var _ =
          list.thenApply(caller.ids()::complete).exceptionally(caller.ids()::completeExceptionally);
    }
    var _ =
        CompletableFuture.allOf(
                round.stream().map(Caller::done).toArray(CompletableFuture<?>[]::new))
            .whenComplete((done, failure) -> runNext());
  }

  private void runNext() {
    List<Caller> round;
    lock.lock();
    try {
      round = List.copyOf(waiting);
      waiting.clear();
      running = !round.isEmpty();
    } finally {
      lock.unlock();
    }
    if (!round.isEmpty()) {
      timer.execute(() -> run(round)); // rounds that end at once would grow the stack
    }
  }
}
