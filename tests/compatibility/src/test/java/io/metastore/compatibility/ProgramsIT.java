package io.metastore.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.metastore.api.storage.StorageEngineProvider;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Examples of the last release, compiled against this build and run on it. They come from the
 * release's distribution, which {@code .ci/previous-release} builds.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("examples")
final class ProgramsIT {
  @TempDir Path folder;

  @Test
  void embeddingExampleAndItsMetastoreTestRun() throws Exception {
    Path classes = compile("embedding");
    assertTrue(Jvm.run(folder, classes, "example.Hello", "hello").contains("hello"));
    assertEquals(
        List.of(
            "added /jobs/1",
            "/jobs/1 = new",
            "/jobs/2 = new",
            "/jobs/1 = done",
            "/jobs/2 = done",
            "/jobs/2 was new"),
        Jvm.run(folder, classes, "example.Jobs", "jobs").stream()
            .filter(line -> line.matches("(added )?/jobs/.*"))
            .toList());
    assertEquals(1, testsPassed(classes, "example.JobsTest"));
  }

  @Test
  void exampleEnginePassesItsContractTest() throws Exception {
    Path classes = compile("engine-mvstore");
    // The example declares its provider in its module descriptor, which a class path ignores.
    Files.writeString(
        Files.createDirectories(classes.resolve("META-INF/services"))
            .resolve(StorageEngineProvider.class.getName()),
        "example.mvstore.MvStoreEngineProvider");
    int passed = testsPassed(classes, "example.mvstore.MvStoreEngineTest");
    assertTrue(passed > 80, () -> "only " + passed + " tests");
  }

  private int testsPassed(Path classes, String test) throws Exception {
    return Jvm.run(folder, classes, TestRunner.class.getName(), test).stream()
        .filter(line -> line.startsWith(TestRunner.PASSED))
        .mapToInt(line -> Integer.parseInt(line.substring(TestRunner.PASSED.length())))
        .sum();
  }

  /** Returns the sources of an example, for the class path. */
  private static List<String> sources(String project) throws IOException {
    String release = Files.readAllLines(Path.of("releases.txt")).getLast().split(" ", 2)[0];
    Path example = Path.of("../../target/releases", release, "examples", project);
    assumeTrue(Files.isDirectory(example), example + " is missing; .ci/previous-release builds it");
    try (Stream<Path> files = Files.walk(example)) {
      return files
          .map(Path::toString)
          .filter(file -> file.endsWith(".java") && !file.endsWith("-info.java"))
          .toList();
    }
  }

  private Path compile(String project) throws IOException {
    Path classes = Files.createTempDirectory(folder, "classes-");
    List<String> arguments =
        new ArrayList<>(
            List.of("-proc:none", "-d", classes.toString(), "-cp", Jvm.classPath(List.of())));
    arguments.addAll(sources(project));
    StringWriter output = new StringWriter();
    PrintWriter printer = new PrintWriter(output);
    int status =
        ToolProvider.findFirst("javac")
            .orElseThrow()
            .run(printer, printer, arguments.toArray(String[]::new));
    assertEquals(0, status, output::toString);
    return classes;
  }
}
