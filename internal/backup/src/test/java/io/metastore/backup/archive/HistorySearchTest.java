package io.metastore.backup.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.testkit.storage.Seed;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs parts of {@link HistorySearch}. The whole search takes too long for each change. */
final class HistorySearchTest {
  private static void assertHolds(HistorySearch search, long historiesMin) {
    assertEquals(List.of(), search.report());
    assertTrue(search.histories >= historiesMin, search.histories + " histories");
  }

  @Test
  void theInvariantsHoldInAllHistoriesOfThreeEvents() {
    assertHolds(new HistorySearch().enumerate(3, 3, 1), 1000);
  }

  @Test
  @Tag("long")
  void theInvariantsHoldInAllHistoriesOfFourEvents() {
    assertHolds(new HistorySearch().enumerate(3, 4, 1), 40_000);
  }

  @Test
  @Tag("long")
  void theInvariantsHoldInRandomHistories() {
    assertHolds(new HistorySearch().draw(Seed.random("HistorySearchTest"), 1000, 5, 14), 14_000);
  }
}
