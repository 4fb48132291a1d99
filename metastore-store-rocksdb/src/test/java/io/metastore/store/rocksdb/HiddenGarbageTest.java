package io.metastore.store.rocksdb;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests of the schedule against a model of a store in which RocksDB never merges by itself. */
final class HiddenGarbageTest {
  private static final long MIB = 1 << 20;
  private static final long PLENTY = Long.MAX_VALUE;

  private final HiddenGarbage schedule = new HiddenGarbage(0);

  @Test
  void overwritesNeitherReachTheQuotaNorCostManyMerges() {
    for (int seed = 0; seed < 200; seed++) {
      Random random = new Random(seed);
      long tables = (1 + random.nextInt(1000)) * MIB;
      long blobs = (100 + random.nextInt(5000)) * MIB;
      long data = tables + blobs;
      long room = data / 10 + random.nextLong(2 * data);
      HiddenGarbage own = new HiddenGarbage(0);
      long hidden = 0;
      long merges = 0;
      for (long written = 0; written < 3 * data; written += MIB) {
        BlobSpace space = new BlobSpace(1, blobs + hidden, 0, tables);
        if (own.isMergeDue(space, data + hidden, room - hidden, 0)) {
          own.uncovered(data, 0);
          hidden = 0;
          merges++;
        }
        assertTrue(hidden <= Math.min(room / 2, 64 * MIB + data / 4), "seed " + seed);
        hidden += MIB;
      }
      assertTrue(merges <= 3 * data / Math.min(room / 2, data / 4), "seed " + seed);
    }
  }

  @Test
  void aStoreThatDoesNotGrowIsMergedTheLaterTheMoreThatCosts() {
    long later = TimeUnit.MINUTES.toNanos(2);
    BlobSpace cheap = new BlobSpace(1, 900 * MIB, 0, MIB);
    assertFalse(schedule.isMergeDue(cheap, 1000 * MIB, PLENTY, 0));
    assertTrue(schedule.isMergeDue(cheap, 1000 * MIB, PLENTY, later));
    BlobSpace costly = new BlobSpace(1, 900 * MIB, 0, 100 * MIB);
    assertFalse(schedule.isMergeDue(costly, 1000 * MIB, PLENTY, later));
    assertTrue(schedule.isMergeDue(costly, 1000 * MIB, PLENTY, TimeUnit.HOURS.toNanos(1)));
  }

  @Test
  void aFewBlobsNeverCauseAMergeOfManySmallValues() {
    BlobSpace few = new BlobSpace(1, 10 * MIB, 0, 990 * MIB);
    schedule.uncovered(0, 0);
    assertFalse(schedule.isMergeDue(few, 1000 * MIB, 0, TimeUnit.DAYS.toNanos(9)));
  }
}
