package io.metastore.raft.divergence;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.raft.options.DivergenceOptions;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class HashScheduleTest {
  private static final Duration INTERVAL = Duration.ofHours(1);

  private static HashSchedule schedule(Duration interval, boolean afterCompaction) {
    return new HashSchedule(
        new DivergenceOptions(INTERVAL, true, interval, afterCompaction, false), 5, 10);
  }

  @Test
  void nothingIsDueByDefault() {
    assertFalse(schedule(Duration.ZERO, false).isDue(Long.MAX_VALUE, 20));
  }

  @Test
  void intervalDoesNotCountFromTheStart() {
    HashSchedule schedule = schedule(INTERVAL, false);
    assertFalse(schedule.isDue(INTERVAL.toNanos() - 1, 10));
    assertTrue(schedule.isDue(INTERVAL.toNanos(), 10));
    assertFalse(schedule.isDue(2 * INTERVAL.toNanos() - 1, 10));
  }

  @Test
  void eachCompactionCountsOnce() {
    HashSchedule schedule = schedule(Duration.ZERO, true);
    assertFalse(schedule.isDue(6, 10));
    assertTrue(schedule.isDue(7, 11));
    assertFalse(schedule.isDue(8, 11));
  }
}
