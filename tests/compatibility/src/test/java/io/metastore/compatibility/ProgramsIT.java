package io.metastore.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.storage.StorageEngineProvider;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Programs of each release, compiled against its signatures and run on the jars of this build. */
@Execution(ExecutionMode.CONCURRENT)
final class ProgramsIT {
  private static final String OLDER = "io.metastore.compatibility.Release#older";

  @TempDir Path folder;

  @Test
  void embeddingExampleAndItsMetastoreTestRun() throws Exception {
    assertEmbeddingExampleRuns(Release.newest());
  }

  @ParameterizedTest
  @MethodSource(OLDER)
  @Tag("examples")
  void embeddingExampleOfAnOlderReleaseRunsToo(Release release) throws Exception {
    assertEmbeddingExampleRuns(release);
  }

  private void assertEmbeddingExampleRuns(Release release) throws Exception {
    Path classes = compile(release, example(release, "embedding"));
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
    assertEquals(1, testsPassed(release, classes, "example.JobsTest"));
  }

  @Test
  void exampleEnginePassesItsContractTest() throws Exception {
    assertEnginePasses(Release.newest());
  }

  @ParameterizedTest
  @MethodSource(OLDER)
  @Tag("examples")
  void exampleEngineOfAnOlderReleasePassesToo(Release release) throws Exception {
    assertEnginePasses(release);
  }

  private void assertEnginePasses(Release release) throws Exception {
    Path classes = compile(release, example(release, "engine-mvstore"));
    // The example declares its provider in its module descriptor, which a class path ignores.
    Files.writeString(
        Files.createDirectories(classes.resolve("META-INF/services"))
            .resolve(StorageEngineProvider.class.getName()),
        "example.mvstore.MvStoreEngineProvider");
    int passed = testsPassed(release, classes, "example.mvstore.MvStoreEngineTest");
    assertTrue(passed > 80, () -> "only " + passed + " tests");
  }

  @Test
  void programsPrintWhatTheyPrintedThen() throws Exception {
    assertProgramsPrintTheSame(Release.newest());
  }

  @ParameterizedTest
  @MethodSource(OLDER)
  @Tag("examples")
  void programsOfAnOlderReleasePrintTheSameToo(Release release) throws Exception {
    assertProgramsPrintTheSame(release);
  }

  /** The lines of a program begin with {@code "- "}, which tells them from the log. */
  private void assertProgramsPrintTheSame(Release release) throws Exception {
    for (Path source : Release.files(release.programs())) {
      String name = source.getFileName().toString().replace(".java", "");
      if (source.toString().endsWith(".java")) {
        assertEquals(
            Files.readAllLines(source.resolveSibling(name + ".txt")),
            Jvm.run(folder, compile(release, List.of(source)), name).stream()
                .filter(line -> line.startsWith("- "))
                .toList());
      }
    }
  }

  private int testsPassed(Release release, Path classes, String test) throws Exception {
    List<String> arguments = new ArrayList<>(List.of(TestRunner.class.getName(), test));
    arguments.addAll(Release.lines(release.stricterTests()));
    return Jvm.run(folder, classes, arguments.toArray(String[]::new)).stream()
        .filter(line -> line.startsWith(TestRunner.PASSED))
        .mapToInt(line -> Integer.parseInt(line.substring(TestRunner.PASSED.length())))
        .sum();
  }

  /** Unpacks the sources of an example, for the class path. */
  private List<Path> example(Release release, String project) throws IOException {
    List<Path> sources = new ArrayList<>();
    try (ZipFile zip = new ZipFile(release.examples().toFile())) {
      for (ZipEntry entry : zip.stream().toList()) {
        if (entry.getName().startsWith(project + "/") && !entry.getName().endsWith("-info.java")) {
          Path source = folder.resolve(Path.of(entry.getName()).getFileName());
          Files.copy(zip.getInputStream(entry), source);
          sources.add(source);
        }
      }
    }
    return sources;
  }

  private Path compile(Release release, List<Path> sources) throws IOException {
    Path classes = Files.createTempDirectory(folder, "classes-");
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "-proc:none",
                "-d",
                classes.toString(),
                "-cp",
                ClassPath.join(Release.files(release.api()), ClassPath.libraries())));
    sources.forEach(source -> arguments.add(source.toString()));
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
