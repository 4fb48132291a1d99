package io.metastore.raft.lifecycle;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.task.ScopeTimer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Calls that wait for one condition, in their order of arrival. Thread-safe; nothing blocks. */
final class WaitingCalls {
  private final ScopeTimer timer;
  private final AtomicLong arrivals = new AtomicLong();
  private final ConcurrentSkipListMap<Long, CompletableFuture<Void>> calls =
      new ConcurrentSkipListMap<>();
  private volatile boolean closed; // changes once

  WaitingCalls(ScopeTimer timer) {
    this.timer = timer;
  }

  /** Adds a call, which fails with the code of {@code late} after the timeout. */
  CompletableFuture<Void> add(Duration timeout, Supplier<ErrorCode> late) {
    CompletableFuture<Void> call = new CompletableFuture<>();
    long number = arrivals.incrementAndGet();
    calls.put(number, call);
    var _ = call.whenComplete((done, failure) -> calls.remove(number));
    if (closed) {
      fail(call, ErrorCode.STOPPED);
    } else {
      timer.runAfter(timeout, call, () -> fail(call, late.get()));
    }
    return call;
  }

  int size() {
    return calls.size();
  }

  /** Checks the condition once for all calls that came before. They go on in another task. */
  void releaseIf(BooleanSupplier condition) {
    var earlier = calls.headMap(arrivals.get(), true);
    if (!earlier.isEmpty() && condition.getAsBoolean()) {
      Map<Long, CompletableFuture<Void>> released = new LinkedHashMap<>(earlier);
      timer.execute(() -> released.values().forEach(call -> call.complete(null)));
      released.keySet().forEach(calls::remove);
    }
  }

  /** Fails the calls that wait, and those that would from now on. */
  void close() {
    closed = true;
    calls.values().forEach(call -> fail(call, ErrorCode.STOPPED));
  }

  private static void fail(CompletableFuture<Void> call, ErrorCode code) {
    call.completeExceptionally(MetastoreException.of(code));
  }
}
