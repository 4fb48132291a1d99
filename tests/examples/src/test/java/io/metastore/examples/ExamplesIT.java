package io.metastore.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.support.Etcd;
import io.metastore.support.Installed;
import io.metastore.testkit.network.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The README and the projects of two guides, built and run by the commands that they print. */
@Tag("examples")
final class ExamplesIT {
  private static final Guide README = new Guide("README.md");
  private static final Guide EMBEDDING = new Guide("docs/embedding.md");
  private static final Guide PLUGINS = new Guide("docs/plugins.md");
  private static final Path ETCDCTL = Path.of("/usr/bin/etcdctl");
  private static final List<String> JOBS =
      List.of(
          "added /jobs/1",
          "/jobs/1 = new",
          "/jobs/2 = new",
          "/jobs/1 = done",
          "/jobs/2 = done",
          "/jobs/2 was new");

  // Not a temporary folder: hard links do not lead to another file system.
  private static final Path FOLDER = Path.of("target/examples").toAbsolutePath();

  private static ExampleProject jobs;
  private static ExampleProject engine;
  private static ExampleProject modules;

  @BeforeAll
  static void buildAll() throws Exception {
    ExampleProject.delete(FOLDER);
    LayeredRepository.create(FOLDER.resolve("repository"));
    jobs = ExampleProject.copy("embedding", FOLDER.resolve("embedding"));
    engine = ExampleProject.copy("engine-mvstore", FOLDER.resolve("engine-mvstore"));
    modules = ExampleProject.copy("modular-test", FOLDER.resolve("modular-test"));
    EMBEDDING.run(jobs.folder(), "mvn package");
    PLUGINS.run(engine.folder(), "mvn package");
    EMBEDDING.run(modules.folder(), "mvn package");
  }

  private static List<String> runJobsAgainst(int port) throws Exception {
    String command = EMBEDDING.command("example.Jobs data");
    return wholeOutput(command.replace("Jobs data", "Jobs http://127.0.0.1:" + port));
  }

  /**
   * Runs a command of a guide without the tests' options for the JVM, and returns all its output
   * and errors. Only true warnings of a slow machine are left out.
   */
  private static List<String> wholeOutput(String command) throws Exception {
    return withoutSlowness(
        Program.run(jobs.folder(), "sh", "-c", "unset JDK_JAVA_OPTIONS; " + command));
  }

  private static List<String> withoutSlowness(List<String> output) {
    return output.stream()
        .filter(line -> !line.matches(".* WARN io.metastore.* (slow|stall).*"))
        .toList();
  }

  @Test
  void engineOfAThirdPartyPassesTheContractAndServesEtcdctlAndPrograms() throws Exception {
    assertTrue(engine.testsPassed() > 80, () -> "only " + engine.testsPassed() + " tests");
    Path project = engine.folder();
    Distribution distribution = Distribution.create(project.resolve("metastore"));
    for (String command : PLUGINS.commands("metastore/plugins/mvstore")) {
      Program.run(project, "sh", "-c", command);
    }
    List<String> engines = PLUGINS.run(project, "metastore engines");
    String line = engines.stream().filter(row -> row.startsWith("mvstore")).findFirst().orElse("");
    assertTrue(line.matches("mvstore +1 +plug-in .*/plugins/mvstore +ok"), engines::toString);

    int port = FreePorts.next();
    int peerPort = FreePorts.next();
    String serve = PLUGINS.command("serve --storage=mvstore");
    try (Distribution.Server server = distribution.serve(project, serve, port, peerPort)) {
      assertEquals(JOBS, runJobsAgainst(port));
      etcdctl(port, List.of("OK"), "put", "a", "b");
      assertTrue(server.isAlive());
    }
    try (Distribution.Server server = distribution.serve(project, serve, port, peerPort)) {
      etcdctl(port, List.of("a", "b"), "get", "a");
      etcdctl(port, List.of("/jobs/1", "done", "/jobs/2", "done"), "get", "--prefix", "/jobs/");
      assertTrue(server.isAlive());
    }
  }

  private static void etcdctl(int port, List<String> answer, String... arguments) throws Exception {
    Installed.require(ETCDCTL, "etcd-client");
    assertEquals(
        answer,
        Program.run(
            FOLDER,
            Stream.of(
                    List.of(ETCDCTL.toString(), "--endpoints=127.0.0.1:" + port),
                    Etcd.PATIENT_ETCDCTL,
                    List.of(arguments))
                .flatMap(List::stream)
                .toArray(String[]::new)));
  }

  @Test
  void testsOfTheProgramAndOfModulesHaveRun() {
    assertEquals(1, jobs.testsPassed());
    assertEquals(1, modules.testsPassed());
  }

