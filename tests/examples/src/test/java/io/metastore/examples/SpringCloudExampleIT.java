package io.metastore.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.support.Installed;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The three instances of docs/spring-cloud.md and docs/shedlock.md, on free ports. */
@Tag("examples")
final class SpringCloudExampleIT {
  private static final Guide CLOUD = new Guide("docs/spring-cloud.md");
  private static final Guide SHEDLOCK = new Guide("docs/shedlock.md");
  private static final Pattern BILLING = Pattern.compile("billing (begins|ends) at (\\S+Z)\\n");
  private static final Duration LOCK_AT_MOST = Duration.ofSeconds(10);

  /** Run of the job. It has no end while it runs, or if its instance was killed. */
  private record Run(Instance instance, Instant begin, @Nullable Instant end) {}

  private record Instance(int number, int webPort, int clientPort, Process process, Path output) {
    String name() {
      return "app" + number;
    }

    String log() {
      try {
        return new String(Files.readAllBytes(output), StandardCharsets.UTF_8);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    List<Run> runs() {
      List<Run> runs = new ArrayList<>();
      for (MatchResult line : BILLING.matcher(log()).results().toList()) {
        Instant time = Instant.parse(line.group(2));
        boolean begins = line.group(1).equals("begins");
        runs.add(begins ? new Run(this, time, null) : new Run(this, runs.removeLast().begin, time));
      }
      return runs;
    }

    /** Returns the answer of the web server; empty if there is none. */
    String get(String path) {
      try {
        URLConnection call =
            URI.create("http://127.0.0.1:" + webPort + path).toURL().openConnection();
        call.setReadTimeout(30_000);
        try (InputStream body = call.getInputStream()) {
          return new String(body.readAllBytes(), StandardCharsets.UTF_8).strip();
        }
      } catch (IOException e) {
        return "";
      }
    }

    void signal(String name) throws IOException, InterruptedException {
      Program.run(Path.of("."), "sh", "-c", "kill -" + name + " " + process.pid());
    }
  }

  private final List<Instance> all = new ArrayList<>();
  private final List<Instance> running = new ArrayList<>();
  private final String addresses =
      "127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d"
          .formatted(FreePorts.next(), FreePorts.next(), FreePorts.next());

  @AfterEach
  void killAll() throws InterruptedException {
    for (Instance instance : all) {
      instance.process().destroyForcibly().waitFor();
    }
  }

  @Test
  void instancesCallEachOtherAndTheJobNeverOverlapsThroughAFreezeAKillAndAStop() throws Exception {
    Installed.require(Path.of("/usr/bin/curl"), "curl");
    assertEquals(CLOUD.commands("java -jar"), SHEDLOCK.commands("java -jar"));
    // Not a temporary folder: the repository links to files of this file system.
    Path base = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "spring-cloud-");
    LayeredRepository.create(base.resolve("repository"));
    Path folder = ExampleProject.copy("spring-cloud", base.resolve("orders")).folder();
    CLOUD.run(folder, "mvn package");
    for (int number = 1; number <= 3; number++) {
      start(folder, number, FreePorts.next(), FreePorts.next());
    }
    awaitCallsOfTheRunning("Hello");
    curl(folder, "/kv/", "23791", running.getFirst().clientPort());
    awaitCallsOfTheRunning("Welcome");
    String answer = curl(folder, "/call", "8081", running.getFirst().webPort()).getLast();
    assertTrue(answer.startsWith("Welcome from app"), answer);

    Instance frozen = awaitRunUnderWay();
    frozen.signal("STOP");
    running.remove(frozen);
    awaitCallsOfTheRunning("Welcome");
    frozen.signal("CONT");
    running.add(frozen);
    awaitCallsOfTheRunning("Welcome");

    Instance killed = awaitRunUnderWay();
    killed.process().destroyForcibly().waitFor();
    running.remove(killed);
    awaitCallsOfTheRunning("Welcome");
    start(folder, killed.number(), killed.webPort(), killed.clientPort());
    awaitRunUnderWay();
    awaitCallsOfTheRunning("Welcome");

    Instance stopped = running.removeFirst();
    stopped.process().destroy();
    awaitCallsOfTheRunning("Welcome");
    awaitRunUnderWay();
    killAll();
    assertNoOverlap();
  }

