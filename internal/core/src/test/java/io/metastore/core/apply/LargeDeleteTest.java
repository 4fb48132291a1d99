package io.metastore.core.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.testkit.ShortJvm;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests of commands whose keys and their history do not fit in a process's heap. For a larger run:
 * {@code -Dmetastore.large.keys=1000000 -Dmetastore.large.heap=64m}.
 */
@Tag("long")
final class LargeDeleteTest {
  private static final String KEYS = System.getProperty("metastore.large.keys", "80000");
  private static final String HEAP = System.getProperty("metastore.large.heap", "40m");

  @TempDir Path directory;
  @TempDir Path temp;

  @Test
  @DisplayName("61: a delete and a revoke may cover more than fits in memory")
  void moreThanFitsInMemoryIsDeleted() throws Exception {
    assertLeaves(0, HEAP, LargeDelete.class, KEYS);
  }

  @ParameterizedTest
  @CsvSource({
    "REVOKE_VALUES, 0",
    "REVOKE_KEYS, 0",
    "DELETE_KEYS, 0",
    "DRAIN_OF_PUTS, 100",
    "TXN_OF_PUTS, 100",
    "TXN_OF_DELETES, 0"
  })
  void commandsOnLargeRecordsNeedBoundedMemory(LargeRecords.Shape shape, int left)
      throws Exception {
    // A bounded drain needs about 40 MB. One batch would have the records twice, in 100 MB.
    assertLeaves(left, "64m", LargeRecords.class, shape.name());
  }

  private void assertLeaves(int keys, String heap, Class<?> main, String argument)
      throws Exception {
    Process process =
        new ProcessBuilder(
                ShortJvm.command(
                    "-Xmx" + heap,
                    "-XX:+UseSerialGC",
                    "-XX:+ExitOnOutOfMemoryError",
                    "--enable-native-access=ALL-UNNAMED",
                    "-Djava.io.tmpdir=" + temp,
                    "-cp",
                    classPath(),
                    main.getName(),
                    directory.toString(),
                    argument))
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    try {
      String said =
          new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
      assertEquals(LargeDelete.LEFT + keys, said.lines().reduce("", (first, last) -> last));
      assertEquals(0, process.waitFor());
    } finally {
      process.destroyForcibly();
    }
  }

  // The process has everything on the class path, even if this test runs on the module path.
  private static String classPath() throws Exception {
    Stream<String> own =
        Stream.of(
            Path.of(LargeDelete.class.getProtectionDomain().getCodeSource().getLocation().toURI())
                .toString());
    Stream<String> given =
        Stream.of("jdk.module.path", "surefire.test.class.path", "java.class.path")
            .flatMap(name -> Stream.of(System.getProperty(name, "").split(File.pathSeparator, -1)))
            .filter(entry -> !entry.isEmpty());
    return Stream.concat(own, given).distinct().collect(Collectors.joining(File.pathSeparator));
  }
}
