package io.metastore.store.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.rocksdb.RateLimiter;

/** Tests of the limit on file writes for different commit rates. */
final class FileWriteRateTest {
  private static final long MIB = 1L << 20;
  private static final long TENTH = 100_000_000;

  @Test
  void rateRisesAtOnceWithABurst() {
    assertEquals(8 * 1000 * MIB, FileWriteRate.next(32 * MIB, 100 * MIB, TENTH));
  }

  @Test
  void rateFallsSlowlyAfterABurst() {
    long rate = 800 * MIB;
    int periods = 0;
    while (rate > FileWriteRate.BYTES_PER_SECOND_MIN) {
      long next = FileWriteRate.next(rate, 0, TENTH);
      assertTrue(next < rate, () -> "the rate stays at " + next);
      rate = next;
      periods++;
    }
    assertTrue(periods > 20, periods + " tenths of a second");
  }

  @Test
  void commitsThatWaitForMergesRaiseTheRate() {
    NativeLibrary.load();
    try (RateLimiter limiter = new RateLimiter(FileWriteRate.BYTES_PER_SECOND_MIN)) {
      FileWriteRate rate = new FileWriteRate(limiter, () -> true, () -> 0);
      commitAfterAPeriod(rate);
      assertEquals(FileWriteRate.BYTES_PER_SECOND_DELAYED, limiter.getBytesPerSecond());
    }
  }

  @Test
  void fewCommitsGiveTheMinimumRate() {
    assertEquals(FileWriteRate.BYTES_PER_SECOND_MIN, FileWriteRate.next(8 * MIB, 1000, TENTH));
    assertEquals(
        FileWriteRate.BYTES_PER_SECOND_MIN, FileWriteRate.next(8 * MIB, 0, 3_600_000_000_000L));
    assertEquals(FileWriteRate.BYTES_PER_SECOND_MIN, FileWriteRate.next(8 * MIB, 0, 0));
  }

  @Test
  void aLightLoadLeavesMostOfASmallVolumeUnlessWorkWaits() {
    NativeLibrary.load();
    AtomicLong backlog = new AtomicLong(100 * MIB);
    try (RateLimiter limiter = new RateLimiter(9 * MIB)) {
      FileWriteRate rate = new FileWriteRate(limiter, () -> false, backlog::get);
      commitAfterAPeriod(rate);
      assertEquals(8 * MIB, limiter.getBytesPerSecond());
      rate.hurry();
      assertEquals(32 * MIB, limiter.getBytesPerSecond());
      commitAfterAPeriod(rate);
      assertEquals(28 * MIB, limiter.getBytesPerSecond());
      backlog.set(Long.MAX_VALUE);
      commitAfterAPeriod(rate);
      assertEquals(32 * MIB, limiter.getBytesPerSecond());
    }
  }

  private static void commitAfterAPeriod(FileWriteRate rate) {
    long start = System.nanoTime();
    while (System.nanoTime() - start <= TENTH) {
      LockSupport.parkNanos(TENTH);
    }
    rate.addCommit(1);
  }
}