  /** A run may begin when the former run has ended, or has used up its lockAtMostFor. */
  private void assertNoOverlap() {
    List<Run> runs =
        all.stream()
            .flatMap(instance -> instance.runs().stream())
            .sorted(Comparator.comparing(Run::begin))
            .toList();
    assertTrue(runs.size() >= 4, runs::toString);
    for (int i = 1; i < runs.size(); i++) {
      Run former = runs.get(i - 1);
      Run next = runs.get(i);
      boolean ended = former.end() != null && !former.end().isAfter(next.begin());
      assertFalse(
          !ended && next.begin().isBefore(former.begin().plus(LOCK_AT_MOST)),
          () -> next + " overlaps " + former);
    }
  }

  private void start(Path folder, int number, int webPort, int clientPort) throws IOException {
    Path output = folder.resolve("run-" + all.size() + ".log");
    String command = "exec " + CLOUD.command("--instance=" + number);
    ProcessBuilder builder = Program.prepare(folder, output, List.of("sh", "-c", command));
    builder.environment().put("SERVER_PORT", Integer.toString(webPort));
    builder.environment().put("METASTORE_AUTOCLUSTER_ADDRESSES", addresses);
    builder.environment().put("METASTORE_EMBEDDED_CLIENTADDRESS", "127.0.0.1:" + clientPort);
    builder.environment().put("METASTORE_CONFIG_TIMEOUT", "10m");
    // As in the example itself. A write that is sent to a frozen leader waits for this time.
    builder.environment().put("METASTORE_REQUEST_TIMEOUT", "7s");
    Instance instance = new Instance(number, webPort, clientPort, builder.start(), output);
    all.add(instance);
    running.add(instance);
  }

  /** Runs a command of the guide on another port. */
  private static List<String> curl(Path folder, String text, String port, int freePort)
      throws IOException, InterruptedException {
    String command = CLOUD.command(text);
    assertTrue(command.contains("127.0.0.1:" + port + "/"), command);
    // A leader may change at any time on a busy machine.
    String patient = " --silent --retry 20 --retry-all-errors";
    return Program.run(folder, "sh", "-c", command.replace(port, "" + freePort) + patient);
  }

  /** Waits until each running instance lists the running ones, and one has called them by name. */
  private void awaitCallsOfTheRunning(String greeting) {
    List<String> names = running.stream().map(each -> '"' + each.name() + '"').sorted().toList();
    String list = "[" + String.join(",", names) + "]";
    await(list, () -> running.stream().allMatch(each -> each.get("/instances").equals(list)));
    Set<String> missing = new HashSet<>();
    running.forEach(each -> missing.add(greeting + " from " + each.name()));
    await(
        "the answers " + missing,
        () -> missing.remove(running.getFirst().get("/call")) && missing.isEmpty());
  }

  /** Waits for a new run of the job, and returns its instance. */
  private Instance awaitRunUnderWay() {
    Instant since = Instant.now();
    await("a new run of the job", () -> runAfter(since).isPresent());
    return runAfter(since).orElseThrow().instance();
  }

  private Optional<Run> runAfter(Instant time) {
    return running.stream()
        .flatMap(instance -> instance.runs().stream())
        .filter(run -> run.begin().isAfter(time))
        .max(Comparator.comparing(Run::begin));
  }

  private void await(String what, BooleanSupplier condition) {
    Await.until(
        what,
        () -> {
          running.forEach(instance -> assertTrue(instance.process().isAlive(), instance::log));
          return condition.getAsBoolean();
        });
  }
}
