package io.metastore.raft.autopilot;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.api.backup.BackupPlan;
import io.metastore.backup.BackupSink;
import io.metastore.backup.BackupSource;
import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.archive.SeriesSnapshots;
import io.metastore.backup.location.Location;
import io.metastore.core.message.BackupHeader;
import io.metastore.raft.Nodes;
import io.metastore.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
final class ArchiveRecoveryTest {
  private record Keyless(BackupHeader header) implements BackupSource {
    @Override
    public void copyTo(BackupSink sink) {
      // The header is all.
    }
  }

  @Test
  void aDamagedArchiveIsReadAgainOnlyWhenItsListingChanges(
      @TempDir Path temp, @TempDir Path archive) throws Exception {
    ArchiveSeries series = ArchiveSeries.begin(Location.of(archive), 1, 1, Instant.EPOCH);
    var header = BackupHeader.newBuilder().setRevision(5).setAppliedIndex(5).setAppliedTerm(1);
    new SeriesSnapshots(series, 1).add(new Keyless(header.build()));
    Path file = archive.resolve(series.snapshots().getFirst().path().path());
    byte[] intact = Files.readAllBytes(file);
    byte[] damaged = intact.clone();
    damaged[damaged.length - 1] ^= 1;
    Files.setLastModifiedTime(Files.write(file, damaged), FileTime.fromMillis(0));
    var recovery =
        new ArchiveRecovery(
            Nodes.options(temp, "memory"),
            BackupPlan.archive(archive.toUri()),
            new StateFile(temp));
    String obstacle = recovery.attempt().orElseThrow();

    // Only a download would notice this repair.
    Files.setLastModifiedTime(Files.write(file, intact), FileTime.fromMillis(0));
    long refused = System.nanoTime();
    Await.until(
        "the next attempt is due", () -> System.nanoTime() - refused > TimeUnit.SECONDS.toNanos(2));
    assertEquals(Optional.of(obstacle), recovery.attempt());

    Files.setLastModifiedTime(file, FileTime.fromMillis(1000));
    Await.until("the restore", () -> assertDoesNotThrow(recovery::attempt).isEmpty());
  }
}
