package io.metastore.core.task;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.metastore.testkit.ShortJvm;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class CarriersTest {
  @Test
  void tasksInAnotherProgramNeedNoCarrier() {
    CompletableFuture<Thread> thread = new CompletableFuture<>();
    try (TaskScope scope = TaskScope.open("test")) {
      scope.fork("task", () -> thread.complete(Thread.currentThread()));
      assertFalse(thread.join().isVirtual());
    }
  }

  @Test
  void aPoolInAnotherProgramDoesNotGrowWithTheMachine() {
    assertEquals(2, Carriers.poolSize(1));
    assertEquals(4, Carriers.poolSize(128));
  }

  @Test
  void pinnedTasksOfAServerWithOneProcessorHoldUpNoOther() throws Exception {
    String path =
        System.getProperty("java.class.path")
            + File.pathSeparator
            + System.getProperty("jdk.module.path", "");
    Process server =
        new ProcessBuilder(
                ShortJvm.command(
                    "-XX:ActiveProcessorCount=1",
                    "-Djdk.virtualThreadScheduler.parallelism=1",
                    "-Djdk.virtualThreadScheduler.maxPoolSize=1",
                    "-cp",
                    path,
                    Server.class.getName()))
            .redirectErrorStream(true)
            .start();
    String output = new String(server.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, server.waitFor(), output);
  }

  /** Exits with the number of its tasks that did not begin on a virtual thread. */
  static final class Server {
    private static final int TASKS = 30;

    private Server() {}

    public static void main(String[] arguments) throws InterruptedException {
      Carriers.claim();
      CountDownLatch begun = new CountDownLatch(TASKS);
      TaskScope scope = TaskScope.open("server");
      for (int i = 0; i < TASKS; i++) {
        scope.fork(
            "pinned",
            () -> {
              if (Thread.currentThread().isVirtual()) {
                begun.countDown();
              }
              Stall.enter();
            });
      }
      var _ = begun.await(1, TimeUnit.MINUTES);
      Runtime.getRuntime().halt((int) begun.getCount());
    }
  }

  /** A thread that waits for the initialiser of a class keeps its carrier, as in native code. */
  private static final class Stall {
    static {
      new Semaphore(0).acquireUninterruptibly();
    }

    static void enter() {}
  }
}
