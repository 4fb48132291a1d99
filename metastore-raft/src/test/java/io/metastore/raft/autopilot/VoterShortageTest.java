package io.metastore.raft.autopilot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.api.AutoCluster;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

final class VoterShortageTest {
  private final AutoCluster settings = AutoCluster.of("test", List.of("peers:1"));

  private static int missing(AutoCluster settings, int... counts) {
    VoterShortage shortage = new VoterShortage(settings, "a");
    Arrays.stream(counts).forEach(shortage::count);
    return shortage.missing();
  }

  @Test
  void aClusterThatHasShrunkLacksVotersAlsoAfterARestart() {
    assertEquals(2, missing(settings, 3, 1));
    assertEquals(2, missing(settings, 1));
    assertEquals(2, missing(settings.withVoters(5).withMinVoters(3), 5, 3));
    assertEquals(0, missing(settings, 1, 4));
  }

  @Test
  void aClusterThatWasFoundedSmallLacksNoneUntilItHasHadThree() {
    assertEquals(0, missing(settings.withFounders(1), 1, 2, 1));
    assertEquals(2, missing(settings.withFounders(1), 1, 3, 1));
    assertEquals(2, missing(settings.withFounders(1).withMinVoters(3), 1));
  }

  @Test
  void aMinimumOfOneOrTwoAcceptsThatSize() {
    assertEquals(0, missing(settings.withMinVoters(1), 3, 1));
    assertEquals(0, missing(settings.withMinVoters(2), 3, 2));
    assertEquals(1, missing(settings.withMinVoters(2), 1));
  }
}
