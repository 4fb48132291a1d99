package io.metastore.app.extremes;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionService;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;

/** Concurrent tasks, of which the first failure interrupts the others. */
final class Tasks {
  private Tasks() {}

  interface Task {
    void run() throws Exception;
  }

  interface Work<I, R> {
    R on(I item) throws Exception;
  }

  /** Start of tasks that all wait for their release. */
  interface Start {
    void with(Runnable release) throws Exception;
  }

  static void together(Task... tasks) throws Exception {
    each(List.of(tasks), task -> task);
  }

  /** Runs a task for each item. */
  static <I> void each(List<I> items, Function<I, Task> task) throws Exception {
    map(
        items,
        item -> {
          task.apply(item).run();
          return item;
        });
  }

  /** Returns the results in the order in which they were ready. */
  static <I, R> List<R> map(List<I> items, Work<I, R> work) throws Exception {
    return map(items, Runnable::run, work);
  }

  static <I, R> List<R> map(List<I> items, Start start, Work<I, R> work) throws Exception {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      CompletionService<R> finished = new ExecutorCompletionService<>(threads);
      CountDownLatch released = new CountDownLatch(1);
      for (I item : items) {
        var _ =
            finished.submit(
                () -> {
                  released.await();
                  return work.on(item);
                });
      }
      try {
        start.with(released::countDown);
        List<R> results = new ArrayList<>();
        while (results.size() < items.size()) {
          results.add(finished.take().get());
        }
        return results;
      } catch (ExecutionException e) {
        if (e.getCause() instanceof AssertionError finding) {
          throw finding;
        }
        throw e;
      } finally {
        threads.shutdownNow();
      }
    }
  }
}
