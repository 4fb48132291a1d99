package io.metastore.app.logging;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.app.config.value.LogRotation;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RotatingFileTest {
  @TempDir private Path folder;
  private Instant now = Instant.parse("2026-11-01T10:15:30Z");

  /** Writes a byte on each of seven days. Returns the names of the files. */
  private List<String> afterAWeek(LogRotation rules) throws IOException {
    try (RotatingFile file = new RotatingFile(folder.resolve("a.log"), rules, () -> now)) {
      for (char day = '1'; day <= '7'; day++) {
        file.write(day);
        file.tidy();
        now = now.plus(Duration.ofDays(1));
      }
    }
    assertEquals("7", Files.readString(folder.resolve("a.log")));
    try (Stream<Path> files = Files.list(folder)) {
      return files.map(file -> String.valueOf(file.getFileName())).sorted().toList();
    }
  }

  @ParameterizedTest
  @CsvSource({"0,0,3", "0,2,2", "3,0,2", "1,2,1"})
  void oldFilesAreLimitedByAgeAndNumber(int days, int files, int kept) throws IOException {
    assertEquals(kept + 1, afterAWeek(new LogRotation(2, days, files, false, false)).size());
    assertEquals("56", Files.readString(folder.resolve("a-2026-11-07T10-15-30.000.log")));
  }

  @Test
  void compressionKeepsThePermissionsAndOtherFiles() throws IOException {
    var permissions = PosixFilePermissions.fromString("rw-r-----");
    Files.setPosixFilePermissions(Files.createFile(folder.resolve("a.log")), permissions);
    Files.createFile(folder.resolve("a-1.log"));
    String packed = "a-2026-11-07T10-15-30.000.log.gz";

    assertEquals(
        List.of("a-1.log", packed, "a.log"), afterAWeek(new LogRotation(2, 0, 1, false, true)));
    assertEquals(permissions, Files.getPosixFilePermissions(folder.resolve(packed)));
    try (InputStream in = new GZIPInputStream(Files.newInputStream(folder.resolve(packed)))) {
      assertArrayEquals(new byte[] {'5', '6'}, in.readAllBytes());
    }
  }
}
