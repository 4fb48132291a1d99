package io.metastore.core.backup.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.storage.StorageEngine;
import io.metastore.backup.BackupException;
import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.archive.RestorePoint;
import io.metastore.core.Engines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.StringJoiner;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Test of restores by time from the archive of a member whose clock was wrong. Entry {@code n} is
 * written in minute {@code n}, and makes revision {@code n + 1}. Snapshots follow entries 1 and 5.
 */
final class ArchiveClockTest {
  private static final long START = Instant.parse("2020-01-01T00:00:00Z").toEpochMilli();
  private static final long MINUTE = 60_000;
  private static final int ENTRIES = 8;

  @TempDir private Path temp;

  /**
   * Restores to the middle of each minute. The result must be the revision of that moment, or a
   * refusal, which is a dash.
   *
   * @param timed false for a release before 0.2.0, whose entries have only the archive's times
   */
  @ParameterizedTest(name = "{0} in entries {1} to {2}, timed: {3}")
  @CsvSource({
    "PT0S,      4, 4, true,  2 3 4 5 6 7 8 9",
    "PT1S,      4, 5, true,  2 3 4 5 6 7 8 9",
    "P365000D,  4, 4, true,  2 3 - - - - - -",
    "P365000D,  4, 9, true,  2 3 - - - - - -",
    "P1D,       4, 4, true,  2 3 - - - - - -",
    "P1D,       4, 6, true,  2 3 - - - - - -",
    "PT140S,    4, 4, true,  2 3 - - - - 8 9",
    "PT140S,    2, 7, true,  - - - - - - - -",
    "-P365D,    4, 4, true,  2 3 - - 6 7 8 9",
    "-P365D,    4, 5, true,  2 3 - - - 7 8 9",
    "-P365D,    4, 9, true,  2 3 - - - - - -",
    "-P365D,    6, 9, true,  2 3 4 5 - - - -",
    "-PT140S,   6, 6, true,  2 3 - - - - 8 9",
    "PT0S,      4, 4, false, 2 3 4 5 6 7 8 9",
    "P365000D,  4, 4, false, 2 3 - - - - - -",
    "P365000D,  4, 9, false, 2 3 - - - - - -",
    "-P365D,    4, 4, false, 2 3 - - 6 7 8 9",
    "-P365D,    5, 5, false, - - - - - 7 8 9",
    "-P365D,    6, 9, false, 2 3 4 5 - - - -"
  })
  void aRestoreReachesItsPointOrFails(
      Duration error, int first, int last, boolean timed, String revisions) throws IOException {
    LongUnaryOperator clock =
        n -> START + n * MINUTE + (n >= first && n <= last ? error.toMillis() : 0);
    Path folder = Files.createDirectory(temp.resolve("archive"));
    try (ArchiveRig rig = new ArchiveRig(temp.resolve("store"), folder, "")) {
      ArchiveSeries series = rig.begin();
      for (int n = 1; n <= ENTRIES; n++) {
        rig.writeAt(clock.applyAsLong(n), timed);
        if (n == 1 || n == 5) {
          rig.snapshot(series, clock.applyAsLong(n));
        }
      }
      rig.partUntil(series, 0, 4, clock.applyAsLong(4));
      rig.partUntil(series, 4, ENTRIES, clock.applyAsLong(ENTRIES + 1));
      StringJoiner restored = new StringJoiner(" ");
      for (int n = 1; n <= ENTRIES; n++) {
        Instant time = Instant.ofEpochMilli(START + n * MINUTE + MINUTE / 2);
        restored.add(restore(series, RestorePoint.atTime(time)));
      }
      assertEquals(revisions, restored.toString());
      assertEquals("5", restore(series, RestorePoint.atRevision(5)));
      assertEquals("9", restore(series, RestorePoint.NEWEST));
    }
  }

  private String restore(ArchiveSeries series, RestorePoint point) throws IOException {
    if (!series.coverage().orElseThrow().contains(point)) {
      return "-";
    }
    try (StorageEngine engine = Engines.open(Files.createTempDirectory(temp, "restored"));
        ArchivedStore store =
            ArchivedStore.open(series, point, base -> ArchivedStore.fill(engine, base))) {
      return Long.toString(store.revision());
    } catch (BackupException e) {
      assertTrue(e.toString().matches(".*clock.*give a revision.*"), e::toString);
      return "-";
    }
  }
}
