package io.metastore.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.metastore.app.cli.CommandLineInterface;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Result of a program, which has usually run in a process of its own.
 *
 * @param exitCode exit code; above 128 if a signal ended the program
 * @param output standard output
 * @param errors standard error
 */
public record Command(int exitCode, String output, String errors) {
  private static final long DEADLINE_SECONDS = 300;

  /** Folder of the packed distribution. */
  public static Path home() throws IOException {
    Path target = Path.of("target").toAbsolutePath();
    try (Stream<Path> files = Files.list(target)) {
      return files
          .filter(file -> Files.isExecutable(file.resolve("bin/metastore")))
          .findFirst()
          .orElseThrow(() -> new IllegalStateException("no distribution in " + target));
    }
  }

  /** Returns the command line of the packed {@code metastore} with arguments. */
  public static String[] metastore(String... arguments) throws IOException {
    return Stream.concat(
            Stream.of(home().resolve("bin/metastore").toString()), Arrays.stream(arguments))
        .toArray(String[]::new);
  }

  /**
   * Prepares a process with exactly the given environment, without JAVA_HOME and ETCD_ variables of
   * the developer.
   */
  public static ProcessBuilder prepare(
      Path folder, Map<String, String> environment, String... command) {
    ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile());
    builder.environment().clear();
    builder.environment().put("PATH", "/usr/bin:/bin");
    builder.environment().put("METASTORE_JAVA_OPTS", ServerProcess.JAVA_OPTIONS);
    builder.environment().putAll(environment);
    return builder;
  }

  /**
   * Runs a command of {@code metastore} other than a server in this JVM, which saves the start of a
   * process. Paths must be absolute.
   */
  public static Command inThisJvm(Object... arguments) {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    int exitCode =
        CommandLineInterface.run(
            Arrays.stream(arguments).map(String::valueOf).toArray(String[]::new),
            Map.of(),
            new PrintStream(output, true, UTF_8),
            new PrintStream(errors, true, UTF_8));
    return new Command(exitCode, output.toString(UTF_8), errors.toString(UTF_8));
  }

  /** Sends SIGKILL to a process, which may have ended, and waits for its end. */
  public static void kill(Process process) {
    // The id of a process that has ended may be in use again, and onExit would wait for its new
    // owner.
    if (process.isAlive()) {
      CompletableFuture<Process> end = process.onExit();
      process.destroyForcibly();
      end.join();
    }
  }

  /** Runs a program in a folder and waits until it ends. */
  public static Command run(Path folder, Map<String, String> environment, String... command)
      throws IOException, InterruptedException {
    Path output = Files.createTempFile(folder, "output", "");
    Path errors = Files.createTempFile(folder, "errors", "");
    try {
      Process process =
          prepare(folder, environment, command)
              .redirectOutput(output.toFile())
              .redirectError(errors.toFile())
              .start();
      if (!process.waitFor(DEADLINE_SECONDS, TimeUnit.SECONDS)) {
        process.destroyForcibly();
        throw new IllegalStateException(
            "still running: " + List.of(command) + ": " + Files.readString(errors));
      }
      return new Command(process.exitValue(), Files.readString(output), Files.readString(errors));
    } finally {
      Files.delete(output);
      Files.delete(errors);
    }
  }
}
