package io.metastore.api.recipe;

import io.metastore.api.AsyncMetastore;
import io.metastore.api.Bytes;
import io.metastore.api.Delete;
import io.metastore.api.DeleteResult;
import io.metastore.api.KeyValue;
import io.metastore.api.Put;
import io.metastore.api.PutResult;
import io.metastore.api.Range;
import io.metastore.api.RangeResult;
import io.metastore.api.Txn;
import io.metastore.api.TxnResult;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;

/**
 * Futures over any store: each call blocks a virtual thread of its own. So the caller runs no part
 * of a call, such as the lookup of a host or a read from the disk, and the store's threads run no
 * dependent stage. Thread-safe.
 */
final class ThreadPerCall implements AsyncMetastore {
  // No scope owns these threads: they end with their calls, which a closed store fails, and a
  // dependent stage may itself close the store.
  private static final ThreadFactory THREADS = Thread.ofVirtual().name("metastore/call").factory();

  private final RecipeHost store;
  private final Semaphore inFlight = new Semaphore(IN_FLIGHT_MAX);

  ThreadPerCall(RecipeHost store) {
    this.store = store;
  }

  @Override
  public CompletableFuture<RangeResult> range(Range range) {
    Objects.requireNonNull(range, "range");
    return start(() -> store.range(range));
  }

  @Override
  public CompletableFuture<PutResult> put(Put put) {
    Objects.requireNonNull(put, "put");
    FunctionScope.refuseWrite(store.recipeSlot());
    return start(() -> store.put(put));
  }

  @Override
  public CompletableFuture<DeleteResult> delete(Delete delete) {
    Objects.requireNonNull(delete, "delete");
    FunctionScope.refuseWrite(store.recipeSlot());
    return start(() -> store.delete(delete));
  }

  @Override
  public CompletableFuture<TxnResult> txn(Txn txn) {
    Objects.requireNonNull(txn, "txn");
    FunctionScope.refuseWrite(store.recipeSlot(), txn);
    return start(() -> store.txn(txn));
  }

  @Override
  public CompletableFuture<Optional<KeyValue>> get(Bytes key) {
    Objects.requireNonNull(key, "key");
    return start(() -> store.get(key));
  }

  @Override
  public CompletableFuture<Boolean> delete(Bytes key) {
    Objects.requireNonNull(key, "key");
    FunctionScope.refuseWrite(store.recipeSlot());
    return start(() -> store.delete(key));
  }

  private <R> CompletableFuture<R> start(Supplier<R> call) {
    if (!inFlight.tryAcquire()) {
      return CompletableFuture.failedFuture(
          MetastoreException.of(
              ErrorCode.REQUEST_TOO_MANY_REQUESTS,
              IN_FLIGHT_MAX + " calls are in flight: wait for some before you start more"));
    }
    CompletableFuture<R> answer = new CompletableFuture<>();
    THREADS.newThread(() -> run(call, answer)).start();
    return answer;
  }

  private <R> void run(Supplier<R> call, CompletableFuture<R> answer) {
    R result;
    try {
      result = call.get();
    } catch (RuntimeException | Error e) {
      inFlight.release();
      answer.completeExceptionally(e);
      return;
    }
    // Released first, because a dependent stage may start the next call.
    inFlight.release();
    answer.complete(result);
  }
}
