package io.metastore.core.backup.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.destination.ColdFileException;
import io.metastore.backup.BackupException;
import io.metastore.backup.archive.ArchiveChoice;
import io.metastore.backup.archive.ArchiveReader;
import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.archive.Promotion;
import io.metastore.backup.archive.RestorePoint;
import io.metastore.backup.archive.SeriesCheck;
import io.metastore.backup.archive.SeriesSummary;
import io.metastore.backup.location.Location;
import io.metastore.core.message.LineDecision;
import io.metastore.core.message.LogPosition;
import io.metastore.testkit.storage.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Several histories in one archive. {@link MainLineModelTest} combines these cases. */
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

  private void assertRefused() throws IOException {
    var refusal = assertThrows(BackupException.class, () -> chosen(RestorePoint.NEWEST));
    assertTrue(
        String.valueOf(refusal.getMessage())
            .contains(production.series.name() + " reaches revision " + production.revision()),
        refusal::toString);
    assertTrue(production.warns(false));
  }

  private void promote() throws IOException {
    Promotion.of(ArchiveChoice.in(archive), production.series.name()).write();
    assertChosen();
    assertFalse(production.warns(false));
  }

  @Test
  void aDrillIsNeverChosenAlsoIfItOutlastsProduction() throws IOException {
    ArchivingCluster drill = production.restore(3, 0).start();
    drill.run(1, true);
    assertTrue(drill.warns(false));
    assertRefused();
    production.run(1, false);
    assertChosen();
    assertTrue(drill.warns(true));
    assertRefused();
    drill.begin(1);
    assertTrue(drill.warns(true));
    assertRefused();
  }

  @Test
  void aRestoredClusterTakesOverAfterAGapInItsWait() throws IOException {
    production = production.restore(3, 0).start();
    production.begin(1);
    production.snapshot();
    assertRefused();
    assertFalse(production.warns(true));
    assertChosen();
  }

  @Test
  void aCopyThatIsAheadOfIdleProductionIsASideBranch() throws IOException {
    ArchivingCluster copy = production.copy();
    production.run(1, true);
    copy.begin(2);
    copy.snapshot();
    production.run(1, false);
    assertChosen();
    assertTrue(copy.warns(false));
    assertFalse(production.warns(false));
  }

  @Test
  void aSideBranchOnACopyDoesNotTakeTheMainLineAfterAGap() throws IOException {
    ArchivingCluster copy = production.copy();
    production.run(1, true);
    copy.begin(2);
    copy.snapshot();
    production.run(1, false);
    assertChosen();
    copy.purgeLog();
    copy.begin(1);
    copy.snapshot();
    assertRefused();
  }

  @Test
  void aCopyThatLooksLikeAGapDoesNotReplaceIdleProduction() throws IOException {
    ArchivingCluster copy = production.copy();
    copy.begin(2);
    copy.snapshot();
    production.run(1, false);
    assertRefused();
  }

  @Test
  void aCopyThatLooksLikeAGapDoesNotReplaceBusyProduction() throws IOException {
    ArchivingCluster copy = production.copy();
    copy.clockMillis = production.clockMillis;
    copy.begin(1000);
    copy.snapshot();
    production.run(70, true);
    assertRefused();
  }

  /** Lets a copy write one entry into the series, and production begin another series. */
  private ArchivingCluster displace() throws IOException {
    ArchivingCluster copy = production.copy();
    copy.series = production.series;
    copy.clockMillis = production.clockMillis;
    copy.run(1, true);
    production.clockMillis += 5000;
    production.begin(LineDecision.getDefaultInstance());
    production.snapshot();
    return copy;
  }

  private void assertLastTimeRefused(ArchivingCluster copy) {
    var time = RestorePoint.atTime(Instant.ofEpochMilli(copy.clockMillis));
    assertThrows(BackupException.class, () -> chosen(time));
  }

  @Test
  void theTimeOfACopyStaysRefusedAfterARestoreAndAPromotion() throws IOException {
    ArchivingCluster copy = displace();
    production.restore(production.revision(), 0).takeMainLine().run(1, true);
    assertLastTimeRefused(copy);
    promote();
    assertLastTimeRefused(copy);
  }

  @Test
  void theTimeOfACopyThatHasCrashedBeforeItsManifestIsRefused() throws IOException {
    ArchivingCluster copy = displace();
    copy.series.files().manifests().getLast().delete();
    production.run(1, true);
    assertLastTimeRefused(copy);
    assertRefused();
  }

  @Test
  void aPartOfACopyCountsWhereverItBegins() throws IOException {
    ArchivingCluster copy = displace();
    copy.series.files().manifests().getLast().delete();
    Location part = copy.series.files().pieces().getLast().path();
    String earlier = part.path().replaceFirst("/log-\\d+-", "/log-%019d-".formatted(5));
    target.files.put(earlier, target.files.remove(part.path()));
    production.run(1, true);
    assertRefused();
  }

  @Test
  void aColdPartWithoutAManifestNeedsAPerson() throws IOException {
    ArchivingCluster copy = displace();
    copy.series.files().manifests().getLast().delete();
    String part = copy.series.files().pieces().getLast().path().path();
    production.run(1, true);
    target.hook =
        (verb, name) -> {
          if (verb.equals("read") && name.equals(part)) {
            throw new ColdFileException(name);
          }
        };
    assertRefused();
    promote();
  }

  @Test
  void anInterruptedPromotionBesideTwoRestoredClustersLeavesNoThirdChoice() throws IOException {
    ArchivingCluster second = production.restore(3, 0);
    second.clockMillis = production.clockMillis;
    second.takeMainLine().run(2, true);
    ArchivingCluster third = second.restore(second.revision(), 0);
    third.clockMillis = second.clockMillis;
    third.takeMainLine().run(1, true);
    second.run(1, true);
    ArchiveChoice choice = ArchiveChoice.in(archive);
    String obstacle = third.series.name() + "/manifest-decision-0000000003-person";
    target.files.put(obstacle, new byte[0]);
    assertThrows(
        AssertionError.class, () -> Promotion.of(choice, production.series.name()).write());
    target.files.remove(obstacle);
    assertThrows(BackupException.class, () -> chosen(RestorePoint.NEWEST));
    promote();
  }

  @ParameterizedTest
  @ValueSource(strings = {"restarted", "after a gap", "restored"})
  void aPromotionDemotesEveryDrillThatTookOverMeanwhile(String how) throws IOException {
    String oldest = production.series.name();
    ArchivingCluster first = production.restore(production.revision(), 0).takeMainLine();
    first.run(20, true);
    first.restore(first.revision(), 0).takeMainLine().run(2, true);
    if (how.equals("after a gap")) {
      production.begin(1);
      production.snapshot();
    } else if (how.equals("restored")) {
      production = production.restore(production.revision(), 0).start();
    }
    production.run(3, true);
    promote();

    RestorePoint inBoth = RestorePoint.atRevision(production.revision() - 1);
    if (how.equals("restored")) {
      // The archive is the same if clients have used the drills, and were then moved.
      assertThrows(BackupException.class, () -> chosen(inBoth));
    } else {
      assertTrue(production.owns(chosen(inBoth)));
    }
    assertEquals(oldest, chosen(RestorePoint.atRevision(3)).series().name());
    RestorePoint onlyInTheDrill = RestorePoint.atRevision(first.revision() - 1);
    assertThrows(BackupException.class, () -> chosen(onlyInTheDrill));
  }

  @Test
  void theRivalsOfAPromotedSeriesThatIsRemovedNeedAPerson() throws IOException {
    promoteARivalAndRemoveIt();
    assertThrows(BackupException.class, () -> chosen(RestorePoint.NEWEST));
  }

  @Test
  void anEarlierSeriesDoesNotStandInForAPromotedOneThatIsRemoved() throws IOException {
    production.begin(1);
    production.snapshot();
    production.run(3, true);
    promoteARivalAndRemoveIt();
    assertThrows(BackupException.class, () -> chosen(RestorePoint.NEWEST));
  }

  private void promoteARivalAndRemoveIt() throws IOException {
    production.restore(3, 0).start().run(1, true);
    production.run(1, true);
    String promoted = production.restore(4, 0).start().series.name();
    Promotion.of(ArchiveChoice.in(archive), promoted).write();
    target.files.keySet().removeIf(name -> name.startsWith(promoted));
  }

  @Test
  void anInterruptedPromotionBesideASlowClockLeavesNoThirdChoice() throws IOException {
    ArchivingCluster second = production.restore(3, 0);
    second.clockMillis = production.clockMillis + 3_600_000;
    second.takeMainLine().run(2, true);
    ArchivingCluster third = second.restore(second.revision(), 0);
    third.clockMillis = production.clockMillis;
    third.takeMainLine().run(1, true);
    ArchiveChoice choice = ArchiveChoice.in(archive);
    String obstacle = second.series.name() + "/manifest-decision-0000000003-person";
    target.files.put(obstacle, new byte[0]);
    assertThrows(
        AssertionError.class, () -> Promotion.of(choice, production.series.name()).write());
    target.files.remove(obstacle);
    assertThrows(BackupException.class, () -> chosen(RestorePoint.NEWEST));
    promote();
  }

  @Test
  void anInterruptedPromotionBesideACopyLeavesNoThirdChoice() throws IOException {
    String first = production.series.name();
    production.begin(1);
    production.snapshot();
    production.begin(1);
    production.snapshot();
    var _ = displace();
    ArchiveChoice choice = ArchiveChoice.in(archive);
    assertThrows(BackupException.class, () -> chosen(RestorePoint.NEWEST));
    // The target refuses a name that exists, which interrupts the promotion.
    String obstacle = production.series.name() + "/manifest-decision-0000000002-person";
    target.files.put(obstacle, new byte[0]);
    assertThrows(AssertionError.class, () -> Promotion.of(choice, first).write());
    target.files.remove(obstacle);
    assertRefused();
  }

  @Test
  void aClusterThatACopyHasDisplacedFromItsSeriesNeedsAPerson() throws IOException {
    ArchivingCluster copy = displace();
    copy.run(10, true);
    assertRefused();
    assertThrows(BackupException.class, () -> chosen(RestorePoint.atRevision(copy.revision())));
    promote();
    copy.run(1, true);
    assertTrue(copy.warns(true));
    assertChosen();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anOlderCopyOfTheDisksNeedsAPersonAndRemovesNothing(boolean decides) throws IOException {
    ArchivingCluster copy = production.copy();
    production.run(2, true);
    copy.clockMillis = production.clockMillis;
    copy.decides = decides;
    production = copy.start();
    assertRefused();
    copy.run(5, true);
    assertRefused();
    promote();
    copy.snapshot();
    copy.snapshot();
    copy.removeOld(0);
    assertEquals(2, ArchiveSeries.in(archive).size());
  }

  @Test
  void aRevisionOfTwoClustersIsRefusedUnlessOneBeganWithIt() throws IOException {
    ArchivingCluster first = production;
    production = first.restore(3, 0).takeMainLine();
    production.run(5, true);
    assertTrue(first.owns(chosen(RestorePoint.atRevision(3))));
    assertTrue(production.owns(chosen(RestorePoint.atRevision(7))));
    var refusal = assertThrows(BackupException.class, () -> chosen(RestorePoint.atRevision(5)));
    for (ArchiveSeries series : ArchiveSeries.in(archive)) {
      assertTrue(String.valueOf(refusal.getMessage()).contains(series.name()), refusal::toString);
    }
  }

  @Test
  void aRevisionThatTheRestoredClusterHasDroppedDoesNotComeFromTheOldOne() throws IOException {
    production = production.restore(3, 0).takeMainLine();
    for (int i = 0; i < 4; i++) {
      production.run(5, true);
      production.snapshot();
    }
    assertTrue(production.removeOld(0) > 0);
    assertEquals(6, chosen(RestorePoint.atRevision(3)).revision());
    assertThrows(BackupException.class, () -> chosen(RestorePoint.atRevision(5)));
  }

  @Test
  void aTimeOfTwoClustersIsRefused() throws IOException {
    ArchivingCluster next = production.restore(3, 1000);
    next.clockMillis = production.clockMillis - 3000;
    next.takeMainLine().run(5, true);
    var time = RestorePoint.atTime(Instant.ofEpochMilli(production.clockMillis - 1000));
    assertThrows(BackupException.class, () -> chosen(time));
  }

  @Test
  void aReplacedClusterThatComesBackNeedsAPerson() throws IOException {
    ArchivingCluster paused = production;
    production = production.restore(3, 0).takeMainLine();
    production.run(ArchivingCluster.SILENCE_SECONDS, true);
    assertChosen();
    paused.run(1, false);
    assertRefused();
    assertTrue(paused.warns(false));
  }

  @Test
  void ofTwoRestoresAtOnceTheFirstKeepsTheMainLine() throws IOException {
    ArchivingCluster second = production.restore(3, 0);
    production = production.restore(3, 0).start();
    second.start();
    assertFalse(production.warns(true));
    production.run(1, true);
    assertTrue(second.warns(false));
    second.run(10, true);
    assertChosen();
  }

  @Test
  void anInterruptedPromotionLeavesADoubtThatTheNextOneEnds() throws IOException {
    ArchivingCluster first = production;
    production = ArchivingCluster.found(archive, temp, random).start();
    production.run(1, true);
    promote();
    // As if the process had ended before its second file.
    target.namesIn(first.series).removeIf(name -> name.endsWith("-person"));
    target.namesIn(production.series).removeIf(name -> name.endsWith("3-person"));
    assertRefused();
    promote();
  }

  @Test
  void aDamagedDecisionLeavesADoubt() throws IOException {
    production = production.restore(3, 0).takeMainLine();
    target.files.replaceAll(
        (name, bytes) -> name.contains("decision") ? Arrays.copyOf(bytes, 20) : bytes);
    assertRefused();
    promote();
  }

  @Test
  void aPromotionEndsTheDoubtIfTheOnlyDecisionLeftIsDamaged() throws IOException {
    ArchivingCluster first = production;
    production = first.restore(3, 0).takeMainLine();
    promote();
    promote();
    production = first;
    target.files.keySet().removeIf(name -> name.matches(".*decision-0*[12]-.*"));
    target.files.replaceAll(
        (name, bytes) -> name.contains("decision") ? Arrays.copyOf(bytes, 20) : bytes);
    assertRefused();
    promote();
  }

  @Test
  void theFilesThatStayForGoodMayMoveToColdStorage() throws IOException {
    String first = production.series.files().manifests().getFirst().path();
    target.hook =
        (verb, name) -> {
          if (verb.equals("read") && (name.equals(first) || name.contains("decision"))) {
            throw new ColdFileException(name);
          }
        };
    production.run(2, true);
    assertChosen();
  }

  @Test
  void aSideBranchTakesOverIfAPersonMovesTheMainLineAway() throws IOException {
    ArchiveSeries lost = production.series;
    production = ArchivingCluster.found(archive, temp, random).start();
    production.run(1, true);
    target.namesIn(lost).clear();
    assertFalse(production.warns(false));
    production.restore(2, 0).start();
    production.run(1, false);
    assertChosen();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLatePartOfTheSeriesBeforeAGapChangesNothing(boolean decides) throws IOException {
    production.decides = decides;
    ArchivingCluster deposed = production.copy();
    deposed.clockMillis = production.clockMillis;
    deposed.series = production.series;
    production.begin(3);
    production.snapshot();
    deposed.run(1, true);
    assertChosen();
  }

  @Test
  void aRestoredClusterThatIsLostBeforeItsFirstSnapshotNeedsNoPerson() throws IOException {
    ArchivingCluster restored = production.restore(production.revision(), 1000);
    restored.begin(0);
    assertFalse(restored.warns(true));
    assertChosen();
  }

  @Test
  void aRestoredClusterThatIsLostDuringItsWaitNeedsAPersonOnlyIfItHasWritten() throws IOException {
    ArchivingCluster restored = production.restore(production.revision(), 1000).start();
    restored.run(1, false);
    assertChosen();
    restored.run(1, true);
    assertRefused();
  }

  @Test
  void aForcedClusterTakesOver() throws IOException {
    ArchivingCluster forced = production.force();
    production.run(2, true);
    production = forced.takeMainLine();
    assertChosen();
  }

  @Test
  void release060ContinuesTheMainLineWithoutDecisions() throws IOException {
    ArchivingCluster first = production;
    production.decides = false;
    production.begin(1);
    production.snapshot();
    assertChosen();
    production = first.restore(3, 0);
    production.decides = false;
    production.start().run(1, true);
    assertChosen();
    first.run(1, false);
    assertRefused();
    promote();
  }

  private void foundWithAnEarlierRelease() throws IOException {
    target.files.clear();
    production = production.withoutDescent(1, 1).start();
    production.run(20, true);
    production.writeOldManifest();
  }

  @ParameterizedTest
  @CsvSource({"2, 18, true", "2, 1, false", "2, 3, false", "1, 18, false"})
  void aLaterClusterOfAnEarlierReleaseCountsIfItBeganWithData(
      long clusterId, long revision, boolean counts) throws IOException {
    foundWithAnEarlierRelease();
    ArchivingCluster first = production;
    production = first.withoutDescent(clusterId, revision).start();
    production.run(1, true);
    production.writeOldManifest();
    if (counts) {
      assertChosen();
      production.run(1, true);
      assertFalse(production.warns(false));
      first.run(1, false);
    }
    assertRefused();
  }

  @Test
  void aLongDrillDoesNotDisplaceAnIdleClusterOfAnEarlierRelease() throws IOException {
    foundWithAnEarlierRelease();
    production.restore(3, 0).takeMainLine().run(10, true);
    production.run(1, false);
    production.writeOldManifest();
    assertRefused();
    promote();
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
    assertEquals(3, production.series.files().manifests().size());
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
    assertEquals(production.revision(), ArchiveReader.BRIEF.read(archive).getFirst().revision());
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
