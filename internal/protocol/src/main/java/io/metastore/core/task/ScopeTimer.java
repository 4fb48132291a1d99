package io.metastore.core.task;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.host.Callbacks;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Timer for delays and timeouts, whose work belongs to a {@link TaskScope} (ADR 56). The timer
 * completes each future in a task of its own, so a dependent that blocks delays no other.
 *
 * <p>The timer ends with its scope. It then completes all pending futures, and further ones at
 * once: a timeout expires early, and a delay fails. No dependent is left to run later.
 *
 * <p>Nearly all timeouts are for futures that complete in time. Such a future removes its timeout
 * but leaves the alarm, the time at which the timer's task wakes. Later timeouts of the same length
 * end after the alarm, so they take no lock and wake no thread.
 *
 * <p>Thread-safe; nothing blocks.
 */
public final class ScopeTimer implements Executor {
  private static final long NO_ALARM = Long.MAX_VALUE;

  /** Longest delay, more than a century. With it no deadline overflows. */
  private static final long DELAY_NANOS_MAX = Long.MAX_VALUE / 2;

  /**
   * Time at which an action is due.
   *
   * @param nanos time since the start of the timer
   * @param number distinguishes equal times
   */
  private record Due(long nanos, long number) implements Comparable<Due> {
    @Override
    public int compareTo(Due other) {
      int order = Long.compare(nanos, other.nanos);
      return order != 0 ? order : Long.compare(number, other.number);
    }
  }

  private final TaskScope scope;
  private final boolean forks;
  private final long startNanos = System.nanoTime();
  private final AtomicLong lastNumber = new AtomicLong();
  // Whoever removes an action runs it, unless its future is complete.
  private final ConcurrentNavigableMap<Due, Runnable> pending = new ConcurrentSkipListMap<>();
  // Tasks that have run an action wait here for another one.
  private final SynchronousQueue<Runnable> idleTasks = new SynchronousQueue<>();
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition alarmSet = lock.newCondition();
  // Written under the lock.
  private volatile long alarmNanos = NO_ALARM;
  private volatile boolean ended;
  // The action that the timer's own task has begun, and not finished.
  private @Nullable Runnable unfinished;

  private ScopeTimer(TaskScope scope, boolean forks) {
    this.forks = forks;
    this.scope = scope;
  }

  /**
   * Starts a timer as a task of a scope.
   *
   * @throws IllegalStateException if the scope is cancelled or closed
   */
  public static ScopeTimer start(TaskScope scope) {
    ScopeTimer timer = new ScopeTimer(scope, true);
    scope.fork("timer", timer::run);
    return timer;
  }

  /**
   * Starts a timer that needs no carrier thread. It completes all futures on its own thread, so
   * their dependents must not block.
   *
   * @throws IllegalStateException if the scope is cancelled or closed
   */
  public static ScopeTimer startPlatform(TaskScope scope, String task) {
    ScopeTimer timer = new ScopeTimer(scope, false);
    // A virtual thread would wait while the program computes on all carrier threads.
    scope.forkPlatform(task, timer::run);
    return timer;
  }

  /**
   * Returns a future that completes after a delay. It fails with {@code STOPPED} if the timer ends
   * first, which ends a loop of retries.
   */
  public CompletableFuture<Void> delay(Duration delay) {
    CompletableFuture<Void> passed = new CompletableFuture<>();
    return schedule(
        passed,
        delay,
        () -> {
          if (ended) {
            passed.completeExceptionally(MetastoreException.of(ErrorCode.STOPPED));
          } else {
            passed.complete(null);
          }
        });
  }

  /**
   * Runs an action after a delay, or when the timer ends. A {@linkplain #startPlatform platform
   * timer} runs the action again if it runs out of memory, which a future would hide.
   *
   * @param cancellation completes if the action is no longer wanted
   */
  public void runAfter(Duration delay, CompletableFuture<Void> cancellation, Runnable action) {
    var _ = schedule(cancellation, delay, action);
  }

  /** Returns true once the timer has ended with its scope. */
  public boolean hasEnded() {
    return ended;
  }

  /**
   * Fails a future with a {@link TimeoutException} after a timeout, or when the timer ends.
   *
   * @return the same future
   */
  public <T> CompletableFuture<T> limit(CompletableFuture<T> future, Duration timeout) {
    return schedule(future, timeout, () -> future.completeExceptionally(new TimeoutException()));
  }

