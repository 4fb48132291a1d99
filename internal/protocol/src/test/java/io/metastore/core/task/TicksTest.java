package io.metastore.core.task;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests of the times of periodic checks. */
final class TicksTest {
  @Test
  void allPausesWithinAnIntervalEndTogether() {
    Duration interval = Duration.ofNanos(100);
    // The clock may be negative.
    for (long tick : new long[] {-300, 0, 700}) {
      for (long now = tick - 100; now < tick; now++) {
        assertEquals(tick, now + Ticks.untilNext(interval, now));
      }
    }
  }

  @Test
  void aCheckRunsUntilItsScopeCloses() throws InterruptedException {
    CountDownLatch runs = new CountDownLatch(3);
    try (TaskScope scope = TaskScope.open("test")) {
      scope.fork("check", Chore.atTicks(Duration.ofMillis(1), runs::countDown));

      assertTrue(runs.await(10, TimeUnit.SECONDS));
    }
  }
}
