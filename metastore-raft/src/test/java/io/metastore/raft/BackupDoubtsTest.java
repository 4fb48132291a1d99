package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.api.backup.BackupPlan;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.util.List;
import org.junit.jupiter.api.Test;

final class BackupDoubtsTest {
  @Test
  void theHistoryIsThatOfAllKeptSnapshots() {
    BackupPlan plan = BackupPlan.snapshots(URI.create("s3://b/p")).keeping(3);
    Path data = Path.of("data");
    assertEquals(
        List.of(),
        BackupDoubts.of(plan.dailyAt(List.of(LocalTime.of(3, 0), LocalTime.of(3, 5))), data));
    assertEquals(
        List.of("older backups are deleted after only 900 s; check the settings and their units"),
        BackupDoubts.of(plan.every(Duration.ofMinutes(5)), data));
  }
}