  /**
   * Completes a future with a value after a timeout, or when the timer ends.
   *
   * @return the same future
   */
  public <T> CompletableFuture<T> limit(CompletableFuture<T> future, Duration timeout, T value) {
    return schedule(future, timeout, () -> future.complete(value));
  }

  /**
   * Runs an action now, in a task of the scope; on the calling thread if the scope has ended. An
   * exception of the action is a failure of the scope. While no thread can be created, the timer's
   * own task runs the actions.
   */
  @Override
  public void execute(Runnable action) {
    if (!tryExecute(action)) {
      var _ = schedule(new CompletableFuture<>(), Duration.ZERO, action);
    }
  }

  private boolean tryExecute(Runnable action) {
    try {
      if (!idleTasks.offer(action)) {
        scope.fork("action", () -> runActions(action));
      }
    } catch (IllegalStateException closed) {
      ended = true;
      action.run();
    } catch (OutOfMemoryError noThread) {
      return false;
    }
    return true;
  }

  private void runActions(Runnable first) throws InterruptedException {
    Runnable action = first;
    while (action != null) {
      action.run();
      if (Thread.currentThread().isInterrupted()) {
        return; // the interrupt is neither for the next action nor a failure
      }
      action = idleTasks.poll(Carriers.keepAlive().toNanos(), TimeUnit.NANOSECONDS);
    }
  }

  /** Returns the number of delays and timeouts that are pending. */
  int pendingCount() {
    return pending.size();
  }

  private <T> CompletableFuture<T> schedule(
      CompletableFuture<T> future, Duration delay, Runnable action) {
    long nanos = Math.clamp(TimeUnit.NANOSECONDS.convert(delay), 0, DELAY_NANOS_MAX);
    Due due = new Due(now() + nanos, lastNumber.incrementAndGet());
    pending.put(due, action);
    var _ = future.whenComplete((done, failure) -> pending.remove(due));
    // Read after the put: either this thread sees the end, or the timer's task sees the action.
    if (!ended) {
      setAlarm(due.nanos());
    } else if (pending.remove(due) != null) {
      action.run();
    }
    return future;
  }

  private long now() {
    return System.nanoTime() - startNanos;
  }

  /** Sets the alarm, unless it is early enough. */
  private void setAlarm(long nanos) {
    if (alarmNanos <= nanos) {
      return;
    }
    lock.lock();
    try {
      alarmNanos = Math.min(alarmNanos, nanos);
      alarmSet.signal();
    } finally {
      lock.unlock();
    }
  }

  private void run() throws Exception {
    try {
      scope.retrying(this::serve).run();
    } finally {
      ended = true;
      runDue(Long.MAX_VALUE);
    }
  }

  private void serve() throws InterruptedException {
    finishAction();
    while (true) {
      // An action that is added from here on is seen below, or sets the alarm itself.
      runDue(now());
      awaitAlarm();
    }
  }

  private void finishAction() {
    Runnable action = unfinished;
    unfinished = null;
    try {
      if (action != null) {
        Callbacks.run(action);
      }
    } catch (OutOfMemoryError e) {
      unfinished = forks ? null : action;
      throw e;
    }
  }

  /** Waits until the time of the alarm, and clears the alarm. */
  private void awaitAlarm() throws InterruptedException {
    lock.lockInterruptibly();
    try {
      for (long now = now(); alarmNanos > now; now = now()) {
        if (alarmNanos == NO_ALARM) {
          alarmSet.await();
        } else {
          var _ = alarmSet.awaitNanos(alarmNanos - now);
        }
      }
      alarmNanos = NO_ALARM;
    } finally {
      lock.unlock();
    }
  }

  /** Runs the actions that are due at a time, and sets the alarm for the next one. */
  private void runDue(long nanos) {
    for (Map.Entry<Due, Runnable> first = pending.firstEntry();
        first != null;
        first = pending.firstEntry()) {
      if (first.getKey().nanos() > nanos) {
        setAlarm(first.getKey().nanos());
        return;
      }
      if (pending.remove(first.getKey()) != null && !(forks && tryExecute(first.getValue()))) {
        unfinished = first.getValue();
        finishAction();
      }
    }
  }
}
