package io.metastore.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.support.Installed;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The three instances of docs/spring.md, run by its commands on free ports. */
@Tag("examples")
final class SpringExampleIT {
  private static final Guide GUIDE = new Guide("docs/spring.md");
  private static final Pattern REPORT = Pattern.compile("report (\\d+): ");

  private static Path folder;

  private record Instance(int number, int clientPort, Process process, Path output) {
    String log() {
      try {
        return new String(Files.readAllBytes(output), StandardCharsets.UTF_8);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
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

  @BeforeAll
  static void build() throws Exception {
    Installed.require(Path.of("/usr/bin/curl"), "curl");
    // Not a temporary folder: the repository links to files of this file system.
    Path base = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "spring-");
    LayeredRepository.create(base.resolve("repository"));
    ExampleProject project = ExampleProject.copy("spring-boot", base.resolve("reports"));
    ExampleProject.copy("tls", base.resolve("tls"));
    folder = project.folder();
    GUIDE.run(folder, "mvn package");
    assertEquals(1, project.testsPassed());
  }

  @Test
  void productionProfileSavesABackupAndRenewsItsCertificate() throws Exception {
    Installed.require(Path.of("/usr/bin/openssl"), "openssl");
    for (String step : List.of("authority.sh", "issue.sh", "mkdir")) {
      GUIDE.run(folder, step);
    }
    for (int number = 1; number <= 3; number++) {
      start(GUIDE.command("=production").replace("=1", "=" + number), number, FreePorts.next());
    }
    awaitAll("Started ReportsApplication");
    await(
        "a backup", some -> some.stream().anyMatch(one -> one.log().contains("snapshot archived")));

    GUIDE.run(folder, "issue.sh");
    awaitAll("files for TLS have changed");
    String put =
        GUIDE.command(":23791/kv/hello").replace("23791", "" + running.getFirst().clientPort());
    Program.run(folder, "sh", "-c", put + " --retry 20 --retry-all-errors");
  }

  @Test
  void jobRunsOnOneInstanceThroughAChangeAKillAndAnEmptyDisk() throws Exception {
    for (int number = 1; number <= 3; number++) {
      start(number, FreePorts.next());
    }
    awaitAll("Started ReportsApplication");
    awaitReport("Sales");

    change(running.getFirst(), "Stock");
    awaitAll("has changed: [report.title]");
    Instance leader = awaitReport("Stock");

    leader.process().destroyForcibly().waitFor();
    running.remove(leader);
    String name = "app" + leader.number();
    Program.run(folder, "sh", "-c", GUIDE.command("rm -r").replace("app1", name));
    assertFalse(Files.exists(folder.resolve("data").resolve(name)));
    Instance replacement = start(leader.number(), leader.clientPort());
    awaitReport("Stock");
    awaitAll("Started ReportsApplication");
    assertTrue(replacement.log().contains("has 1 properties"), replacement::log);

    change(replacement, "Orders");
    awaitReport("Orders");
    List<String> seconds =
        all.stream()
            .flatMap(instance -> REPORT.matcher(instance.log()).results())
            .map(found -> found.group(1))
            .toList();
    assertEquals(seconds.stream().distinct().toList(), seconds, "no report was written twice");
    all.forEach(instance -> assertFalse(instance.log().contains("raft.server."), instance::log));
  }

  @Test
  void buildWithAotStartsNoMemberAndItsResultRuns() throws Exception {
    ExampleProject project = ExampleProject.copy("spring-boot", folder.resolveSibling("aot"));
    Program.run(
        project.folder(), "mvn", "compile", "spring-boot:process-aot", "package", "-DskipTests");
    assertFalse(Files.exists(project.folder().resolve("data")));
    for (int number = 1; number <= 3; number++) {
      String java = "java -Dspring.aot.enabled=true -jar ../aot/target/reports.jar";
      String own = " --metastore.embedded.directory=aot/app" + number + " --instance=" + number;
      start(java + own, number, FreePorts.next());
    }
    awaitAll("AOT-processed");
    awaitReport("Sales");
    change(running.getFirst(), "Stock");
    awaitReport("Stock");
  }

  private Instance start(int number, int clientPort) throws IOException {
    return start(GUIDE.command("--instance=" + number), number, clientPort);
  }

  private Instance start(String line, int number, int clientPort) throws IOException {
    Path output = Files.createTempFile(folder, "run-", ".log");
    String command = "exec " + line;
    ProcessBuilder builder = Program.prepare(folder, output, List.of("sh", "-c", command));
    builder.environment().put("METASTORE_AUTOCLUSTER_ADDRESSES", addresses);
    builder.environment().put("METASTORE_EMBEDDED_CLIENTADDRESS", "127.0.0.1:" + clientPort);
    builder.environment().put("METASTORE_CONFIG_TIMEOUT", "10m");
    Instance instance = new Instance(number, clientPort, builder.start(), output);
    all.add(instance);
    running.add(instance);
    return instance;
  }

  private static void change(Instance through, String title) throws Exception {
    String command = GUIDE.command("report.title");
    assertTrue(command.contains(":23791/"), command);
    String moved = command.replace("23791", "" + through.clientPort()).replace("Stock", title);
    // A leader may change at any time on a busy machine.
    Program.run(folder, "sh", "-c", moved + " --retry 20 --retry-all-errors");
  }

  private void awaitAll(String text) {
    await(text, instances -> instances.stream().allMatch(each -> each.log().contains(text)));
  }

  /** Waits for a running instance that has written a report with this title. */
  private Instance awaitReport(String title) {
    Predicate<String> report = Pattern.compile(REPORT + title).asPredicate();
    Predicate<Instance> wrote = instance -> report.test(instance.log());
    await("a report " + title, instances -> instances.stream().anyMatch(wrote));
    return running.stream().filter(wrote).findFirst().orElseThrow();
  }

  private void await(String what, Predicate<List<Instance>> condition) {
    Await.until(
        what,
        () -> {
          running.forEach(instance -> assertTrue(instance.process().isAlive(), instance::log));
          return condition.test(running);
        });
  }
}
