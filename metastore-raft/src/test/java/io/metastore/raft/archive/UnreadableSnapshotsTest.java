package io.metastore.raft.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.backup.BackupPlan;
import io.metastore.api.destination.BackupTarget;
import io.metastore.api.destination.ColdFileException;
import io.metastore.api.storage.StorageException;
import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.archive.SeriesRetention;
import io.metastore.backup.archive.SeriesSnapshots;
import io.metastore.backup.location.Location;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.message.Descent;
import io.metastore.protocol.logging.EventLog;
import io.metastore.raft.Figures;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an operator learns of snapshots that cannot be read, and of a store that cannot be. */
final class UnreadableSnapshotsTest {
  @TempDir private Path target;
  private final Set<String> cold = new HashSet<>();

  private record Bucket(BackupTarget files, Set<String> cold) implements BackupTarget {
    @Override
    public List<Entry> list(String folder) throws IOException {
      return files.list(folder);
    }

    @Override
    public InputStream read(String name) throws IOException {
      if (cold.contains(name)) {
        throw new ColdFileException(name);
      }
      return files.read(name);
    }

    @Override
    public Upload write(String name) throws IOException {
      return files.write(name);
    }

    @Override
    public void delete(String name) throws IOException {
      files.delete(name);
    }
  }

  private Location bucket() {
    return new Location(new Bucket(Location.of(target).target(), cold), "");
  }

  private SnapshotFiles files() {
    return new SnapshotFiles(
        BackupPlan.snapshots(target.toUri()).keeping(1),
        new SnapshotFiles.Source(
            "n1", 1, Descent::getDefaultInstance, () -> 1, name -> false, out -> {}),
        new Figures());
  }

  @Test
  void coldSnapshotsBeyondTheRetentionOfAnArchiveAreAFailure() throws IOException {
    ArchiveSeries series = ArchiveSeries.begin(bucket(), 1, 1, Instant.EPOCH);
    Files.createDirectory(target.resolve(series.name()));
    for (int day = 1; day <= 6; day++) {
      long millis = Duration.ofDays(day).toMillis();
      var header = BackupHeader.newBuilder().setAppliedIndex(day).setTimeMillis(millis);
      new SeriesSnapshots(series, 1).add(new ScheduledSnapshotsTest.Empty(header.build()));
      String file = series.snapshots().getLast().path().path();
      Files.setLastModifiedTime(target.resolve(file), FileTime.fromMillis(millis));
      if (day <= 4) {
        cold.add(file);
      }
    }
    Duration retention = Duration.ofDays(2);
    assertEquals(0, SeriesRetention.removeOld(bucket(), series, retention));
    IOException failure =
        assertThrows(
            IOException.class, () -> ArchiveSnapshots.requireNoColdBase(series, retention));
    assertTrue(failure.toString().contains("cold storage"), failure::toString);

    ArchiveSnapshots.requireNoColdBase(series, Duration.ofDays(4));
    cold.clear();
    ArchiveSnapshots.requireNoColdBase(series, retention);
  }

  @Test
  void aColdFileIsAFailureOnceItShouldHaveGoneButADamagedOneIsNot() throws IOException {
    for (int day = 1; day <= 3; day++) {
      Files.writeString(target.resolve("n1-2026010" + day + "T000000Z.snapshot"), "damaged");
    }
    var folder = new SnapshotFolder(bucket(), "n1", header -> true);
    folder.requireOldOnesReadable(1);
    cold.add("n1-20260102T000000Z.snapshot");
    folder.requireOldOnesReadable(2);
    assertThrows(IOException.class, () -> folder.requireOldOnesReadable(1));
  }

  @Test
  void aRemovalFailsWhileAnOldFileCannotBeRead() throws IOException {
    Path folder = Files.createDirectory(target.resolve("n1-20260101T000000Z.snapshot"));
    Files.writeString(target.resolve("n1-20260102T000000Z.snapshot"), "damaged");
    assertFalse(files().removeOld(Instant.EPOCH));
    Files.delete(folder);
    assertTrue(files().removeOld(Instant.EPOCH));
  }

  @Test
  void noEventQuotesAFailureOfTheStore() {
    var damage = new StorageException("a stored version's key is damaged: 736563726574");
    EventLog events = EventLog.of(target);
    for (IOException failure :
        List.of(new IOException(damage.getMessage(), damage), new IOException("full"))) {
      EventLog.runFor(
          events,
          () -> {
            files().failed(failure, Instant.EPOCH);
            new ArchiveAlarm("n1", new Figures()).failed(ArchiveAlarm.Work.SNAPSHOT, failure);
          });
    }
    assertEquals(
        List.of("(in the log)", "(in the log)", "full", "full"),
        events.newest(9).stream().map(event -> event.details().get("because")).toList());
  }
}
