package io.metastore.app.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BackupSettingsTest {
  @TempDir private Path folder;

  private ServerConfig config(String yaml) throws Exception {
    Path file = Files.writeString(folder.resolve("settings.yaml"), yaml);
    return ServerConfig.of(Map.of("config-file", List.of(file.toString())), Map.of());
  }

  @ParameterizedTest
  @CsvSource({
    "archive-retention, 7d, 168h",
    "archive-retention, 2w, 336h",
    "archive-snapshot-interval, 1d12h, 36h",
    "snapshot-schedule, 1d, 24h",
    "snapshot-schedule, '3:00, 14:30', '03:00,14:30'"
  })
  void daysAndShortTimesAreRead(String setting, String typed, String meant) throws Exception {
    String start = "archive-dir: /a\nsnapshot-dir: /b\n" + setting + ": ";
    assertEquals(
        config(start + meant).engine().backups(), config(start + typed).engine().backups());
  }

  @ParameterizedTest
  @CsvSource({
    "archive-dir:, archive",
    "snapshot-dir: ~, snapshot",
    "snapshot-keep: 3, snapshot",
    "archive-interval: 5s, archive"
  })
  void backupsThatAreMentionedButOffGetAWarning(String yaml, String kind) throws Exception {
    String warnings = config(yaml).remarks().warnings().toString();
    assertTrue(warnings.contains("no " + kind + " is saved"), warnings);
  }

  @Test
  void anEmptyVariableGetsAWarning() throws Exception {
    assertEquals(
        List.of("METASTORE_ARCHIVE_DIR names no target, so no archive is saved"),
        ServerConfig.of(Map.of(), Map.of("METASTORE_ARCHIVE_DIR", "")).remarks().warnings());
  }
}
