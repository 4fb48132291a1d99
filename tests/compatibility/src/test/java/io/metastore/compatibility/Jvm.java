package io.metastore.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A process that runs a main class on the jars of this build. */
final class Jvm implements AutoCloseable {
  private static final long DEADLINE_MINUTES = 15;

  private final Process process;
  private final Path output;

  private Jvm(Process process, Path output) {
    this.process = process;
    this.output = output;
  }

  /** Returns a class path with these folders, the jars of this build, and their libraries. */
  static String classPath(List<Path> classes) {
    String own =
        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path", ""));
    return Stream.concat(
            classes.stream(),
            Stream.of(own.split(File.pathSeparator, -1))
                .filter(entry -> !entry.isEmpty())
                .map(Path::of))
        .map(entry -> entry.toAbsolutePath().toString())
        .collect(Collectors.joining(File.pathSeparator));
  }

  /**
   * Starts a process in a folder.
   *
   * @param classes additions to the class path
   * @param arguments the main class and its arguments
   */
  static Jvm start(Path folder, List<Path> classes, List<String> arguments) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home", ""), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:CompileThresholdScaling=0.25",
                "-XX:ReservedCodeCacheSize=240m",
                "-XX:MetaspaceSize=256m",
                "-XX:+UseSerialGC",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                classPath(classes)));
    command.addAll(arguments);
    Path output = Files.createTempFile(folder, "output-", ".txt");
    return new Jvm(
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start(),
        output);
  }

  /** Runs a program that must succeed, and returns the lines that it printed. */
  static List<String> run(Path folder, Path classes, String... arguments)
      throws IOException, InterruptedException {
    try (Jvm jvm = start(folder, List.of(classes), List.of(arguments))) {
      assertTrue(jvm.process.waitFor(DEADLINE_MINUTES, TimeUnit.MINUTES), jvm::output);
      assertEquals(0, jvm.process.exitValue(), jvm::output);
      return jvm.output().lines().toList();
    }
  }

  boolean isAlive() {
    return process.isAlive();
  }

  String output() {
    try {
      return new String(Files.readAllBytes(output), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    // The id of a process that has ended may be in use again.
    if (process.isAlive()) {
      process.destroyForcibly().onExit().join();
    }
  }
}
