package io.metastore.backup.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.backup.BackupException;
import io.metastore.backup.checkpoint.CheckpointFolder;
import io.metastore.backup.file.BackupFile;
import io.metastore.backup.file.CheckpointBackup;
import io.metastore.backup.location.Location;
import io.metastore.core.message.ArchivedEntry;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.message.Descent;
import io.metastore.core.message.LineDecision;
import io.metastore.core.message.LogPosition;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SeriesSnapshotsTest {
  private static final long HOUR = 3_600_000;
  private final List<BackupException> damage = new ArrayList<>();
  @TempDir private Path temp;
  @TempDir private Path archive;
  private ArchiveSeries series;

  @BeforeEach
  void beginFirst() throws IOException {
    begin(1, 0, 1);
  }

  private void begin(long cluster, long hour, long revision) throws IOException {
    var start = LogPosition.newBuilder().setTimeMillis(hour * HOUR).setRevision(revision).build();
    try (SeriesWriter writer =
        SeriesWriter.begin(
            Location.of(archive),
            cluster,
            Descent.getDefaultInstance(),
            1,
            start,
            temp,
            LineDecision.getDefaultInstance(),
            ArchiveChoice.in(Location.of(archive)).marks())) {
      series = writer.series();
    }
  }

  /**
   * Returns a checkpoint whose files are named by their positions. Its revision and hour are its
   * index.
   */
  private CheckpointBackup checkpoint(long index, String... files) throws IOException {
    Path folder = Files.createTempDirectory(temp, "checkpoint");
    var header =
        BackupHeader.newBuilder()
            .setEngine("test")
            .setAppliedIndex(index)
            .setRevision(index)
            .setTimeMillis(index * HOUR);
    for (int i = 0; i < files.length; i++) {
      Files.writeString(folder.resolve(i + ".sst"), files[i]);
      header.addFilesBuilder().setName(i + ".sst").setBytes(files[i].length());
    }
    return new CheckpointBackup(header.build(), new CheckpointFolder(folder));
  }

  /** Each snapshot comes from another member. */
  private long sent(long index, String... files) throws IOException {
    return new SeriesSnapshots(series, index)
        .add(checkpoint(index, files), damage::add)
        .sentBytes();
  }

  private List<String> unpacked(BackupFile backup) throws IOException {
    var folder = new CheckpointFolder(Files.createTempDirectory(temp, "unpacked"));
    backup.unpack(folder);
    List<String> contents = new ArrayList<>();
    for (var file : folder.files()) {
      contents.add(Files.readString(folder.resolve(file.getName())));
    }
    return contents;
  }

  private Location snapshot(int position) throws IOException {
    return series.files().snapshots().get(position).path();
  }

  /** Returns the shared files by their contents. */
  private Map<String, Path> shared() throws IOException {
    Map<String, Path> files = new HashMap<>();
    for (String name : series.files().entries().keySet()) {
      Path file = archive.resolve(series.name()).resolve(name);
      if (name.startsWith("file-")) {
        files.put(Files.readString(file), file);
      }
    }
    return files;
  }

  @Test
  void onlyNewContentsAreSentWhateverTheirNames() throws IOException {
    assertEquals(6, sent(1, "aaa", "bbb", ""));
    assertEquals(3, sent(2, "ccc", "aaa", "aaa"));
    assertEquals(List.of("aaa", "bbb", ""), unpacked(BackupFile.open(snapshot(0))));
    assertEquals(List.of("ccc", "aaa", "aaa"), unpacked(BackupFile.open(snapshot(1))));
  }

  @Test
  void roomIsMadeOnlyIfThatHelpsAndAnIntactSnapshotStays() throws IOException {
    String large = "a".repeat(10_000);
    sent(1, large, "1" + large);
    sent(2, large, "2" + large);
    sent(3, large, "3" + large);
    List<SeriesSummary> own = ArchiveReader.BRIEF.read(Location.of(archive));
    assertFalse(SeriesRetention.free(own, 25_000));
    assertEquals(3, series.snapshots().size());
    assertTrue(SeriesRetention.free(own, 5000));
    assertEquals(Set.of(large, "2" + large, "3" + large), shared().keySet());
    Files.writeString(shared().get("3" + large), "damaged");
    assertThrows(BackupException.class, () -> SeriesRetention.free(own, 5000));
    assertEquals(List.of(large, "2" + large), unpacked(BackupFile.open(snapshot(0))));
  }

  @Test
  void filesInColdStorageAreSentAgain() throws IOException {
    sent(1, "aaa", "bbb");
    Set<String> cold = new HashSet<>(Set.of(snapshot(0).path()));
    shared().values().forEach(file -> cold.add(series.name() + "/" + file.getFileName()));
    var target = new ColdTarget(Location.of(archive).target(), cold);
    series = ArchiveSeries.in(new Location(target, "")).getFirst();
    assertEquals(4, sent(2, "aaa", "c"));
    assertEquals(1, damage.size());
    assertEquals(List.of("aaa", "c"), unpacked(BackupFile.open(snapshot(1))));
    assertEquals(Set.of("aaa", "bbb", "c"), shared().keySet());
  }

  @Test
  void anInterruptedSnapshotGoesOnAndLeavesNothingUnused() throws IOException {
    sent(1, "aaa", "bbb");
    snapshot(0).delete();
    for (Path file : shared().values()) {
      Files.setLastModifiedTime(file, FileTime.fromMillis(0));
    }
    assertEquals(1, sent(2, "aaa", "c"));
    assertEquals(Set.of("aaa", "c"), shared().keySet());
  }

  @Test
  void theFilesOfAFormerLeaderStayUntilItsListArrives() throws IOException {
    sent(1, "old");
    Path list = archive.resolve(snapshot(0).path());
    Path late = Files.move(list, temp.resolve("list"));
    sent(1_000_000, "new");
    Files.move(late, list);
    assertEquals(List.of("old"), unpacked(BackupFile.open(snapshot(0))));
  }

  @Test
  void aClusterOfAnEarlierReleaseFollowsAnotherUnlessItBeganEmpty() throws IOException {
    sent(5, "a");
    series = ArchiveSeries.begin(Location.of(archive), 2, 1, Instant.ofEpochMilli(6 * HOUR));
    sent(7, "b");
    assertEquals(series, end().orElseThrow().series());
    series = ArchiveSeries.begin(Location.of(archive), 3, 1, Instant.ofEpochMilli(8 * HOUR));
    sent(1, "c");
    sent(9, "c");
    assertThrows(BackupException.class, this::end);
  }

  @Test
  void uploadsOfAnotherMemberSurviveAWrongClockOrFailLoudly() throws IOException {
    sent(1, "a");
    try (var log = series.folder().resolve(SeriesFiles.piece(2, 3, 9)).write();
        var list = series.folder().resolve(SeriesFiles.snapshot(2, 2, 9)).write()) {
      sent(1_000_000, "b");
      sent(2_000_000, "c");
      assertEquals(0, SeriesRetention.removeOld(Location.of(archive), series, Duration.ofDays(7)));
      log.complete();
      assertThrows(IOException.class, list::complete);
    }
    assertEquals(List.of("a"), unpacked(BackupFile.open(snapshot(0))));
  }

  @Test
  void anOrphanThatCannotBeDeletedFailsNoSnapshot() throws IOException {
    sent(1, "a");
    // A folder with a file refuses its deletion, as an object under a lock does.
    Path orphan = Files.createDirectory(archive.resolve(series.name()).resolve("file-orphan"));
    Files.createFile(orphan.resolve("lock"));
    Files.setLastModifiedTime(orphan, FileTime.fromMillis(0));
    assertThrows(
        IOException.class, () -> SeriesSnapshots.removeUnused(series, Set.of(), name -> false));
    assertEquals(1, sent(2, "a", "b"));
    assertEquals(List.of("a", "b"), unpacked(BackupFile.open(snapshot(1))));
  }

  @Test
  void aDamagedFileIsReportedAndSentAgain() throws IOException {
    sent(1, "aaa", "bbb");
    Files.writeString(shared().get("aaa"), "aXa");
    assertEquals(1, SeriesCheck.of(series).faults().size());
    assertEquals(3, sent(2, "aaa", "bbb"));
    assertEquals(1, damage.size());
    assertEquals(List.of(), SeriesCheck.of(series).faults());
  }

  @Test
  void aSnapshotThatLacksAFileIsNotTheNewest() throws IOException {
    sent(1, "a");
    sent(2, "b");
    Files.delete(shared().get("b"));
    assertEquals(Optional.of(HOUR), series.newestSnapshotMillis());
    assertThrows(BackupException.class, BackupFile.open(snapshot(1))::verify);
  }

  @Test
  void theRetentionKeepsTheFilesOfRemainingSnapshots() throws IOException {
    sent(1, "all", "1");
    sent(2, "all", "2");
    sent(3, "all", "3");
    SeriesRetention.removeOld(Location.of(archive), series, Duration.ZERO);
    assertEquals(Set.of("all", "2", "3"), shared().keySet());
    SeriesRetention.removeOld(Location.of(archive), series, Duration.ofDays(-1));
    assertEquals(Set.of("all", "3"), shared().keySet());
  }

  @Test
  void earlierReleasesDoNotTakeACheckpointForASnapshot() throws IOException {
    sent(1, "a");
    assertFalse(snapshot(0).name().matches("snapshot-(0\\d{18})-[0-9a-f]{16}"));
  }

  @Test
  void aSeriesKeepsItsEndIfItsManifestIsLostWhileItIsReplaced() throws IOException {
    try (var log = new SeriesWriter(series, 2, LogPosition.getDefaultInstance(), temp)) {
      log.add(ArchivedEntry.newBuilder().setIndex(1).build());
      log.finish(2, HOUR);
      for (Location manifest : series.files().manifests().reversed()) {
        manifest.delete();
        assertEquals(Optional.of(log.complete()), series.complete());
      }
    }
  }

  @Test
  void aCheckpointInOneFileIsRefusedIfItIsCutOrChangedAnywhere() throws IOException {
    var out = new ByteArrayOutputStream();
    checkpoint(1, "aaa", "", "b").writeTo(out, () -> {});
    byte[] whole = out.toByteArray();
    Path file = Files.write(temp.resolve("backup"), whole);
    assertEquals(List.of("aaa", "", "b"), unpacked(BackupFile.open(file)));
    for (int at = 0; at < whole.length; at++) {
      byte[] changed = whole.clone();
      changed[at] ^= 1;
      for (byte[] wrong :
          List.of(changed, Arrays.copyOf(whole, at), Arrays.copyOf(whole, whole.length + 1))) {
        Files.write(file, wrong);
        assertThrows(BackupException.class, () -> BackupFile.open(file).verify());
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"../outside", "/outside", "", "a/.."})
  void noFileIsUnpackedOutsideItsFolder(String name) {
    assertThrows(BackupException.class, () -> new CheckpointFolder(temp).resolve(name));
  }

  private Optional<SeriesSummary> end() throws IOException {
    return ArchiveChoice.in(Location.of(archive)).choose(RestorePoint.NEWEST);
  }

  @Test
  void laterRevisionsWithoutASnapshotAreNotGivenUpUnasked() throws IOException {
    assertEquals(Optional.empty(), end());
    sent(5, "a");
    assertEquals(series, end().orElseThrow().series());
    begin(2, 6, 1000);
    assertThrows(BackupException.class, this::end);
  }

  @Test
  void anArchiveWithLostOrDamagedSnapshotsIsNotEmpty() throws IOException {
    begin(1, 1, 5);
    assertThrows(BackupException.class, this::end);
    sent(5, "a");
    Files.writeString(archive.resolve(snapshot(0).path()), "damaged");
    assertThrows(BackupException.class, this::end);
  }

  @Test
  void anArchiveOfTwoRunningClustersHasNoEnd() throws IOException {
    try (var first = new SeriesWriter(series, 1, LogPosition.getDefaultInstance(), temp)) {
      first.finish(2, 9 * HOUR);
    }
    begin(2, 1, 1);
    sent(2, "a");
    assertThrows(BackupException.class, this::end);
  }
}
