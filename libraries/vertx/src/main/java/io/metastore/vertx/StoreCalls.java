package io.metastore.vertx;

import io.metastore.api.Bytes;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.api.error.UnavailableException;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/** Runner of blocking calls for callers that must not block. Thread-safe. */
final class StoreCalls implements AutoCloseable {
  /** Further calls of maps wait here, because the store would refuse a large burst. */
  private static final int IN_FLIGHT_MAX = 256;

  /** Longest wait for a turn. It limits the calls that pile up during an outage. */
  private static final Duration TURN_MAX = Duration.ofSeconds(30);

  private static final Duration CLOSE_MAX = Duration.ofSeconds(10);

  private final Vertx vertx;
  private final CallOrder order = new CallOrder();
  private final Object lock = new Object();
  // Guarded by lock. By map and key, the batches that have not begun and that no call follows.
  private final Map<String, Map<Bytes, KeyBatch<?>>> open = new HashMap<>();
  private final Semaphore inFlight = new Semaphore(IN_FLIGHT_MAX, true);
  // Not Vert.x's worker threads, which a few waiters for a lock would use up.
  private final ExecutorService threads =
      Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("metastore-vertx").factory());

  StoreCalls(Vertx vertx) {
    this.vertx = vertx;
  }

  /** Returns the failure of a call on a node that has not joined, or has left. */
  static RefusedException notJoined() {
    return new RefusedException(ErrorCode.STOPPED, "this Vert.x node is not in a cluster");
  }

  /** Starts a call, and reports its result on the call's thread. */
  <T> void start(Callable<T> call, Completable<T> done) {
    try {
      threads.execute(() -> run(call, done));
    } catch (RejectedExecutionException e) {
      done.fail(notJoined());
    }
  }

  private static <T> void run(Callable<T> call, Completable<T> done) {
    T result;
    try {
      result = call.call();
    } catch (InterruptedException e) {
      done.fail(new VertxException("the node has left the cluster during the call", e));
      return;
    } catch (Exception | Error e) {
      done.fail(e);
      return;
    }
    done.succeed(result);
  }

  /** Starts a read in its {@link CallOrder}. Its future completes on the caller's context. */
  <T> Future<T> read(CallOrder.Target target, Callable<T> call) {
    return future(target, false, call);
  }

  /** Like {@link #read}, for a call that may change its target. */
  <T> Future<T> write(CallOrder.Target target, Callable<T> call) {
    return future(target, true, call);
  }

  /** Starts a call on one key of a map. It joins the key's last writes if those still wait. */
  <V, T> Future<T> batched(
      StoredMap<?, V> map,
      String name,
      Bytes key,
      boolean writes,
      Function<MapEntries<V>, T> action) {
    KeyBatch.Call<V, T> call = new KeyBatch.Call<>(action, new CompletableFuture<>());
    Future<T> future = Future.fromCompletionStage(call.result(), vertx.getOrCreateContext());
    CallOrder.Target target = new CallOrder.Target(name, key);
    CompletableFuture<Void> ended = new CompletableFuture<>();
    KeyBatch<V> batch = new KeyBatch<>(map, key, call);
    CompletableFuture<Void> earlier;
    synchronized (lock) {
      KeyBatch<?> last = open.getOrDefault(name, Map.of()).get(key);
      if (last != null && last.tryAdd(call)) {
        return future;
      }
      earlier = enqueue(target, writes, ended);
      if (writes) {
        open.computeIfAbsent(name, first -> new HashMap<>()).put(key, batch);
      }
    }
    Runnable run =
        () -> {
          seal(name, key, batch);
          batch.run();
        };
    start(
        () -> inTurn(earlier, Executors.callable(run)),
        (done, failure) -> {
          if (failure != null) {
            seal(name, key, batch);
            batch.fail(failure);
          }
          ended.complete(null);
        });
    return future;
  }

  /** Lets no further call join a batch. */
  private void seal(String name, Bytes key, KeyBatch<?> batch) {
    synchronized (lock) {
      Map<Bytes, KeyBatch<?>> ofMap = open.get(name);
      if (ofMap != null && ofMap.remove(key, batch) && ofMap.isEmpty()) {
        open.remove(name);
      }
    }
  }

  /** Adds a call to the order, and seals the batches in which later calls would overtake it. */
  private CompletableFuture<Void> enqueue(
      CallOrder.Target target, boolean writes, CompletableFuture<Void> ended) {
    synchronized (lock) {
      Map<Bytes, KeyBatch<?>> ofMap = open.get(target.name());
      if (ofMap != null) {
        ofMap.remove(target.key());
        if (target.key() == null || ofMap.isEmpty()) {
          open.remove(target.name());
        }
      }
      return order.add(target, writes, ended);
    }
  }

  private <T> Future<T> future(CallOrder.Target target, boolean writes, Callable<T> call) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Future<T> future = Future.fromCompletionStage(result, vertx.getOrCreateContext());
    CompletableFuture<Void> ended = new CompletableFuture<>();
    CompletableFuture<Void> earlier = enqueue(target, writes, ended);
    start(
        () -> inTurn(earlier, call),
        (value, failure) -> {
          if (failure == null) {
            result.complete(value);
          } else {
            result.completeExceptionally(failure);
          }
          ended.complete(null);
        });
    return future;
  }

  private boolean awaitTurn(CompletableFuture<Void> earlier)
      throws InterruptedException, ExecutionException {
    long deadline = System.nanoTime() + TURN_MAX.toNanos();
    try {
      earlier.get(TURN_MAX.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      return false;
    }
    return inFlight.tryAcquire(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
  }

  private <T> T inTurn(CompletableFuture<Void> earlier, Callable<T> call) throws Exception {
    if (!awaitTurn(earlier)) {
      throw new UnavailableException(
          ErrorCode.REQUEST_TOO_MANY_REQUESTS,
          "the call was not sent: it has waited " + TURN_MAX.toSeconds() + " s for earlier calls");
    }
    try {
      return call.call();
    } finally {
      inFlight.release();
    }
  }

  @Override
  public void close() {
    drain(threads);
  }

  /** Refuses new tasks, waits some seconds for those under way, and interrupts the rest. */
  static void drain(ExecutorService threads) {
    threads.shutdown();
    try {
      if (threads.awaitTermination(CLOSE_MAX.toSeconds(), TimeUnit.SECONDS)) {
        return;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    threads.shutdownNow();
  }
}
