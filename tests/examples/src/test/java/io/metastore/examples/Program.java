package io.metastore.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.testkit.ShortJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Programs that are run to their end. */
final class Program {
  private static final long DEADLINE_SECONDS = 900;

  /** With room for code and classes, because their growth would cause collections. */
  private static final String JAVA_OPTIONS =
      ShortJvm.OPTIONS + " -XX:ReservedCodeCacheSize=240m -XX:MetaspaceSize=256m";

  private Program() {}

  /** Prepares a process whose output and errors go to one file. */
  static ProcessBuilder prepare(Path folder, Path output, List<String> command) {
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    // The commands java and mvn are those of this build.
    String java = System.getProperty("java.home", "");
    String maven = System.getProperty("metastore.maven", "");
    builder.environment().put("JAVA_HOME", java);
    builder.environment().put("PATH", java + "/bin:" + maven + "/bin:" + System.getenv("PATH"));
    builder.environment().put("ETCDCTL_API", "3");
    // The default of 7 s is too short for a busy machine.
    builder.environment().put("METASTORE_REQUEST_TIMEOUT", "60000");
    // For every JVM, also for those that a JVM starts.
    builder.environment().put("JDK_JAVA_OPTIONS", JAVA_OPTIONS);
    return builder;
  }

  /** Runs a program that must succeed; gives the lines that it said. */
  static List<String> run(Path folder, String... command) throws IOException, InterruptedException {
    Path output = Files.createTempFile("metastore-examples-", ".txt");
    try {
      Process process = prepare(folder, output, List.of(command)).start();
      boolean ended = process.waitFor(DEADLINE_SECONDS, TimeUnit.SECONDS);
      process.destroyForcibly();
      String said = Files.readString(output);
      assertTrue(ended, () -> "still running: " + List.of(command) + "\n" + said);
      assertEquals(0, process.exitValue(), () -> List.of(command) + "\n" + said);
      return said.lines().toList();
    } finally {
      Files.delete(output);
    }
  }
}
