package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Election;
import io.metastore.api.ElectionCandidate;
import io.metastore.api.Metastore;
import io.metastore.testkit.Await;
import io.metastore.testkit.ShortJvm;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Warnings about a leader that does not stop when a shutdown hook closes it after SIGTERM. */
final class WarningsAtExitIT {
  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource({
    "limit, election /leader has not stopped within 1000 ms",
    "candidate, election /leader is still stopping after",
    "store, the store closes although the leader of the election /leader has not stopped"
  })
  void warningAppearsAfterTheJdkHasClosedItsLog(String way, String warning) throws Exception {
    Path output = folder.resolve("output");
    try (Metastore server = Patient.openServer()) {
      String url = server.endpoints().getFirst().toString();
      String classPath = System.getProperty("java.class.path");
      List<String> command = ShortJvm.command("-cp", classPath, Program.class.getName(), url, way);
      Process program = new ProcessBuilder(command).redirectError(output.toFile()).start();
      try {
        Await.until("the program leads", () -> server.get("/began").isPresent());
        program.destroy();
        Await.until(warning, () -> !program.isAlive() || read(output).contains(warning));
        assertTrue(read(output).contains(warning), read(output));
        assertTrue(way.equals("candidate") || program.waitFor(2, TimeUnit.MINUTES));
      } finally {
        program.destroyForcibly();
      }
    }
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Leader whose {@code onDeposed} never returns. */
  static final class Program {
    private Program() {}

    public static void main(String[] arguments) throws InterruptedException {
      String way = arguments[1];
      Metastore store = Patient.to(arguments[0]).connect();
      Election election = store.election("/leader");
      CompletableFuture<Election.Leadership> term = new CompletableFuture<>();
      ElectionCandidate candidate =
          (way.equals("limit") ? election.withStopTimeout(Duration.ofSeconds(1)) : election)
              .join("", term::complete, new CompletableFuture<Void>()::join);
      term.join();
      Runnable close = way.equals("store") ? store::close : candidate::close;
      Runtime.getRuntime().addShutdownHook(new Thread(close));
      store.put("/began", "");
      new CountDownLatch(1).await();
    }
  }
}
