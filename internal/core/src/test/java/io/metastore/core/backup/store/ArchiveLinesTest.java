package io.metastore.core.backup.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.destination.ColdFileException;
import io.metastore.backup.BackupException;
import io.metastore.backup.archive.ArchiveChoice;
import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.archive.Choice;
import io.metastore.backup.archive.Promotion;
import io.metastore.backup.archive.RestorePoint;
import io.metastore.backup.archive.SeriesCheck;
import io.metastore.backup.location.Location;
import io.metastore.core.message.LineDecision;
import io.metastore.testkit.storage.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The invariants of an archive with real files. {@code HistorySearchTest} has only the facts. */
final class ArchiveLinesTest {
  private final WriteOnceTarget target = new WriteOnceTarget();
  private final Location archive = new Location(target, "");
  private ArchivingCluster first;

  @BeforeEach
  void found(@TempDir Path temp) throws IOException {
    first = ArchivingCluster.found(archive, temp, Seed.random("ArchiveLinesTest")).start();
    first.run(5, true);
  }

  private Choice.Chosen find(RestorePoint point) throws IOException {
    return ArchiveChoice.in(archive).find(point).unlessRefused().orElseThrow();
  }

  private ArchiveSeries chosen(RestorePoint point) throws IOException {
    return find(point).chosen().series();
  }

  private void promote(ArchiveSeries series) throws IOException {
    Promotion.of(ArchiveChoice.in(archive), series.name()).write();
  }

  @Test
  void thePromotedClusterKeepsItsAncestor() throws IOException {
    var early = RestorePoint.atTime(Instant.ofEpochMilli(first.clockMillis - 1000));
    ArchivingCluster second = first.restore(3, 0);
    second.clockMillis = first.clockMillis + 1000;
    second.start().run(2, true);
    first.run(1, false);
    promote(second.series);
    assertEquals(second.series, chosen(RestorePoint.NEWEST));
    assertEquals(first.series, chosen(early));
    assertEquals(first.series, chosen(RestorePoint.atRevision(6)));
    assertThrows(BackupException.class, () -> chosen(RestorePoint.atRevision(5)));
  }

  @Test
  void theRightPromotionUndoesAWrongOneAlsoBeforeAGap() throws IOException {
    ArchiveSeries oldest = first.series;
    first.begin(2);
    first.snapshot();
    ArchivingCluster drill = first.restore(first.revision(), 0).start();
    drill.run(1, true);
    promote(drill.series);
    promote(oldest);
    assertEquals(first.series, chosen(RestorePoint.NEWEST));
    assertEquals(oldest, chosen(RestorePoint.atRevision(3)));
  }

  @ParameterizedTest
  @CsvSource({
    "replaced, cold", "replaced, damaged", "drill, cold",
    "drill, damaged", "gap, cold", "gap, damaged"
  })
  void aSeriesThatIsNotNeededMayBeUnreadable(String which, String how) throws IOException {
    ArchiveSeries old = first.series;
    ArchivingCluster live = first;
    if (which.equals("replaced")) {
      live = first.restore(first.revision(), 0).takeMainLine();
    } else if (which.equals("gap")) {
      first.begin(2);
      first.snapshot();
    } else {
      ArchivingCluster drill = first.restore(3, 1000).start();
      drill.run(1, true);
      old = drill.series;
    }
    live.run(2, true);
    assertFalse(live.warns(true));
    String folder = old.name();
    if (how.equals("cold")) {
      target.hook =
          (verb, name) -> {
            if (verb.equals("read") && name.startsWith(folder)) {
              throw new ColdFileException(name);
            }
          };
    } else {
      target.files.replaceAll(
          (name, bytes) -> name.startsWith(folder) ? Arrays.copyOf(bytes, 20) : bytes);
    }
    assertEquals(live.series, chosen(RestorePoint.NEWEST));
    assertEquals(live.series, chosen(RestorePoint.atRevision(live.revision() - 1)));
    assertFalse(live.warns(true));
    assertEquals(how.equals("cold"), SeriesCheck.of(old).isOnlyCold());
  }

  @Test
  void theParentStandsInUntilTheFirstSnapshotButNotAfterItsLoss() throws IOException {
    ArchivingCluster second = first.restore(first.revision(), 1000);
    second.begin(0);
    assertFalse(second.warns(true));
    second.run(2, true);
    assertEquals(first.series, chosen(RestorePoint.NEWEST));
    assertTrue(find(RestorePoint.NEWEST).warning().orElseThrow().contains(second.series.name()));
    second.snapshot();
    second.run(1, true);
    second.series.snapshots().getFirst().path().delete();
    second.run(5, true);
    assertThrows(BackupException.class, () -> chosen(RestorePoint.NEWEST));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void noOlderSeriesStandsInForOneThatCannotBeRead(boolean restored) throws IOException {
    first.begin(2);
    first.snapshot();
    first.run(2, true);
    String needed = first.series.name();
    ArchivingCluster last = restored ? first.restore(first.revision(), 1000) : first;
    last.begin(restored ? 0 : 2);
    assertFalse(last.warns(true));
    last.run(2, true);
    assertEquals(needed, chosen(RestorePoint.NEWEST).name());
    target.hook =
        (verb, name) -> {
          if (verb.equals("read") && name.startsWith(needed)) {
            throw new ColdFileException(name);
          }
        };
    assertThrows(BackupException.class, () -> chosen(RestorePoint.NEWEST));
  }

  @Test
  void theParentDoesNotStandInForARestoreToAnEarlierRevision() throws IOException {
    ArchivingCluster second = first.restore(3, 0);
    second.begin(0);
    assertFalse(second.warns(true));
    assertThrows(BackupException.class, () -> chosen(RestorePoint.NEWEST));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void threeMembersOf060ThatBeganTogetherAreOneCluster(boolean leaderFirst) throws IOException {
    target.files.clear();
    first.decides = false;
    ArchivingCluster one = first.member();
    ArchivingCluster two = one.member();
    var _ = first.write();
    first.clockMillis += leaderFirst ? 0 : 100;
    if (leaderFirst) {
      first.begin(LineDecision.getDefaultInstance());
    }
    one.begin(LineDecision.getDefaultInstance());
    two.begin(LineDecision.getDefaultInstance());
    if (!leaderFirst) {
      first.begin(LineDecision.getDefaultInstance());
    }
    one.run(1, false);
    two.run(1, false);
    first.snapshot();
    first.run(3, true);
    assertEquals(first.series, chosen(RestorePoint.NEWEST));
    assertEquals(first.series, chosen(RestorePoint.atRevision(first.revision() - 1)));
  }
}
