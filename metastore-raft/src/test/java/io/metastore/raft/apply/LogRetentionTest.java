package io.metastore.raft.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class LogRetentionTest {
  private final List<Long> purged = new ArrayList<>();
  private final AtomicLong slowest = new AtomicLong(Long.MAX_VALUE);
  private final AtomicLong logBytes = new AtomicLong();
  private final AtomicLong answering = new AtomicLong(Long.MAX_VALUE);
  private final AtomicBoolean scarce = new AtomicBoolean(true);
  private final LogRetention retention =
      new LogRetention(
          purged::add,
          logBytes::get,
          slowest::get,
          new LogRetention.Answering(answering::get, () -> 1000),
          scarce::get);

  @Test
  void whatOneMoreFlushCoversIsKept() {
    retention.flushed(100);
    assertEquals(List.of(), purged);
    retention.flushed(200);
    retention.flushed(300);
    assertEquals(List.of(100L, 200L), purged);
  }

  @Test
  void theLogIsKeptByItsSizeHoweverOftenTheEngineIsFlushed() {
    scarce.set(false);
    slowest.set(50);
    for (long flush = 1; flush <= 65; flush++) {
      logBytes.addAndGet(LogRetention.BYTES_MAX / 64);
      retention.flushed(100 * flush);
    }
    assertEquals(List.of(50L), purged.stream().distinct().toList());
    logBytes.addAndGet(LogRetention.BYTES_MAX / 64);
    retention.flushed(6600);
    assertEquals(200, purged.getLast());
  }

  @Test
  void aNearlyFullDiskKeepsTheLogForFewFlushes() {
    slowest.set(50);
    for (long index = 100; index <= 100L * LogRetention.FLUSHES_MAX; index += 100) {
      retention.flushed(index);
    }
    assertEquals(List.of(50L), purged.stream().distinct().toList());
    purged.clear();
    retention.flushed(100L * LogRetention.FLUSHES_MAX + 100);
    retention.flushed(100L * LogRetention.FLUSHES_MAX + 200);
    assertEquals(List.of(100L, 200L), purged);
    purged.clear();
    slowest.set(450);
    retention.flushed(100L * LogRetention.FLUSHES_MAX + 300);
    assertEquals(List.of(450L), purged);
  }

  @Test
  void aMemberOfWhichNothingIsKnownKeepsAll() {
    slowest.set(-1);
    retention.flushed(100);
    retention.flushed(200);
    assertEquals(List.of(), purged);
  }

  @Test
  void aMemberThatAnswersHoldsTheLogUntilItIsTooLarge() {
    slowest.set(50);
    answering.set(50);
    // 60 bytes for each flush, so that the limit allows for 16.
    for (long index = 100; index <= 1700; index += 100) {
      logBytes.set(index * 60 / 100);
      retention.flushed(index);
    }
    assertEquals(List.of(50L), purged.stream().distinct().toList());
    purged.clear();
    for (long index = 1800; index <= 2000; index += 100) {
      logBytes.set(index * 60 / 100);
      retention.flushed(index);
    }
    assertEquals(List.of(200L, 300L, 400L), purged);
    purged.clear();
    // It has caught up, and the silent one counts as before.
    answering.set(1950);
    retention.flushed(2100);
    assertEquals(List.of(100L * (20 - LogRetention.FLUSHES_MAX + 1)), purged);
  }
}
