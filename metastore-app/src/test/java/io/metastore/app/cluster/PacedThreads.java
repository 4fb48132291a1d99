package io.metastore.app.cluster;

import io.metastore.api.error.MetastoreException;
import io.metastore.support.TestThread;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Threads of a {@link RecipeLoad}, with their unexpected failures. Not thread-safe. */
final class PacedThreads {
  static final long PACE_MILLIS = 60;

  /** Work of one thread. */
  interface Step {
    void run() throws InterruptedException;
  }

  private final ProcessCluster cluster;
  private final CountDownLatch stop;
  private final List<Thread> threads = new ArrayList<>();
  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();

  PacedThreads(ProcessCluster cluster, CountDownLatch stop) {
    this.cluster = cluster;
    this.stop = stop;
  }

  void repeat(Step step) {
    run(
        () -> {
          while (!stop.await(PACE_MILLIS, TimeUnit.MILLISECONDS)) {
            cluster.starts().giveWay();
            try {
              step.run();
            } catch (MetastoreException e) {
              // The member is down or has no leader, or the lease has ended.
            }
          }
        });
  }

  void run(Step step) {
    threads.add(
        TestThread.start(
            () -> {
              try {
                step.run();
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              } catch (RuntimeException e) {
                failures.add(e);
              }
            }));
  }

  void join() throws InterruptedException {
    for (Thread thread : threads) {
      thread.join();
    }
  }

  List<Throwable> failures() {
    return List.copyOf(failures);
  }
}
