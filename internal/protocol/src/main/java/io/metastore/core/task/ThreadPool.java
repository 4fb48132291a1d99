package io.metastore.core.task;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Platform threads with a bounded queue, for native calls and long computations, which would hold
 * the carrier of a virtual thread. An idle thread ends.
 *
 * <p>Thread-safe.
 */
public final class ThreadPool extends ThreadPoolExecutor {
  private static final long IDLE_SECONDS = 60;

  /**
   * Creates a pool without threads.
   *
   * @param name prefix of the threads' names
   * @param waitingMax number of waiting tasks at which further ones are rejected
   */
  public ThreadPool(String name, int threads, int waitingMax) {
    // Platform threads: the owner of each pool says why it needs them.
    super(
        threads,
        threads,
        IDLE_SECONDS,
        TimeUnit.SECONDS,
        new LinkedBlockingQueue<>(waitingMax),
        Thread.ofPlatform().daemon().name(name + "-", 0).factory(),
        (task, pool) -> {
          throw pool.isShutdown()
              ? new RejectedExecutionException(name + " is closed")
              : new Full(name);
        });
    allowCoreThreadTimeOut(true);
  }

  /**
   * Runs the work of a request.
   *
   * @return fails with {@code REQUEST_TOO_MANY_REQUESTS} if the executor is a full pool, and with
   *     {@code STOPPED} if it rejects the work for another reason
   */
  public static <R> CompletableFuture<R> supply(Supplier<R> work, Executor executor) {
    try {
      return CompletableFuture.supplyAsync(work, executor);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.failedFuture(refusal(e));
    }
  }

  /** Returns the error for a request whose work an executor has rejected. */
  public static MetastoreException refusal(RejectedExecutionException e) {
    return MetastoreException.of(
        e instanceof Full ? ErrorCode.REQUEST_TOO_MANY_REQUESTS : ErrorCode.STOPPED);
  }

  /** Returns true if a further task would have to wait. */
  public boolean isBusy() {
    return !getQueue().isEmpty() || getActiveCount() >= getCorePoolSize();
  }

  /** Rejection of a task for which the queue has no room. */
  private static final class Full extends RejectedExecutionException {
    private static final long serialVersionUID = 1;

    Full(String pool) {
      super(pool + " has too many waiting tasks");
    }
  }
}
