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

  private static void assertHoldsAfter(String... events) {
    assertHolds(new HistorySearch().replay(List.of(events)), events.length);
  }

  @Test
  void theInvariantsHoldInAllHistoriesOfThreeEvents() {
    assertHolds(new HistorySearch().enumerate(3, 3, 1), 1000);
  }

  @Test
  void noOlderSeriesStandsInBesideACopy() {
    assertHoldsAfter(
        "A is founded (FOLLOWER_FIRST)",
        "A has a gap (FOLLOWER_AHEAD)",
        "A has a gap (FOLLOWER_FIRST) and crashes after write 3",
        "B, for the clients, runs on a copy of A without 1 entries",
        "A6 is promoted");
    assertHoldsAfter(
        "A is founded",
        "A writes",
        "A has a gap",
        "A writes",
        "A1 is deleted",
        "B, for the clients, runs on a copy of A without 1 entries",
        "A2 is promoted",
        "B has a gap and crashes after write 1",
        "C, for the clients, restores revision 6 of B3",
        "B4 is promoted");
  }

  @Test
  void noParentStandsInIfItsCopyMayBeTheParent() {
    assertHoldsAfter(
        "A is founded",
        "A has a gap (FOLLOWER_FIRST)",
        "B, for the clients, begins empty (FOLLOWER_AHEAD) and crashes after write 4",
        "B idles while the others are silent",
        "C, a drill, runs on a copy of B without 0 entries",
        "B idles while the others are silent",
        "B4 is promoted",
        "C idles while the others are silent",
        "B has a gap (FOLLOWER_FIRST)",
        "B5 is deleted",
        "D, for the clients, runs on a copy of C without 1 entries",
        "E, for the clients, restores revision 4 of B8 (FOLLOWER_LATE) and crashes after write 3");
  }

  @Test
  void aDrillWaitsForAnOlderClusterThatHasACopy() {
    assertHoldsAfter(
        "A is founded",
        "A writes",
        "A has a gap (FOLLOWER_LATE) and crashes after write 1",
        "A has a gap",
        "B, for the clients, restores revision 7 of A3",
        "C, for the clients, restores revision 7 of A3",
        "D, a drill, restores revision 8 of C5 (FOLLOWER_LATE)",
        "E, a drill, runs on a copy of C without 1 entries",
        "C has a gap (FOLLOWER_FIRST)",
        "D idles while the others are silent");
  }

  @Test
  void aDisplacedClusterDoesNotHideInTheSeriesOfItsFollower() {
    assertHoldsAfter(
        "A is founded (FOLLOWER_LATE)",
        "A idles while the others are silent",
        "B, a drill, runs on a copy of A without 0 entries",
        "A idles while the others are silent",
        "A idles while the others are silent");
  }

  @Test
  void aTimeIsRefusedThatACopyOfAFormerMainLineHasToo() {
    assertHoldsAfter(
        "A is founded (FOLLOWER_AHEAD)",
        "B, for the clients, runs on a copy of A without 0 entries (FOLLOWER_AHEAD)",
        "A2 is promoted",
        "A has a gap (FOLLOWER_AHEAD)",
        "A has a gap",
        "C, a drill, restores revision 3 of A2 (FOLLOWER_LATE)",
        "B idles while the others are silent",
        "B has a gap (FOLLOWER_FIRST)",
        "D, for the clients, restores revision 5 of C6 (FOLLOWER_AHEAD)",
        "C idles while the others are silent",
        "E, a drill, restores revision 7 of A5",
        "D11 is promoted");
  }

  @Test
  void aTimeIsRefusedThatACopyOfARivalHasToo() {
    assertHoldsAfter(
        "A is founded and crashes after write 2",
        "A idles while the others are silent",
        "A has a gap",
        "A idles while the others are silent",
        "B, for the clients, restores revision 4 of A2",
        "B idles while the others are silent",
        "B3 is promoted",
        "C, a drill, runs on a copy of B without 0 entries",
        "B has a gap",
        "B3 is promoted",
        "B idles while the others are silent",
        "A idles while the others are silent");
  }

  @Test
  void anInterruptedPromotionSplitsNoCluster() {
    assertHoldsAfter(
        "A is founded (FOLLOWER_LATE) and crashes after write 6",
        "A1 is promoted",
        "B, for the clients, restores revision 3 of A1 (FOLLOWER_FIRST) and crashes after write 5",
        "B has a gap",
        "A1 is promoted",
        "B5 is promoted and crashes after write 2",
        "B writes",
        "B has a gap",
        "B idles while the others are silent",
        "A has a gap (FOLLOWER_AHEAD)",
        "A writes",
        "B5 is promoted");
  }

  @Test
  void noOlderSeriesStandsInForADeletedOne() {
    assertHoldsAfter(
        "A is founded",
        "B, a drill, begins empty",
        "A has a gap",
        "C, a drill, restores revision 4 of A3 (FOLLOWER_FIRST) and crashes after write 5",
        "B has a gap",
        "B6 is promoted",
        "C5 is deleted",
        "A3 is deleted",
        "C4 is promoted");
  }

  @Test
  void aCopyDoesNotPassForADeletedAncestor() {
    assertHoldsAfter(
        "A is founded",
        "B, for the clients, restores revision 2 of A1",
        "A1 is promoted",
        "C, a drill, runs on a copy of A without 1 entries",
        "D, a drill, begins empty",
        "E, a drill, begins empty (FOLLOWER_AHEAD)",
        "B2 is promoted",
        "D has a gap",
        "D7 is promoted",
        "B2 is promoted",
        "C3 is deleted",
        "E has a gap (FOLLOWER_AHEAD)",
        "A1 is deleted",
        "C writes");
  }

  @Test
  void thePromotionOfACopyDemotesTheDrillsOfItsOriginal() {
    assertHoldsAfter(
        "A is founded",
        "A has a gap and crashes after write 2",
        "A idles while the others are silent",
        "A has a gap",
        "A2 is deleted",
        "B, a drill, restores revision 5 of A3 and crashes after write 1",
        "B idles while the others are silent (FOLLOWER_LATE)",
        "C, for the clients, runs on a copy of A without 1 entries (FOLLOWER_LATE)",
        "D, a drill, restores revision 6 of C5 and crashes after write 1",
        "D idles while the others are silent (FOLLOWER_LATE)",
        "C5 is promoted");
  }

  @Test
  void aDeletedStrangerWithTheSameClusterIdChangesNothing() {
    assertHoldsAfter(
        "A is founded (FOLLOWER_AHEAD)",
        "A1 is deleted",
        "B, for the clients, begins empty (FOLLOWER_AHEAD)",
        "B4 is promoted",
        "A writes",
        "C, a drill, restores revision 3 of B4 (FOLLOWER_AHEAD) and crashes after write 5");
  }

  @Test
  void aDrillDoesNotTakeOverFromAClusterThatHasWrittenSince() {
    assertHoldsAfter(
        "A is founded",
        "B, a drill, restores revision 3 of A1",
        "A writes",
        "B writes",
        "A writes",
        "B idles while the others are silent");
  }

  @Test
  void anInterruptedPromotionLeavesARefusal() {
    assertHoldsAfter(
        "A is founded",
        "B, a drill, runs on a copy of A without 1 entries (FOLLOWER_FIRST)",
        "A writes",
        "C, a drill, restores revision 3 of B3 (FOLLOWER_FIRST)",
        "B3 is promoted and crashes after write 3");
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
