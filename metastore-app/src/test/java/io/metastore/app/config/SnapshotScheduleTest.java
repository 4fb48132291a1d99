package io.metastore.app.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.backup.BackupPlan;
import io.metastore.app.config.value.Setting;
import java.net.URI;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SnapshotScheduleTest {
  private static BackupPlan parse(String text) throws Setting.Refusal {
    return BackupSettings.schedule(text).apply(BackupPlan.snapshots(URI.create("file:/b")));
  }

  @ParameterizedTest
  @CsvSource({
    "90m, 2026-12-24T23:00:00Z, 2026-12-25T00:30:00Z",
    "02:30, 2026-12-24T02:29:59Z, 2026-12-24T02:30:00Z",
    "02:30, 2026-12-24T02:30:00Z, 2026-12-25T02:30:00Z",
    "'14:30, 02:30', 2026-12-24T03:00:00Z, 2026-12-24T14:30:00Z",
    "'14:30,02:30', 2026-12-31T20:00:00Z, 2027-01-01T02:30:00Z",
  })
  void theNextTimeFollowsTheLast(String text, Instant last, Instant next) throws Exception {
    assertEquals(next, parse(text).snapshotAfter(last));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "0", "daily", "25:00", "02:30,", "-1h"})
  void otherTextIsRefused(String text) {
    Setting.Refusal refusal = assertThrows(Setting.Refusal.class, () -> parse(text));
    assertTrue(refusal.reason().startsWith("must be "), refusal::reason);
  }
}
