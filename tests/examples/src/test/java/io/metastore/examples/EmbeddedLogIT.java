package io.metastore.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an embedded store writes into the log of a program whose root logger has the level INFO. */
final class EmbeddedLogIT {
  private static final String RATIS = "io.metastore.embedded.shaded.org.apache.ratis";

  private static final String PROGRAM =
      """
      void main() {
        try (var store = io.metastore.api.Metastore.inMemory().open()) {
          store.put("/greeting", "hello");
        }
        var ratis = %s.server.RaftServer.LOG;
        ratis.debug("a detail");
        ratis.warn("a {}", "warning");
        ratis.error("an {}", "error");
      }
      """
          .formatted(RATIS);

  private static String settings(String ratisLevel) {
    return """
      <configuration>
        <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
          <encoder><pattern>log: %%level %%msg%%n</pattern></encoder>
        </appender>
        <logger name="%s" level="%s"/>
        <root level="INFO"><appender-ref ref="out"/></root>
      </configuration>
      """
        .formatted(RATIS, ratisLevel);
  }

  /** Returns the log, without the true warnings of a slow machine. */
  private static List<String> log(Path folder, String ratisLevel) throws Exception {
    Files.writeString(folder.resolve("Main.java"), PROGRAM);
    Files.writeString(folder.resolve("logback.xml"), settings(ratisLevel));
    List<String> path = new ArrayList<>(BuiltJars.embeddedWith());
    path.addAll(BuiltJars.libraries("logback"));
    path.add(".");
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    return Program.run(folder, java, "-cp", String.join(":", path), "Main.java").stream()
        .filter(line -> line.startsWith("log: ") && !line.matches("log: WARN .*(slow|stall).*"))
        .toList();
  }

  @Test
  void onlyErrorsOfRatisAppear(@TempDir Path folder) throws Exception {
    assertEquals(List.of("log: ERROR an error"), log(folder, "INHERITED"));
  }

  @Test
  void levelDebugShowsTheSettingsAndWarningsOfRatis(@TempDir Path folder) throws Exception {
    List<String> log = log(folder, "DEBUG");
    assertTrue(
        log.stream().anyMatch(line -> line.startsWith("log: DEBUG raft.server.")), log::toString);
    assertEquals(
        List.of("log: DEBUG a warning", "log: ERROR an error"),
        log.stream().filter(line -> line.matches("log: \\w+ an? \\w+")).toList());
  }
}
