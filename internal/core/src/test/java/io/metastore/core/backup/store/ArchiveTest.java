package io.metastore.core.backup.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.storage.StorageEngine;
import io.metastore.backup.BackupException;
import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.archive.ArchiveSeries.Coverage;
import io.metastore.backup.archive.RestorePoint;
import io.metastore.backup.archive.SeriesCheck;
import io.metastore.backup.archive.SeriesRetention;
import io.metastore.backup.archive.SeriesWriter;
import io.metastore.backup.location.Location;
import io.metastore.core.Engines;
import io.metastore.core.Texts;
import io.metastore.core.message.AuthCommand;
import io.metastore.core.message.AuthUserAddRequest;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.UserAddOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ArchiveTest {
  private static final long OTHER = 8;

  @TempDir private Path temp;
  private ArchiveRig rig;
  private ArchiveSeries series;
  private int restores;

  /** Begins a series with a snapshot after entry 2, and parts of the log up to entry 9. */
  @BeforeEach
  void archive() throws IOException {
    Path folder = Files.createDirectory(temp.resolve("archive"));
    rig = new ArchiveRig(temp.resolve("store"), folder, "first");
    rig.writeTo(2);
    series = rig.begin();
    rig.snapshot(series);
    rig.writeTo(9);
    rig.part(series, ArchiveRig.MEMBER, 1, 4);
    rig.part(series, ArchiveRig.MEMBER, 4, 6);
    rig.part(series, ArchiveRig.MEMBER, 6, 9);
  }

  @AfterEach
  void close() {
    rig.close();
  }

  /** Restores a point, and returns its revision. */
  private long restored(RestorePoint point) throws IOException {
    return restoredHeader(point).getRevision();
  }

  private BackupHeader restoredHeader(RestorePoint point) throws IOException {
    try (StorageEngine engine = Engines.open(temp.resolve("restored-" + restores++));
        ArchivedStore store =
            ArchivedStore.open(series, point, base -> ArchivedStore.fill(engine, base))) {
      assertEquals(store.revision(), store.contents().header().getRevision());
      return store.contents().header();
    }
  }

  private Path folder() {
    return rig.archive.resolve(series.name());
  }

  private Path file(String start) throws IOException {
    return series.files().entries().keySet().stream()
        .filter(name -> name.startsWith(start))
        .map(folder()::resolve)
        .findFirst()
        .orElseThrow();
  }

  /** Returns the first member's part of the log that begins with an entry. */
  private Path part(long first) throws IOException {
    return file("log-%019d".formatted(first));
  }

  private static void cut(Path file) throws IOException {
    byte[] whole = Files.readAllBytes(file);
    Files.write(file, Arrays.copyOf(whole, whole.length - 5));
  }

  private static RestorePoint atMillis(long millis) {
    return RestorePoint.atTime(Instant.ofEpochMilli(millis));
  }

  @Test
  void everyRevisionIsRestoredAlsoWithinAnEntry() throws Exception {
    for (long revision = 5; revision <= 19; revision++) {
      assertEquals(revision, restored(RestorePoint.atRevision(revision)));
    }
    assertEquals(19, restored(RestorePoint.NEWEST));
  }

  @Test
  void nothingAfterATimeIsRestored() throws Exception {
    assertEquals(ArchiveRig.revision(2), restored(atMillis(2000)));
    assertEquals(ArchiveRig.revision(4), restored(atMillis(4999)));
    assertEquals(ArchiveRig.revision(5), restored(atMillis(5000)));
    assertEquals(ArchiveRig.revision(9), restored(atMillis(9000)));
  }

  @Test
  void theTimesOfRevisionsCountBeforeThoseOfTheArchive() throws Exception {
    for (long time : List.of(9500L, 9900L, 12_500L)) {
      rig.write(List.of(Texts.put("timed", "")), time);
    }
    rig.snapshot(series);
    rig.part(series, ArchiveRig.MEMBER, 9, 10);
    rig.part(series, ArchiveRig.MEMBER, 10, 12);
    assertEquals(19, restored(atMillis(9499)));
    assertEquals(20, restored(atMillis(9500)));
    assertEquals(21, restored(atMillis(9900)));
    assertEquals(9_900_000, restoredHeader(atMillis(12_000)).getRevisionMicros());
  }

  @Test
  void aLaterTimeEndsARestoreOnlyIfTheNextRevisionIsLaterToo() throws Exception {
    rig.write(List.of(Texts.delete("x", "y")), 99_000);
    rig.write(List.of(Texts.put("timed", "")), 10_500);
    rig.write(List.of(Texts.delete("x", "y")), 11_500);
    rig.write(List.of(Texts.put("timed", "")), 12_500);
    rig.part(series, ArchiveRig.MEMBER, 9, 13);
    assertEquals(9, restoredHeader(atMillis(10_499)).getAppliedIndex());
    assertEquals(11, restoredHeader(atMillis(10_500)).getAppliedIndex());
  }

  @Test
  void usersAreThoseOfThePoint() throws Exception {
    AuthUserAddRequest user =
        AuthUserAddRequest.newBuilder()
            .setName("ada")
            .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
            .build();
    rig.write(
        List.of(Proposal.newBuilder().setAuth(AuthCommand.newBuilder().setUserAdd(user)).build()));
    rig.writeTo(11);
    rig.part(series, ArchiveRig.MEMBER, 9, 11);
    assertEquals(0, restoredHeader(RestorePoint.atRevision(19)).getUsersCount());
    assertEquals(1, restoredHeader(RestorePoint.atRevision(20)).getUsersCount());
  }

  @Test
  void theCoverageIsWhatCanBeRestored() throws Exception {
    Coverage coverage = series.coverage().orElseThrow();
    assertEquals(5, coverage.from().getRevision());
    assertEquals(19, coverage.to().getRevision());
    assertTrue(coverage.contains(RestorePoint.atRevision(5)));
    assertTrue(coverage.contains(RestorePoint.NEWEST));
    assertTrue(coverage.contains(atMillis(9000)));
    assertFalse(coverage.contains(RestorePoint.atRevision(4)));
    assertFalse(coverage.contains(RestorePoint.atRevision(20)));
    assertFalse(coverage.contains(atMillis(1999)));
    assertFalse(coverage.contains(atMillis(9001)));
    SeriesCheck check = SeriesCheck.of(series);
    assertEquals(List.of(coverage), check.intervals());
    assertEquals(List.of(), check.faults());
  }

  @Test
  void partsOfSeveralMembersMayOverlap() throws Exception {
    rig.part(series, OTHER, 3, 8);
    assertEquals(19, restored(RestorePoint.NEWEST));
    Files.delete(part(5));
    assertEquals(19, restored(RestorePoint.NEWEST));
    assertEquals(List.of(), SeriesCheck.of(series).faults());
  }

  @Test
  void aMissingPartIsNamedAndWhatIsBeforeItStays() throws Exception {
    Files.delete(part(5));
    assertEquals(9, restored(RestorePoint.atRevision(9)));
    BackupException refusal =
        assertThrows(BackupException.class, () -> restored(RestorePoint.atRevision(12)));
    assertTrue(String.valueOf(refusal.getMessage()).contains("after entry 4"), refusal::toString);
    assertThrows(BackupException.class, () -> restored(RestorePoint.NEWEST));
    SeriesCheck check = SeriesCheck.of(series);
    assertEquals(9, check.intervals().getFirst().to().getRevision());
    assertEquals(1, check.faults().size(), check::toString);
  }

  /** Checks that a restore fails, and that the revision which it names can be restored. */
  private void assertEndsAt(long revision, RestorePoint point) throws IOException {
    BackupException refusal = assertThrows(BackupException.class, () -> restored(point));
    assertTrue(
        String.valueOf(refusal.getMessage()).endsWith("restored up to revision " + revision),
        refusal::toString);
    assertEquals(revision, restored(RestorePoint.atRevision(revision)));
  }

  @Test
  void aMissingLastPartIsRefused() throws Exception {
    Files.delete(part(7));
    assertEndsAt(13, RestorePoint.NEWEST);
    assertEndsAt(13, atMillis(8000));
    assertEndsAt(13, RestorePoint.atRevision(14));
    assertEquals(13, restored(atMillis(6000)));
    assertEquals(1, SeriesCheck.of(series).faults().size());
  }

  @Test
  void aMissingLogIsRefused() throws Exception {
    for (long first : List.of(2, 5, 7)) {
      Files.delete(part(first));
    }
    assertEndsAt(5, RestorePoint.NEWEST);
    assertEquals(5, restored(atMillis(2000)));
  }

  @Test
  void aCutPartSaysHowFarARestoreGoes() throws Exception {
    Files.write(part(7), new byte[0]);
    assertEndsAt(13, RestorePoint.NEWEST);
    Files.write(part(5), new byte[0]);
    assertEndsAt(9, atMillis(8000));
  }

  @Test
  void thePartOfAnotherMemberReplacesADamagedOne() throws Exception {
    rig.part(series, OTHER, 4, 8);
    cut(file("log-%019d-%019d".formatted(5, 8)));
    assertEquals(19, restored(RestorePoint.NEWEST));
  }

  @Test
  void theTimeBetweenTheLogAndALaterSnapshotIsRefused() throws Exception {
    try (SeriesWriter idle =
        new SeriesWriter(series, ArchiveRig.MEMBER, series.complete().orElseThrow(), temp)) {
      idle.finish(19, 9500);
    }
    rig.writeTo(12);
    rig.snapshot(series);
    assertEquals(19, restored(atMillis(9500)));
    assertEndsAt(19, atMillis(11_000));
    assertEquals(25, restored(RestorePoint.NEWEST));
    cut(file("snapshot-%019d".formatted(12)));
    assertEndsAt(19, RestorePoint.NEWEST);
  }

  @Test
  void aLogWithoutItsManifestOrItsSnapshotIsAFault() throws Exception {
    for (Location manifest : series.files().manifests()) {
      manifest.delete();
    }
    assertEquals(1, SeriesCheck.of(series).faults().size());
    Files.delete(file("snapshot-"));
    assertEquals(2, SeriesCheck.of(series).faults().size());
  }

  @Test
  void aDamagedPartIsRefused() throws Exception {
    cut(part(5));
    assertThrows(BackupException.class, () -> restored(RestorePoint.NEWEST));
    assertEquals(9, restored(RestorePoint.atRevision(9)));
    assertEquals(2, SeriesCheck.of(series).faults().size());
  }

  @Test
  void aHalfWrittenPartWithoutAManifestIsNotMissed() throws Exception {
    rig.writeTo(12);
    rig.part(series, ArchiveRig.MEMBER, 9, 12);
    series.files().manifests().getLast().delete();
    assertEquals(25, series.coverage().orElseThrow().to().getRevision());
    cut(part(10));
    assertEquals(19, series.coverage().orElseThrow().to().getRevision());
    // Each entry was checked, so those that are there are not given up.
    assertEquals(25, restored(RestorePoint.NEWEST));
  }

  @Test
  void aDamagedManifestIsReportedAndCostsNothing() throws Exception {
    cut(file("manifest-"));
    assertEquals(1, SeriesCheck.of(series).faults().size());
    assertEquals(19, series.coverage().orElseThrow().to().getRevision());
    assertEquals(19, restored(RestorePoint.NEWEST));
  }

  @Test
  void anOlderSnapshotReplacesADamagedOne() throws Exception {
    rig.snapshot(series);
    cut(file("snapshot-%019d".formatted(9)));
    assertEquals(19, restored(RestorePoint.NEWEST));
    assertEquals(1, SeriesCheck.of(series).faults().size());
  }

  @Test
  void theLogOfAnotherHistoryIsRefused() throws Exception {
    // As after a second restore of the same backup: the same cluster with other entries.
    try (ArchiveRig other = new ArchiveRig(temp.resolve("other"), rig.archive, "other")) {
      other.writeTo(9);
      other.part(series, OTHER, 6, 9);
    }
    Files.delete(part(7));
    BackupException refusal =
        assertThrows(BackupException.class, () -> restored(RestorePoint.NEWEST));
    assertTrue(String.valueOf(refusal.getMessage()).contains("another"), refusal::toString);
  }

  @Test
  void overlappingPartsOfAClusterAndItsCopyAreNotMixed() throws Exception {
    try (ArchiveRig copy = new ArchiveRig(temp.resolve("copy"), rig.archive, "other")) {
      copy.writeTo(7);
      copy.part(series, OTHER, 1, 7);
    }
    var refusal = assertThrows(BackupException.class, () -> restored(RestorePoint.NEWEST));
    assertTrue(String.valueOf(refusal.getMessage()).contains("another"), refusal::toString);
  }

  @Test
  void anEntryThatIsInTheLogTwiceIsRestoredOnce() throws Exception {
    rig.snapshot(series);
    rig.repeat(9);
    rig.part(series, ArchiveRig.MEMBER, 9, 10);
    assertEquals(19, restored(RestorePoint.NEWEST));
  }

  @Test
  void onlyWhatIsNotNeededIsRemoved() throws Exception {
    rig.snapshot(series);
    rig.writeTo(12);
    rig.part(series, ArchiveRig.MEMBER, 9, 12);
    rig.snapshot(series);
    // The retention ends with the snapshot before the last, at entry 9.
    assertEquals(
        0,
        SeriesRetention.removeOld(Location.of(rig.archive), series, Duration.ofMillis(7001)),
        "all needed");
    assertEquals(5, restored(RestorePoint.atRevision(5)));
    assertEquals(4, SeriesRetention.removeOld(Location.of(rig.archive), series, Duration.ZERO));
    assertEquals(19, series.coverage().orElseThrow().from().getRevision());
    assertEquals(22, restored(RestorePoint.atRevision(22)));
    assertEquals(List.of(), SeriesCheck.of(series).faults());
  }

  @Test
  void leftoversOfReplacedMembersAreRemoved() throws Exception {
    rig.part(series, OTHER, 1, 4);
    Path abandoned = Files.createFile(folder().resolve("log-0000000000000008.part"));
    Files.setLastModifiedTime(abandoned, FileTime.fromMillis(0));
    Path inUse = Files.createFile(folder().resolve("log-0000000000000009.part"));
    rig.snapshot(series);
    rig.writeTo(12);
    rig.snapshot(series);
    rig.part(series, ArchiveRig.MEMBER, 9, 10);
    rig.part(series, ArchiveRig.MEMBER, 10, 12);
    var _ = SeriesRetention.removeOld(Location.of(rig.archive), series, Duration.ZERO);
    assertEquals(Set.of(ArchiveRig.MEMBER), series.manifests().promises().keySet());
    assertEquals(List.of(false, true), List.of(Files.exists(abandoned), Files.exists(inUse)));
  }

  @Test
  void anOldSeriesGoesAndThatOfAnotherClusterStays() throws Exception {
    ArchiveSeries stranger =
        ArchiveSeries.begin(Location.of(rig.archive), OTHER, OTHER, Instant.ofEpochMilli(0));
    Files.createDirectory(rig.archive.resolve(stranger.name()));
    rig.writeTo(10);
    ArchiveSeries next = rig.begin();
    rig.snapshot(next);
    rig.writeTo(12);
    rig.snapshot(next);
    assertEquals(
        0, SeriesRetention.removeOld(Location.of(rig.archive), next, Duration.ofSeconds(1)));
    assertEquals(
        7, SeriesRetention.removeOld(Location.of(rig.archive), next, Duration.ofMillis(999)));
    assertEquals(List.of(stranger, next), ArchiveSeries.in(Location.of(rig.archive)));
  }

  @Test
  void aSeriesWithAHigherRevisionStays() throws Exception {
    // As after the only member has lost its directory: the same cluster id, and hardly any data.
    try (ArchiveRig emptied = new ArchiveRig(temp.resolve("emptied"), rig.archive, "other")) {
      emptied.writeTo(1);
      ArchiveSeries next = emptied.begin();
      emptied.snapshot(next, 100_000);
      emptied.writeTo(3);
      emptied.snapshot(next, 200_000);
      assertEquals(
          0, SeriesRetention.removeOld(Location.of(rig.archive), next, Duration.ofSeconds(1)));
    }
    assertEquals(19, restored(RestorePoint.NEWEST));
  }

  @Test
  void anOldSeriesStaysIfTheNewSnapshotIsDamaged() throws Exception {
    ArchiveSeries old = series;
    rig.writeTo(11);
    series = rig.begin();
    rig.snapshot(series);
    rig.writeTo(12);
    rig.snapshot(series);
    cut(file("snapshot-%019d".formatted(12)));
    assertThrows(
        BackupException.class,
        () -> SeriesRetention.removeOld(Location.of(rig.archive), series, Duration.ofSeconds(1)));
    assertEquals(List.of(old, series), ArchiveSeries.in(Location.of(rig.archive)));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 1_000_000_000})
  void oneSnapshotWithAWrongTimeRemovesNothing(long wrongMillis) throws Exception {
    rig.snapshot(series);
    for (long index = 10; index <= 13; index++) {
      rig.writeTo(index);
      rig.snapshot(series, index == 10 ? wrongMillis : ArchiveRig.time(index));
      assertEquals(
          0, SeriesRetention.removeOld(Location.of(rig.archive), series, Duration.ofSeconds(8)));
    }
  }

  @Test
  void theTimeOfAClockThatWasAheadDoesNotStayInTheManifest() throws Exception {
    try (SeriesWriter idle =
        new SeriesWriter(series, ArchiveRig.MEMBER, series.complete().orElseThrow(), temp)) {
      idle.finish(19, 1_000_000_000);
      idle.finish(19, 9500);
      // The clock of the next leader may be a little behind.
      idle.finish(19, 9400);
    }
    assertEquals(9500, series.complete().orElseThrow().getTimeMillis());
  }
}
