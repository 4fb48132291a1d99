package io.metastore.raft.autopilot;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.raft.autopilot.MemberPolicy.Fitness;
import org.junit.jupiter.api.Test;

/** How long the leader waits for a member. */
final class OutagesTest {
  private final Outages outages = new Outages(ofSeconds(1), ofSeconds(15));

  @Test
  void aNewMemberKeepsItsLongerTimeUntilItsFirstAnswer() {
    assertEquals(Fitness.BEHIND, outages.extend(1, ofSeconds(20), /* called= */ false));
    assertEquals(Fitness.BEHIND, outages.extend(1, ofSeconds(1), /* called= */ true));
    outages.end(1);
    assertEquals(Fitness.SILENT, outages.extend(1, ofSeconds(15), /* called= */ true));
    assertEquals(Fitness.GONE, outages.extend(1, ofSeconds(1), /* called= */ true));
    assertEquals(Fitness.GONE, outages.extend(2, ofSeconds(61), /* called= */ false));
  }
}
