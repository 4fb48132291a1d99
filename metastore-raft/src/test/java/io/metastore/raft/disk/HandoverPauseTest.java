package io.metastore.raft.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class HandoverPauseTest {
  @Test
  void pausesGrowWhileHandoversRepeatAndAreShortAgainTheNextDay() {
    HandoverPause pause = HandoverPause.none(0);
    List<Long> minutes = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      assertTrue(pause.isOver(pause.endNanos()));
      pause = pause.next(pause.endNanos());
      assertFalse(pause.isOver(pause.endNanos() - 1));
      minutes.add(pause.length().toMinutes());
    }
    assertEquals(List.of(1L, 4L, 16L, 64L, 64L), minutes);
    assertEquals(
        Duration.ofMinutes(1),
        pause.next(pause.endNanos() + Duration.ofDays(1).toNanos()).length());
  }
}
