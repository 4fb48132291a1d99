package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.testkit.network.FreePorts;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests of the command {@code metastore dev}, with members that end and are started again. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("operations")
final class DevIT {
  private static final long DEADLINE_SECONDS = 300;

  @TempDir private Path folder;
  private Optional<Process> dev = Optional.empty();

  /** Starts a cluster with one member. Its peer port must be one higher than its client port. */
  private Process start(
      Map<String, String> environment, ProcessBuilder.Redirect input, String... flags)
      throws IOException {
    int port = FreePorts.next();
    for (int next = FreePorts.next(); next != port + 1; next = FreePorts.next()) {
      port = next;
    }
    List<String> arguments =
        new ArrayList<>(List.of("dev", "--nodes=1", "--storage=memory", "--port=" + port));
    arguments.addAll(List.of(flags));
    Process started =
        Command.prepare(folder, environment, Command.metastore(arguments.toArray(String[]::new)))
            .redirectErrorStream(true)
            .redirectInput(input)
            .start();
    dev = Optional.of(started);
    return started;
  }

  @AfterEach
  void stop() throws InterruptedException {
    if (dev.isPresent()) {
      dev.get().destroy();
      assertTrue(dev.get().waitFor(DEADLINE_SECONDS, TimeUnit.SECONDS), "does not end");
    }
  }

  private static String await(BufferedReader output, String text) throws IOException {
    StringBuilder all = new StringBuilder();
    for (String line = output.readLine(); line != null; line = output.readLine()) {
      if (line.contains(text)) {
        return line;
      }
      all.append(line).append('\n');
    }
    throw new AssertionError("ended without " + text + ":\n" + all);
  }

  private static void killMember(Process dev) {
    List<ProcessHandle> members = dev.children().toList();
    assertEquals(1, members.size());
    assertTrue(members.getFirst().destroyForcibly());
  }

  /** Members also get options that take more than 4 KB. */
  @Test
  void memberThatEndsIsToldAndStartedAgain() throws Exception {
    String options = ServerProcess.JAVA_OPTIONS + " -Dlong=" + "x".repeat(5000);
    Process started = start(Map.of("METASTORE_JAVA_OPTS", options), ProcessBuilder.Redirect.PIPE);
    try (BufferedReader output = started.inputReader()) {
      await(output, "Ctrl-C");
      killMember(started);
      String ended = await(output, "n1 ended with exit code 137");
      assertTrue(ended.endsWith("; r and Enter starts it again"), ended);
      started.outputWriter().write("r\n");
      started.outputWriter().flush();
      await(output, "n1 serves again");
      started.outputWriter().write("r 1\n");
      started.outputWriter().flush();
      await(output, "n1 serves again");

      List<ProcessHandle> members = started.children().toList();
      assertTrue(started.toHandle().destroy());
      assertEquals(0, started.waitFor(), "exit code after SIGTERM");
      assertTrue(members.stream().noneMatch(ProcessHandle::isAlive));
    }
  }

  @Test
  void withoutInputItRunsUntilItsMembersHaveEnded() throws Exception {
    Process started = start(Map.of(), ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()));
    try (BufferedReader output = started.inputReader()) {
      await(output, "Ctrl-C");
      killMember(started);
      // If the member ends before the end of the input is noticed, this comes in a second line.
      String ended = await(output, "; start it again by: metastore serve --name=n1 ");
      assertTrue(ended.contains("n1 ended with exit code 137"), ended);
      assertEquals(1, started.waitFor());
    }
  }

  @Test
  void withTlsItShowsHowToConnect() throws Exception {
    Process started = start(Map.of(), ProcessBuilder.Redirect.PIPE, "--tls");
    try (BufferedReader output = started.inputReader()) {
      String line = await(output, "Try ");
      String command = line.substring(line.indexOf("metastore ") + "metastore ".length());
      assertTrue(command.contains("--cacert="), command);
      List<String> words = List.of(command.split(" ", -1));
      String[] patient =
          Stream.concat(words.stream(), Stream.of("--command-timeout=2m")).toArray(String[]::new);
      Command members = Command.run(folder, Map.of(), Command.metastore(patient));
      assertTrue(members.output().contains("https://127.0.0.1:"), members::toString);

      // The load generator has the same flags for certificates.
      List<String> bench = new ArrayList<>(List.of("bench", "put", "--total=10", "--warmup=0s"));
      words.stream().filter(word -> word.startsWith("--")).forEach(bench::add);
      Command load = Command.run(folder, Map.of(), Command.metastore(bench.toArray(String[]::new)));
      assertEquals(0, load.exitCode(), load::toString);
    }
  }

  @Test
  void memberThatCannotStartEndsItWithTheReason() throws Exception {
    Path data = Files.createDirectories(folder.resolve("metastore-dev/n1/data"));
    Files.writeString(data.resolve("store"), "private");
    Process started = start(Map.of(), ProcessBuilder.Redirect.PIPE);
    try (BufferedReader output = started.inputReader()) {
      String ended = await(output, "n1 ended with exit code 2");
      assertTrue(ended.contains("has no identity file, but contains store"), ended);
      assertEquals(1, started.waitFor());
    }
  }
}
