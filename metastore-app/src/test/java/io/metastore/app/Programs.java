package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Third-party programs such as helm, kubectl and promtool, in {@code target/tools/bin} of the
 * checkout or on the PATH. A test is skipped if its program is missing. With the environment
 * variable {@code CI}, the test fails instead.
 */
public final class Programs {
  /** Root folder of the checkout. */
  public static final Path CHECKOUT =
      Path.of(System.getProperty("basedir", "."), "..").toAbsolutePath().normalize();

  private Programs() {}

  /** Returns the file of a program. */
  public static Path require(String name) {
    Stream<Path> path =
        Arrays.stream(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
            .map(Path::of);
    Optional<Path> found =
        Stream.concat(Stream.of(CHECKOUT.resolve("target/tools/bin")), path)
            .map(folder -> folder.resolve(name).toAbsolutePath())
            .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
            .findFirst();
    String missing = name + " is missing (bash .ci/install installs it)";
    return found.orElseGet(() -> System.getenv("CI") == null ? abort(missing) : fail(missing));
  }

  /** Runs a program in a folder, which is also its home, and waits until it ends. */
  public static Command run(Path folder, String name, String... arguments)
      throws IOException, InterruptedException {
    return Command.run(folder, home(folder), command(name, arguments));
  }

  /** Runs a program that must succeed, and returns its standard output. */
  public static String output(Path folder, String name, String... arguments)
      throws IOException, InterruptedException {
    Command run = run(folder, name, arguments);
    assertEquals(
        0, run.exitCode(), () -> name + " " + List.of(arguments) + run.output() + run.errors());
    return run.output();
  }

  /** Starts a program in the folder of its log, which gets both outputs. The caller ends it. */
  public static Process start(Path log, String name, String... arguments) throws IOException {
    Path folder = log.resolveSibling(".").normalize();
    return Command.prepare(folder, home(folder), command(name, arguments))
        .redirectErrorStream(true)
        .redirectOutput(log.toFile())
        .start();
  }

  private static Map<String, String> home(Path folder) {
    return Map.of("HOME", folder.toAbsolutePath().toString());
  }

  private static String[] command(String name, String... arguments) {
    return Stream.concat(Stream.of(require(name).toString()), Arrays.stream(arguments))
        .toArray(String[]::new);
  }
}
