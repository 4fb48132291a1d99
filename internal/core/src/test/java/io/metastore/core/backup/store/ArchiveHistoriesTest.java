package io.metastore.core.backup.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.backup.BackupException;
import io.metastore.backup.archive.ArchiveChoice;
import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.archive.RestorePoint;
import io.metastore.backup.archive.SeriesCheck;
import io.metastore.backup.archive.SeriesSummary;
import io.metastore.backup.location.Location;
import io.metastore.core.message.LogPosition;
import io.metastore.testkit.storage.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Several histories in one archive. The model is the cluster that serves the clients. */
final class ArchiveHistoriesTest {
  private final WriteOnceTarget target = new WriteOnceTarget();
  private final Location archive = new Location(target, "");
  private final Random random = Seed.random("ArchiveHistoriesTest");
  @TempDir private Path temp;
  private ArchivingCluster production;

  @BeforeEach
  void found() throws IOException {
    target.files.clear();
    production = ArchivingCluster.found(archive, temp, random).start();
    production.run(5, true);
  }

  private SeriesSummary chosen(RestorePoint point) throws IOException {
    return ArchiveChoice.in(archive).choose(point).orElseThrow();
  }

  private void assertChosen() throws IOException {
    SeriesSummary chosen = chosen(RestorePoint.NEWEST);
    assertTrue(production.owns(chosen), chosen.text());
    assertEquals(production.revision(), chosen.revision());
  }

  private void assertChosenOrRefused() throws IOException {
    try {
      assertChosen();
    } catch (BackupException e) {
      assertRefused();
    }
  }

  private void assertRefused() {
    var refusal = assertThrows(BackupException.class, () -> chosen(RestorePoint.NEWEST));
    assertTrue(
        String.valueOf(refusal.getMessage())
            .contains(production.series.name() + " reaches revision " + production.revision()),
        refusal::toString);
    assertThrows(
        BackupException.class, () -> ArchiveChoice.in(archive).requireChosen(production.series));
  }

  @Test
  @Tag("long")
  void aRestoreGivesTheHistoryOfTheModelOrRefuses() throws IOException {
    for (int round = 0; round < Integer.getInteger("metastore.rounds", 30); round++) {
      found();
      for (int step = 0; step < 20; step++) {
        switch (random.nextInt(7)) {
          case 0 -> drill();
          case 1 -> production = restored().start();
          case 2 -> foundAnother();
          case 3 -> {
            production.begin(random.nextInt(1, 4));
            production.snapshot();
          }
          default -> work(production, random.nextBoolean());
        }
        assertChosen();
        ArchiveChoice.in(archive).requireChosen(production.series);
        assertEquals(List.of(), SeriesCheck.of(production.series).faults());
      }
    }
  }

  /** Runs a cluster for a second with any clock. Its retention must leave the others alone. */
  private void work(ArchivingCluster cluster, boolean writes) throws IOException {
    if (random.nextInt(4) == 0) {
      cluster.clockMillis = random.nextLong(1L << 40);
    }
    Set<String> foreign = new HashSet<>();
    for (SeriesSummary one : SeriesSummary.readable(archive)) {
      if (!cluster.owns(one)) {
        foreign.addAll(target.namesIn(one.series()));
      }
    }
    cluster.run(1, writes);
    cluster.snapshot();
    cluster.removeOld(random.nextInt(5));
    assertTrue(target.files.keySet().containsAll(foreign));
  }

  private ArchivingCluster restored() throws IOException {
    long oldest = Math.max(2, production.series.coverage().orElseThrow().from().getRevision());
    long revision =
        random.nextBoolean()
            ? production.revision()
            : random.nextLong(oldest, production.revision() + 1);
    assertTrue(production.owns(chosen(RestorePoint.atRevision(revision))));
    return production.restore(revision, random.nextBoolean() ? 0 : 1000);
  }

  private void drill() throws IOException {
    ArchivingCluster drill = restored();
    production.run(random.nextInt(3), true);
    drill.start();
    production.run(1, random.nextBoolean());
    boolean writes = random.nextBoolean();
    int seconds = random.nextInt(4);
    for (int i = 0; i < seconds; i++) {
      work(drill, writes);
      assertChosenOrRefused();
      work(production, random.nextBoolean());
    }
    production.run(seconds + 3, writes || random.nextBoolean());
  }

  private void foundAnother() throws IOException {
    ArchivingCluster other = ArchivingCluster.found(archive, temp, random).start();
    work(other, false);
    assertChosen();
    assertThrows(
        BackupException.class, () -> ArchiveChoice.in(archive).requireChosen(other.series));
    if (random.nextBoolean()) {
      other.run(random.nextInt(20), true);
      work(other, true);
      work(other, true);
      assertRefused();
      target.namesIn(other.series).clear();
    }
  }

