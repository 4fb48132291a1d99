package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Commands that are running when their server restarts, of this build and of the previous release.
 */
final class RestartingServerIT {
  @TempDir private Path folder;
  private final List<Process> processes = new ArrayList<>();

  private record Running(Process process, Path log) {
    String output() {
      try {
        return Files.readString(log);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    void await(String regex) {
      Await.until(regex, () -> !process.isAlive() || output().matches("(?s).*" + regex + ".*"));
      assertTrue(process.isAlive(), this::output);
    }
  }

  @AfterEach
  void endCommands() {
    processes.forEach(Command::kill);
  }

  private Running begin(Path home, ServerProcess server, String words) throws IOException {
    List<String> line =
        new ArrayList<>(List.of(home + "/bin/metastore", "--endpoints=" + server.endpoint()));
    line.addAll(List.of(words.split(" ", -1)));
    Path log = Files.createTempFile(folder, "command", "");
    processes.add(
        Command.prepare(
                folder,
                Map.of("JAVA_HOME", System.getProperty("java.home")),
                line.toArray(String[]::new))
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start());
    return new Running(processes.getLast(), log);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void watchLockAndTopGoOnWithTheirDefaultTimeout(boolean previous) throws Exception {
    Path home = previous ? Releases.require(Releases.PREVIOUS) : Command.home();
    try (ServerProcess server = ServerProcess.start(folder)) {
      int port = server.clientPort();
      Verdicts operator = new Verdicts(port, false);
      Await.until("a put", () -> operator.run(port, "put", "/a/k", "before").exitCode() == 0);
      Running watch = begin(home, server, "watch /a/k --rev=1");
      watch.await("before");
      Running holder = begin(home, server, "lock --ttl=10m job");
      holder.await("job/");
      Running waiter = begin(home, server, "lock --ttl=10m job");
      Await.until("a queue", () -> operator.run(port, "ls", "job/").output().lines().count() == 2);
      Running top = begin(home, server, "top");
      top.await("HEALTHY");

      server.kill();
      top.await("CRITICAL");

      try (ServerProcess again = ServerProcess.restart(folder, port)) {
        Await.until(
            "a put",
            () -> operator.run(again.clientPort(), "put", "/a/k", "later").exitCode() == 0);
        watch.await("later");
        top.await("CRITICAL.*HEALTHY");
        top.await("/a/");
        assertTrue(holder.process().isAlive(), holder::output);
        assertFalse(waiter.output().contains("job/"), waiter::output);
        holder.process().destroy();
        waiter.await("job/");
      }
    }
  }
}
