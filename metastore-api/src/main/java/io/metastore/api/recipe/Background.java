package io.metastore.api.recipe;

import io.metastore.api.host.TaskErrors;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Threads of the recipes, and their clean-up after an interrupt. */
final class Background {
  /** Limit for each kind of task. Containers often allow a few thousand threads only. */
  private static final int PLATFORM_THREADS_MAX = 256;

  /** Longest time until a waiting thread notices that its lease has ended, or a reconnection. */
  static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  private static final Map<String, Semaphore> PLATFORM_THREADS = new ConcurrentHashMap<>();

  static {
    TaskErrors.load();
  }

  private Background() {}

  /**
   * Starts a task, which must end when its recipe or the store is closed. It gets a virtual thread
   * only beyond the limit, because that waits while the program computes on all carrier threads.
   */
  static Thread start(String kind, Runnable task) {
    return prepare(kind, task).get();
  }

  /** Starts a task whose body starts again after an unchecked failure. */
  static Thread startRestarting(String kind, Runnable body) {
    return start(kind, TaskErrors.restarting(body));
  }

  /** Returns a {@link #start} for later. The thread inherits from the caller of this method. */
  static Supplier<Thread> prepare(String kind, Runnable task) {
    Semaphore free =
        PLATFORM_THREADS.computeIfAbsent(kind, first -> new Semaphore(PLATFORM_THREADS_MAX));
    Runnable counted =
        () -> {
          try {
            task.run();
          } finally {
            free.release();
          }
        };
    // A platform thread needs no carrier, unlike a virtual thread of a scope.
    Thread platform = Thread.ofPlatform().daemon().name("metastore-" + kind).unstarted(counted);
    // A virtual thread outside a scope: recipes see only the Metastore interface.
    Thread virtual = Thread.ofVirtual().name("metastore-" + kind).unstarted(task);
    return () -> {
      Thread chosen = free.tryAcquire() ? platform : virtual;
      chosen.start();
      return chosen;
    };
  }

  /** Waits for the end of a clean-up, for a limited time. Keeps the thread's interrupt. */
  static void await(CompletableFuture<Void> cleanUp, Duration limit) {
    despiteInterrupt(
        () -> {
          try {
            cleanUp.get(limit.toNanos(), TimeUnit.NANOSECONDS);
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          } catch (ExecutionException | TimeoutException e) {
            // The caller goes on without it.
          }
        });
  }

  /**
   * Runs a clean-up that calls the store, also on an interrupted thread or in the function of a
   * transaction. Keeps the interrupt.
   */
  static void despiteInterrupt(Runnable cleanUp) {
    boolean interrupted = Thread.interrupted();
    try {
      FunctionScope.outside(
          () -> {
            cleanUp.run();
            return true;
          });
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