  @Test
  void aDrillThatStartsAfterTheLossDoesNotHideLaterWrites() throws IOException {
    ArchivingCluster drill = production.restore(production.revision(), 0);
    production.run(1, true);
    drill.start().run(10, true);
    assertRefused();
  }

  @Test
  void aForgottenMemberDoesNotDisplaceTheSuccessorOfItsCluster() throws IOException {
    ArchivingCluster forgotten = production;
    production = production.restore(3, 0).start();
    production.run(2, true);
    forgotten.run(20, false);
    assertRefused();
  }

  @Test
  void aRestoredClusterThatIsLostBeforeItsFirstSnapshotNeedsNoPerson() throws IOException {
    production.restore(production.revision(), 1000).begin(0);
    assertChosen();
  }

  @Test
  @Tag("long")
  void anOlderCopyOfTheDisksCountsAfterAnHourAndRemovesNothing() throws IOException {
    ArchivingCluster copy = production.copy();
    production.run(2, true);
    copy.clockMillis = production.clockMillis;
    copy.start().run(5, true);
    assertRefused();
    copy.run(3600, false);
    production = copy;
    assertChosen();
    copy.snapshot();
    copy.snapshot();
    copy.removeOld(0);
    assertEquals(2, ArchiveSeries.in(archive).size());
  }

  @Test
  void clocksThatAllJumpAheadRemoveNothing() throws IOException {
    production.begin(1);
    for (int i = 0; i < 5; i++) {
      production.snapshot();
      assertEquals(0, production.removeOld(100));
      production.clockMillis += Duration.ofDays(365).toMillis();
      production.run(1, true);
    }
    production.run(110, false);
    production.removeOld(100);
    assertEquals(List.of(production.series), ArchiveSeries.in(archive));
    assertEquals(3, production.series.snapshots().size());
  }

  @ParameterizedTest
  @ValueSource(strings = {"list", "read"})
  void aTargetThatFailsLosesNothing(String failing) throws IOException {
    production.begin(1);
    for (int i = 0; i < 3; i++) {
      production.snapshot();
    }
    Set<String> before = Set.copyOf(target.files.keySet());
    refuse(failing);
    assertThrows(IOException.class, () -> production.removeOld(0));
    assertThrows(IOException.class, () -> production.run(1, false));
    assertThrows(IOException.class, production::snapshot);
    assertEquals(before, target.files.keySet());
  }

  @Test
  void anUnreadableStrangerStopsOnlyTheChoice() throws IOException {
    String stranger = ArchivingCluster.found(archive, temp, random).start().series.name();
    target.hook =
        (verb, name) -> {
          if (name.startsWith(stranger)) {
            throw new IOException("denied");
          }
        };
    production.start().snapshot();
    assertTrue(production.removeOld(0) > 0);
    assertThrows(IOException.class, () -> chosen(RestorePoint.NEWEST));
  }

  private void refuse(String refused) {
    target.hook =
        (verb, name) -> {
          if (verb.equals(refused)) {
            throw new IOException("denied");
          }
        };
  }

  @Test
  void aLockedTargetIsWrittenAndLaterTidied() throws IOException {
    refuse("delete");
    for (int i = 0; i < 10; i++) {
      production.run(1, false);
      production.snapshot();
    }
    assertChosen();
    target.hook = WriteOnceTarget.NONE;
    production.run(1, false);
    production.removeOld(0);
    assertEquals(2, production.series.files().manifests().size());
    assertEquals(2, production.series.snapshots().size());
  }

  @Test
  void theWorkOfAnIntervalDoesNotListTheLog() throws IOException {
    target.hook = (verb, name) -> assertFalse(name.endsWith("/"), name);
    production.run(1, true);
    assertEquals(
        production.revision(),
        production.series.manifests().promises().values().stream()
            .mapToLong(LogPosition::getRevision)
            .max()
            .orElseThrow());
    assertChosen();
  }

  @ParameterizedTest
  @ValueSource(strings = {"/log-", "/snapshot-", "/manifest-"})
  void aCheckIgnoresWhatTheRetentionRemovesMeanwhile(String file) throws IOException {
    target.hook =
        (verb, name) -> {
          if (verb.equals("read") && name.contains(file)) {
            target.hook = WriteOnceTarget.NONE;
            for (int i = 0; i < 3; i++) {
              production.run(1, true);
              production.snapshot();
            }
            assertTrue(production.removeOld(0) > 0);
          }
        };
    SeriesCheck check = SeriesCheck.of(production.series);
    assertEquals(List.of(), check.faults());
    assertEquals(9, check.intervals().getLast().to().getRevision());
  }

  @Test
  void aSnapshotIsDueIfTheLogAfterTheLastOneHasAGap() throws IOException {
    assertTrue(production.series.newestSnapshotMillis().isPresent());
    production.series.files().pieces().get(2).path().delete();
    assertEquals(Optional.empty(), production.series.newestSnapshotMillis());
  }
}