  @Test
  void firstProgramOfTheGuideSaysHello() throws Exception {
    assertEquals(List.of("hello"), wholeOutput(EMBEDDING.command("example.Hello")));
  }

  @Test
  void firstProgramRunsAsAModule() throws Exception {
    Path tools = Path.of(System.getProperty("java.home"), "bin");
    Path folder = FOLDER.resolve("module");
    Path target = Files.createDirectories(folder.resolve("target"));
    Files.createSymbolicLink(target.resolve("lib"), jobs.target().resolve("lib"));
    Files.copy(
        jobs.folder().resolve("src/main/java/example/Hello.java"), folder.resolve("Hello.java"));
    Files.writeString(
        folder.resolve("module-info.java"), "module example { requires io.metastore.api; }");
    String script =
        "PATH=$0 && unset JDK_JAVA_OPTIONS && javac -p target/lib -d target/classes *.java && "
            + new Guide("docs/reference/java.md").command("example/example.Hello");
    Files.copy(jobs.folder().resolve("jvm.options"), folder.resolve("jvm.options"));
    assertEquals(
        List.of("hello"),
        withoutSlowness(Program.run(folder, "sh", "-c", script, tools.toString())));
  }

  @Test
  void programOfTheRecipesUsesEachOnce() throws Exception {
    List<String> expected =
        List.of(
            "changed /config/limit",
            "limit 10",
            "order 1",
            "leading true",
            "stop leading",
            "exporting true",
            "/services/billing/host-1 is one of {host-1=10.0.0.1:8080}");
    assertEquals(expected, wholeOutput(new Guide("docs/recipes.md").command("example.Recipes")));
  }

  @Test
  void programOfTheClusterGrowsAndRestoresIt() throws Exception {
    List<String> expected = List.of("2 voters", "b leads", "users [app]", "hello");
    String command =
        new Guide("docs/embedded-clusters.md")
            .command("example.Cluster")
            .replaceFirst(":2380 ", ":" + FreePorts.next() + " ")
            .replaceFirst(":2381$", ":" + FreePorts.next());
    assertEquals(expected, wholeOutput(command));
  }

  @Test
  void programWithALocalCopyJoinsAServer() throws Exception {
    Guide guide = new Guide("docs/embedded-clusters.md");
    Distribution distribution = Distribution.create(FOLDER.resolve("voter"));
    int port = FreePorts.next();
    int peerPort = FreePorts.next();
    String serve = "bin/" + guide.command("metastore serve");
    String command =
        guide
            .command("example.LocalCopy")
            .replaceFirst(":2381 ", ":" + FreePorts.next() + " ")
            .replaceFirst(":2380$", ":" + peerPort);
    try (Distribution.Server server =
        distribution.serve(distribution.folder(), serve, port, peerPort)) {
      etcdctl(port, List.of("OK"), "put", "a", "b");
      assertEquals(List.of("the copy has hello"), wholeOutput(command));
      assertTrue(server.isAlive());
    }
  }

  @Test
  void embeddingProgramRunsOnADirectoryAndFindsWhatItLeft() throws Exception {
    assertEquals(JOBS, wholeOutput(EMBEDDING.command("example.Jobs data")));
    assertTrue(EMBEDDING.run(jobs.folder(), "example.Jobs data").contains("/jobs/1 exists"));
    EMBEDDING.run(jobs.folder(), "-XX:AOTCacheOutput=");
    assertTrue(Files.exists(jobs.folder().resolve("jobs.aot")));
    assertTrue(EMBEDDING.run(jobs.folder(), "-XX:AOTCache=").contains("/jobs/1 exists"));
  }

  @Test
  void firstCommandsOfTheReadmeWriteAndReadAKey() throws Exception {
    Installed.require(Path.of("/usr/bin/curl"), "curl");
    Distribution distribution = Distribution.create(FOLDER.resolve("metastore"));
    Path home = distribution.folder();
    int port = FreePorts.next();
    String endpoint = "127.0.0.1:" + port;
    try (Distribution.Server server =
        distribution.serve(home, README.command("bin/metastore"), port, FreePorts.next())) {
      List<String> output = List.of();
      for (String command : README.commands("hello")) {
        // The default port may belong to another server.
        assertFalse(command.replace("127.0.0.1:2379", "").contains("2379"), command);
        String moved = command.replace("127.0.0.1:2379", endpoint);
        output =
            Program.run(
                home,
                "env",
                "ETCDCTL_ENDPOINTS=" + endpoint,
                "ETCDCTL_COMMAND_TIMEOUT=300s",
                "sh",
                "-c",
                moved);
      }
      assertEquals(List.of("world"), output);
      assertTrue(server.isAlive());
    }
  }
}
