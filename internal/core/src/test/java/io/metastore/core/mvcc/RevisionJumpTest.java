package io.metastore.core.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.storage.StorageEngine;
import io.metastore.core.Engines;
import io.metastore.core.message.RevisionGap;
import io.metastore.testkit.storage.Seed;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RevisionJumpTest {
  private static final long SECOND_MICROS = 1_000_000;

  private static long target(long known, long timeMicros) {
    return RevisionJump.target(known, timeMicros, RevisionJump.WITHOUT_CLOCK);
  }

  private static long micros(String time) {
    return Instant.parse(time).toEpochMilli() * 1000;
  }

  /** Clusters write up to 100,000 revisions a second, and any earlier backup is restored. */
  @Test
  void noRevisionIsGivenOutTwice() {
    SplittableRandom random = new SplittableRandom(Seed.of("RevisionJumpTest"));
    for (int history = 0; history < 1000; history++) {
      long now = micros("2026-01-01T00:00:00Z");
      long highest = 1;
      List<Long> backups = new ArrayList<>(List.of(highest));
      for (int step = 0; step < 30; step++) {
        long seconds = 1L << random.nextInt(20);
        now += seconds * SECOND_MICROS;
        switch (random.nextInt(3)) {
          case 0 -> highest += seconds * (random.nextBoolean() ? 100_000 : random.nextInt(10));
          case 1 -> backups.add(highest);
          default -> {
            long first = target(backups.get(random.nextInt(backups.size())), now);
            assertTrue(first > highest, first + " follows " + highest);
            highest = first;
          }
        }
      }
    }
  }

  @Test
  void aClockThatIsBehindTheStoreStillGivesAJump() {
    assertEquals(1_000_000_007, target(7, 0));
    long ahead = target(7, micros("2030-01-01T00:00:00Z"));
    assertEquals(ahead + 1_000_000_000, target(ahead, micros("2029-01-01T00:00:00Z")));
  }

  @Test
  void membersThatKnowNoGapsGetACompactedHistory(@TempDir Path temp) throws Exception {
    try (StorageEngine engine = Engines.open(temp)) {
      StoreState state = RevisionJump.now(engine, 7, 0, 1000, /* knowsGaps= */ false);
      assertEquals(List.of(1007L, 1007L), List.of(state.revision(), state.compactedRevision()));
    }
  }

  @Test
  void writesAreCountedWithoutTheGaps() {
    RevisionGaps gaps =
        new RevisionGaps(
            List.of(
                RevisionGap.newBuilder().setFrom(40).setTo(1000).build(),
                RevisionGap.newBuilder().setFrom(1000).setTo(5000).build()));
    assertEquals(
        List.of(59L, 20L, 20L, 20L, 15L),
        Stream.of(1, 40, 500, 5000, 5005).map(mark -> gaps.writesAfter(mark, 5020)).toList());
  }

  @Test
  void revisionsKeepWithinFourteenDigits() {
    assertTrue(target(1, micros("2056-01-01T00:00:00Z")) < 100_000_000_000_000L);
  }
}
