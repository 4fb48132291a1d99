package io.metastore.core.backup.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class SnapshotPaceTest {
  private static final long MILLISECOND = Duration.ofMillis(1).toNanos();
  private static final int RECORDS_PER_MILLISECOND = 100;

  private long now = Long.MAX_VALUE - 1; // such a clock may overflow at any time
  private long revision = 7;
  private long pausedNanos;

  private final SnapshotPace pace =
      new SnapshotPace(
          () -> revision,
          () -> now,
          nanos -> {
            pausedNanos += nanos;
            now += nanos;
          });

  /**
   * Copies records, and returns the length of the pauses in milliseconds.
   *
   * @param millis time that the copy takes without its pauses
   */
  private long copy(int millis, boolean besideWrites) {
    long before = pausedNanos;
    for (int i = 0; i < millis; i++) {
      now += MILLISECOND;
      revision += besideWrites ? 1 : 0;
      for (int record = 0; record < RECORDS_PER_MILLISECOND; record++) {
        pace.copied();
      }
    }
    return (pausedNanos - before) / MILLISECOND;
  }

  @Test
  void withoutWritesThereIsNoPause() {
    assertEquals(0, copy(1000, false));
  }

  @Test
  void besideWritesThreeQuartersOfTheTimeArePauses() {
    assertEquals(300, copy(100, true));
  }

  @Test
  void aCopyThatHasPausedForAMinuteGetsHalfOfTheTime() {
    assertEquals(60_000, copy(20_000, true));
    assertEquals(100, copy(100, true));
  }

  @Test
  void aPauseOfTheProcessDoesNotCountAsWork() {
    now += Duration.ofMinutes(1).toNanos();
    assertEquals(6, copy(1, true));
  }

  @Test
  void pausesEndWhenThereWasNoWriteForASecond() {
    copy(2, true);
    long pausedMillis = copy(1000, false);
    assertTrue(pausedMillis > 700 && pausedMillis < 1000, () -> pausedMillis + " ms");
    assertEquals(0, copy(1000, false));
  }
}
