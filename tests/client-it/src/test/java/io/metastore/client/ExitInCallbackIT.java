package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Delete;
import io.metastore.api.Election;
import io.metastore.api.ElectionCandidate;
import io.metastore.api.Metastore;
import io.metastore.testkit.Await;
import io.metastore.testkit.ShortJvm;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Leaders whose JVM ends, with a shutdown hook that closes the candidate and the store. */
final class ExitInCallbackIT {
  private static final int EXIT_CODE = 42;

  @TempDir private Path folder;

  /** With the way "hook", no callback exits, and only a resignation lets the next leader begin. */
  @ParameterizedTest
  @ValueSource(strings = {"work", "throw", "leadership", "candidate", "store", "loss", "hook"})
  void programEndsAndAnotherCandidateLeads(String way) throws Exception {
    assertEnds(Program.class, way);
  }

  @Test
  void programEndsAlthoughOnDeposedNeedsAMonitorOfTheExitingThread() throws Exception {
    assertEnds(ExitWithMonitor.class, "");
  }

  private void assertEnds(Class<?> main, String way) throws Exception {
    Path output = folder.resolve("output");
    try (Metastore server = Patient.openServer()) {
      String url = server.endpoints().getFirst().toString();
      String classPath = System.getProperty("java.class.path");
      List<String> command = ShortJvm.command("-cp", classPath, main.getName(), url, way);
      Process program =
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start();
      try {
        Await.until("the program leads", () -> server.get("/began").isPresent());
        try (ElectionCandidate next = server.election("/leader").join("", term -> {}, () -> {})) {
          assertTrue(program.waitFor(2, TimeUnit.MINUTES), Files.readString(output));
          assertEquals(EXIT_CODE, program.exitValue(), Files.readString(output));
          assertTrue(next.awaitLeadership(Duration.ofMinutes(2)).isPresent());
        }
      } finally {
        program.destroyForcibly();
      }
    }
  }

  /** It has no stop timeout, and its {@code onDeposed} can never begin. */
  static final class ExitWithMonitor {
    private ExitWithMonitor() {}

    public static synchronized void main(String[] arguments) throws InterruptedException {
      Metastore store = Patient.to(arguments[0]).connect();
      CountDownLatch elected = new CountDownLatch(1);
      ElectionCandidate candidate =
          store
              .election("/leader")
              .withTtl(Duration.ofSeconds(4))
              .join("", term -> elected.countDown(), ExitWithMonitor::stop);
      Runtime.getRuntime().addShutdownHook(new Thread(candidate::close));
      elected.await();
      store.put("/began", "");
      System.exit(EXIT_CODE);
    }

    private static synchronized void stop() {}
  }

  /** Its stop timeout is an hour, so it ends only if the hook does not wait for the callback. */
  static final class Program {
    private Program() {}

    public static void main(String[] arguments) throws InterruptedException {
      String way = arguments[1];
      Metastore store = Patient.to(arguments[0]).connect();
      CompletableFuture<Void> hooked = new CompletableFuture<>();
      ElectionCandidate candidate =
          store
              .election("/leader")
              .withTtl(Duration.ofSeconds(way.equals("hook") ? 3600 : 4))
              .withStopTimeout(Duration.ofHours(1))
              .join("", term -> work(way, hooked), () -> exitIf(!way.equals("hook")));
      Runnable close =
          () -> {
            candidate.close();
            store.close();
          };
      Runtime.getRuntime().addShutdownHook(new Thread(close));
      Election.Leadership term = candidate.awaitLeadership(Duration.ofHours(1)).orElseThrow();
      store.put("/began", "");
      hooked.complete(null);
      switch (way) {
        case "leadership" -> term.close();
        case "candidate" -> candidate.close();
        case "store" -> store.close();
        case "loss" -> store.delete(Delete.of(term.key()));
        default -> exitIf(way.equals("hook"));
      }
      new CountDownLatch(1).await();
    }

    private static void work(String way, CompletableFuture<Void> hooked) {
      hooked.join();
      exitIf(way.equals("work"));
      if (way.equals("throw")) {
        throw new IllegalStateException("of this test");
      }
    }

    @SuppressWarnings("SystemExitOutsideMain") // The exit in a callback is what is tested.
    private static void exitIf(boolean wanted) {
      if (wanted) {
        System.exit(EXIT_CODE);
      }
    }
  }
}
