package io.metastore.raft.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiskSpaceTest {
  private static final long MIB = 1 << 20;

  static List<DiskSpace> disk(long totalMib, long storeMib, long freeMib) {
    return List.of(
        new DiskSpace("store", Path.of("data"), totalMib * MIB, freeMib * MIB, storeMib * MIB));
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a tiny disk that is empty, 32, 0, 28, fine",
    "a small disk, 256, 20, 200, fine",
    "a small disk that fills, 256, 50, 150, warning",
    "a small disk without room to delete, 256, 100, 150, refusal",
    "a large disk that others fill, 1000000, 10, 2000, fine",
    "a large disk that others have nearly filled, 1000000, 10, 200, warning",
    "a large disk that others have filled, 1000000, 10, 100, refusal",
    "a large store, 100000, 70000, 30000, fine",
    "a large store on four fifths of its disk, 100000, 81000, 19000, warning",
    "a large store on its whole disk, 100000, 96000, 4000, refusal",
    "a file system that tells nothing, 0, 500, 0, fine"
  })
  void limitsFollowTheStore(String name, long total, long store, long free, String expected) {
    List<DiskSpace> disks = disk(total, store, free);
    DiskSpace space = disks.getFirst();
    String warned = new SpaceWarning("n1", 0).update(disks, 0) ? "warning" : "fine";
    assertEquals(expected, space.freeBytes() < space.reserveBytes() ? "refusal" : warned, name);
    assertTrue(space.reserveBytes() <= space.resumeBytes());
    assertTrue(space.resumeBytes() <= space.warningBytes());
  }

  @Test
  void theWarningIsRepeatedAfterAnInterval() {
    SpaceWarning warning = new SpaceWarning("n1", 0);
    assertTrue(warning.update(disk(256, 50, 150), 0));
    assertFalse(warning.update(disk(256, 50, 150), SpaceWarning.INTERVAL.toNanos() - 1));
    assertTrue(warning.update(disk(256, 50, 150), SpaceWarning.INTERVAL.toNanos()));
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "plenty of space, 900, 60, 1, false",
    "little space and a new segment, 400, 16, 0, true",
    "little space and little log, 400, 15, 1, false",
    "no space, 200, 1, 1, true",
    "no space and a recent flush, 200, 1, 0, false",
    "no space even for the flush, 20, 30, 1, false"
  })
  void flushesComeEarlyWhenSpaceIsScarce(
      String name, long free, long logMib, int intervals, boolean due) {
    long now = intervals * EarlyFlushes.INTERVAL.toNanos();
    assertEquals(
        due,
        new EarlyFlushes(8, 0).isDue(disk(1000, 100, free), logMib * MIB, logMib * MIB, now),
        name);
  }

  @Test
  void earlyFlushesEndWhenTheLogCannotShrinkFurther() {
    EarlyFlushes flushes = new EarlyFlushes(3, 0);
    for (int i = 1; i < 9; i++) {
      assertEquals(
          i <= 4, flushes.isDue(disk(1000, 100, 200), 1, 0, i * EarlyFlushes.INTERVAL.toNanos()));
    }
  }
}
