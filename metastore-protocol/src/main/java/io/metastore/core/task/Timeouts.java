package io.metastore.core.task;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Timeouts of futures that are nearly always completed in time. {@link CompletableFuture#orTimeout}
 * sets a timer for each of them and cancels it, which wakes a thread twice. Here one timer serves
 * all, and is only set again when it has run off.
 *
 * <p>Thread-safe.
 */
public final class Timeouts {
  private record Waiting(CompletableFuture<?> future, long deadlineNanos) {}

  private final AtomicLong lastNumber = new AtomicLong();
  private final Map<Long, Waiting> waiting = new ConcurrentHashMap<>();
  private final ReentrantLock lock = new ReentrantLock();
  // Time at which the timer runs off; null while none is set. Written under the lock.
  private volatile @Nullable Long timer;

  /**
   * Fails a future with a {@link TimeoutException} if it is not completed within a time.
   *
   * @return the same future
   */
  public <T> CompletableFuture<T> limit(CompletableFuture<T> future, Duration timeout) {
    long number = lastNumber.incrementAndGet();
    long deadline = System.nanoTime() + timeout.toNanos();
    waiting.put(number, new Waiting(future, deadline));
    CompletableFuture<T> unused = future.whenComplete((done, failure) -> waiting.remove(number));
    setTimer(deadline);
    return future;
  }

  /** Sets the timer, unless it runs off early enough. */
  private void setTimer(long deadline) {
    if (isSetFor(deadline)) {
      return;
    }
    lock.lock();
    try {
      if (!isSetFor(deadline)) {
        timer = deadline;
        CompletableFuture.delayedExecutor(
                Math.max(0, deadline - System.nanoTime()), TimeUnit.NANOSECONDS)
            .execute(() -> expire(deadline));
      }
    } finally {
      lock.unlock();
    }
  }

  private boolean isSetFor(long deadline) {
    Long time = timer;
    return time != null && time - deadline <= 0;
  }

  private void expire(long deadline) {
    lock.lock();
    try {
      if (isSetFor(deadline)) {
        timer = null;
      }
    } finally {
      lock.unlock();
    }
    // After that: a future that is added now either is seen here, or sets the timer itself.
    long now = System.nanoTime();
    for (Waiting future : waiting.values()) {
      if (future.deadlineNanos() - now <= 0) {
        future.future().completeExceptionally(new TimeoutException());
      } else {
        setTimer(future.deadlineNanos());
      }
    }
  }
}
