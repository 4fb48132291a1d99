package io.metastore.core.task;

import io.metastore.api.host.Callbacks;
import io.metastore.api.host.TaskErrors;
import io.metastore.protocol.logging.EventLog;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Owner of a group of threads. The first task that fails cancels the others, and its failure is
 * reported to the owner once. No thread outlives {@link #close()}.
 *
 * <p>The owner learns of the first failure in two ways: the listener of {@link #open(String,
 * Consumer)} is called on the failing thread, and {@link #join()} throws the failure. A task that
 * ends with an {@link InterruptedException} after the scope was cancelled has not failed.
 *
 * <p>Thread-safe. A task may fork other tasks, and it may close its own scope. It then waits for
 * all tasks except itself and others that wait in the same way.
 */
public final class TaskScope implements AutoCloseable {
  /** Body of a task. */
  @FunctionalInterface
  public interface Task {
    /** Runs until the task is done, is cancelled by an interrupt, or fails. */
    void run() throws Exception;
  }

  /** Pause after which {@link #close()} interrupts tasks that still run once more. */
  private static final Duration INTERRUPT_INTERVAL = Duration.ofMillis(250);

  private final String name;
  private final @Nullable Consumer<Throwable> failureListener;

  private final Consumer<Throwable> handler;
  // The tasks belong to the same member as the thread that opens the scope.
  private final @Nullable EventLog events = EventLog.current();
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition threadEnded = lock.newCondition();
  // Guarded by lock, like all fields below.
  private final Set<Thread> threads = new HashSet<>();
  // Tasks that wait for the others in join() or close().
  private final Set<Thread> waiting = new HashSet<>();
  private final List<CompletableFuture<Void>> untilCancel = new ArrayList<>();
  private @Nullable Throwable failure;
  // The task whose failure is the first.
  private @Nullable Thread firstFailed;
  private volatile boolean cancelled; // also read without the lock
  // True if a task failed before the scope was cancelled, and neither a listener nor the owner
  // knows of it.
  private boolean unreported;

  private TaskScope(
      String name, @Nullable Consumer<Throwable> failureListener, boolean independent) {
    TaskErrors.load();
    this.handler = independent ? this::logFailure : this::failed;
    this.name = name;
    this.failureListener = failureListener;
  }

  /**
   * Opens a scope without a listener. The owner learns of a failure from {@link #join()} or {@link
   * #failure()}; otherwise {@link #close()} throws it.
   */
  public static TaskScope open(String name) {
    return new TaskScope(name, null, false);
  }

  /**
   * Opens a scope for tasks that each serve a request or a connection. A failure is only logged.
   */
  public static TaskScope openIndependent(String name) {
    return new TaskScope(name, null, true);
  }

  /**
   * Opens a scope with a listener.
   *
   * @param name prefix of the names of its threads
   * @param failureListener called at most once, with the first failure. It runs on the failing
   *     thread, after the other tasks were interrupted, and must not throw. If it runs out of
   *     memory, it is called again
   */
  public static TaskScope open(String name, Consumer<Throwable> failureListener) {
    return new TaskScope(name, failureListener, false);
  }

  /**
   * Starts a task on a virtual thread, unless the {@link Carriers} belong to another program.
   *
   * @throws IllegalStateException if the scope is cancelled or closed
   */
  public void fork(String task, Task body) {
    start(Carriers.threads().name(name + "/" + task), body);
  }

  /**
   * Starts a task that the owner can do without for a while. If the body fails, the failure is
   * logged, and the body starts again after a pause.
   *
   * <p>Two things still fail the scope: a {@code StorageException} other than damage, also as a
   * cause, and a checked exception by which the body decides to stop its owner. {@code
   * IOException}, {@code ExecutionException} and {@code TimeoutException} are no such decisions.
   *
   * @throws IllegalStateException if the scope is cancelled or closed
   */
  public void forkRetrying(String task, Task body) {
    fork(task, retrying(body));
  }

  Task retrying(Task body) {
    return new RetriedTask(body, () -> cancelled, false);
  }

  /** Does the same as {@link #forkRetrying}, on a {@linkplain #forkPlatform platform thread}. */
  public void forkPlatformRetrying(String task, Task body) {
    // The caller has the reason for a platform thread.
    forkPlatform(task, retrying(body));
  }

  /**
   * Returns a body for a task of this scope that starts again if it meets a damaged file, because
   * the store may be rebuilt meanwhile. Any other failure ends it.
   */
  public Task outlastingDamage(Task body) {
    return new RetriedTask(body, () -> cancelled, true);
  }

  /**
   * Starts a task that runs its body again and again, with a pause before each run, until it is
   * cancelled. Failures are handled as by {@link #forkRetrying}.
   *
   * @param interval pause between the end of a run and the next; positive
   * @throws IllegalStateException if the scope is cancelled or closed
   */
  public void forkEvery(String task, Duration interval, Task body) {
    if (!interval.isPositive()) {
      throw new IllegalArgumentException("interval of " + task + " is not positive: " + interval);
    }
    forkRetrying(task, Chore.every(interval::toNanos, body));
  }

  /**
   * Pauses the calling task to leave the machine to others. This is the only sleep in the product.
   * It paces a loop, or a wait for a condition that no event reports. Periodic work is a {@link
   * Chore}.
   *
   * @param nanos length of the pause in nanoseconds; none if zero or negative
   */
  public static void pause(long nanos) throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(nanos);
  }

  /**
   * Starts a task on a platform thread. Use this for long native calls, which would pin the carrier
   * of a virtual thread.
   *
   * @throws IllegalStateException if the scope is cancelled or closed
   */
  public void forkPlatform(String task, Task body) {
    start(Thread.ofPlatform().daemon().name(name + "/" + task), body);
  }

  private void start(Thread.Builder builder, Task body) {
    Thread thread = builder.unstarted(() -> run(body));
    lock.lock();
    try {
      if (cancelled) {
        throw new IllegalStateException("scope " + name + " takes no more tasks");
      }
      // Added after the start: a thread that cannot be started would never be removed.
      thread.start();
      threads.add(thread);
    } finally {
      lock.unlock();
    }
  }

  private void run(Task body) {
    try {
      EventLog.bind(events);
      Callbacks.ownThread(() -> cancelled);
      body.run();
    } catch (Throwable t) {
      TaskErrors.handle(t, handler);
    } finally {
      lock.lock();
      try {
        threads.remove(Thread.currentThread());
        threadEnded.signalAll();
      } finally {
        lock.unlock();
      }
    }
  }

  private void logFailure(Throwable t) {
    if (!cancelled) {
      LoggerFactory.getLogger(TaskScope.class).error("task failed, the others go on", t);
    }
  }

  private void failed(Throwable t) {
    if (isFirst(t)) {
      cancel();
      if (failureListener != null) {
        failureListener.accept(t);
      }
    }
  }

  /** Records a failure. Returns true if it is the first one. */
  private boolean isFirst(Throwable t) {
    lock.lock();
    try {
      if (cancelled && t instanceof InterruptedException) {
        return false;
      }
      if (failure != null) {
        if (!failure.equals(t)) {
          failure.addSuppressed(t);
        }
        return Thread.currentThread().equals(firstFailed);
      }
      failure = t;
      firstFailed = Thread.currentThread();
      unreported = failureListener == null && !cancelled;
    } finally {
      lock.unlock();
    }
    return true;
  }

  /**
   * Interrupts every task and accepts no new ones. Returns at once. Calling it again is harmless.
   */
  public void cancel() {
    List<CompletableFuture<Void>> due;
    lock.lock();
    try {
      cancelled = true;
      List<Thread> others = new ArrayList<>(threads);
      others.remove(Thread.currentThread());
      others.forEach(Thread::interrupt);
      due = List.copyOf(untilCancel);
    } finally {
      lock.unlock();
    }
    due.forEach(future -> future.complete(null));
  }

  /**
   * Completes a future when the scope is cancelled. Its dependents can end waits that ignore an
   * interrupt, such as those at a socket. They must not block.
   *
   * @throws IllegalStateException if the scope is cancelled or closed
   */
  public void completeAtCancel(CompletableFuture<Void> future) {
    lock.lock();
    try {
      if (cancelled) {
        throw new IllegalStateException("scope " + name + " is cancelled");
      }
      untilCancel.removeIf(CompletableFuture::isDone);
      untilCancel.add(future);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Waits until all tasks have ended. If the caller is a task itself, it does not wait for itself,
   * nor for other tasks that wait in the same way.
   *
   * @throws ExecutionException if a task failed; the cause is the first failure
   */
  public void join() throws InterruptedException, ExecutionException {
    lock.lockInterruptibly();
    try {
      boolean task = enterWait();
      try {
        while (hasOtherTasks(task)) {
          threadEnded.await();
        }
      } finally {
        waiting.remove(Thread.currentThread());
      }
      unreported = false;
      if (failure != null) {
        throw new ExecutionException("a task of " + name + " failed", failure);
      }
    } finally {
      lock.unlock();
    }
  }

  /** Returns the first failure; empty if no task has failed. */
  public Optional<Throwable> failure() {
    lock.lock();
    try {
      unreported = false;
      return Optional.ofNullable(failure);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Cancels the running tasks and waits for their end. A task that goes on is interrupted again and
   * again, because libraries lose interrupts. Closing again is harmless. An interrupt of the caller
   * does not shorten the wait, and stays set.
   *
   * @throws IllegalStateException if a task failed before the scope was cancelled, there is no
   *     listener, and the owner has not learned of it from {@link #join()} or {@link #failure()}.
   *     So no failure is lost
   */
  @Override
  public void close() {
    cancel();
    var _ = awaitEnd(ChronoUnit.FOREVER.getDuration());
    lock.lock();
    try {
      if (unreported) {
        unreported = false;
        throw new IllegalStateException(
            "a task of " + name + " failed, and its owner did not ask for failures", failure);
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Waits for the end of the tasks as {@link #close()} does, but cancels nothing and reports no
   * failure. Returns false if a task still runs after the timeout.
   */
  public boolean awaitEnd(Duration timeout) {
    long began = System.nanoTime();
    long timeoutNanos = TimeUnit.NANOSECONDS.convert(timeout);
    boolean interrupted = false;
    lock.lock();
    try {
      boolean task = enterWait();
      for (long left = timeoutNanos;
          left > 0 && hasOtherTasks(task);
          left = timeoutNanos - (System.nanoTime() - began)) {
        try {
          if (threadEnded.awaitNanos(Math.min(left, INTERRUPT_INTERVAL.toNanos())) <= 0
              && cancelled) {
            threads.stream().filter(thread -> !waiting.contains(thread)).forEach(Thread::interrupt);
          }
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
      return !hasOtherTasks(task);
    } finally {
      waiting.remove(Thread.currentThread());
      lock.unlock();
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Registers the caller as waiting. Returns true if it is a task of this scope. */
  private boolean enterWait() {
    if (!threads.contains(Thread.currentThread())) {
      return false;
    }
    waiting.add(Thread.currentThread());
    threadEnded.signalAll();
    return true;
  }

  /**
   * Returns true if there are tasks to wait for. Tasks that wait themselves do not count, because
   * they would wait for each other for ever.
   */
  private boolean hasOtherTasks(boolean task) {
    return threads.size() > (task ? waiting.size() : 0);
  }
}
