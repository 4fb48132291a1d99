package io.metastore.api.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.api.memory.MemoryShare.Area;
import org.junit.jupiter.api.Test;

/** Tests the division that the manual states. */
final class MemoryBudgetTest {
  @Test
  void sumCountsEveryHolderOfAShare() {
    MemoryBudget budget = new MemoryBudget(64 << 20);
    assertEquals(
        "proposals 8 + entries 8 + watches 16 + calls 16 + messages 16 + record-cache 4 + log-cache 1"
            + " + reply 3*8 + list-records 8 + range-sort 3*4 + snapshot-sort 4*4 + count-step 2 = 131",
        budget.describe(Area.HEAP));
    assertEquals(56 << 20, budget.sum(Area.NETWORK));
    assertEquals(16 << 20, budget.sum(Area.ENGINE));
  }

  @Test
  void cachesStopGrowingWithTheBudget() {
    long large = 64L << 30;
    assertEquals(64 << 20, MemoryShare.RECORD_CACHE.of(large));
    assertEquals(32 << 20, MemoryShare.LOG_CACHE.of(large));
    assertEquals(32 << 20, MemoryShare.SNAPSHOT_SORT.of(large));
    assertEquals(256 << 20, MemoryShare.ENGINE.of(large));
    assertEquals(8L << 30, MemoryShare.PROPOSALS.of(large));
  }
}
