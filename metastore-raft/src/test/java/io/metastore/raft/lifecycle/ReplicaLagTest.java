package io.metastore.raft.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.raft.options.TuningOptions;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The lag with the default timeouts, on a clock that the test moves. */
final class ReplicaLagTest {
  private long nanos;
  private boolean leaderKnown = true;
  private final ReplicaLag replica =
      new ReplicaLag(true, TuningOptions.DEFAULTS, () -> leaderKnown, () -> nanos);

  private void elapse(long millis) {
    nanos += Duration.ofMillis(millis).toNanos();
  }

  private void passBarrierIn(long millis) {
    long began = nanos;
    elapse(millis);
    replica.passed(began);
  }

  @Test
  void aReplicaThatKeepsUpHasNoLag() {
    for (int i = 0; i < 10; i++) {
      passBarrierIn(10);
      elapse(990);
      assertEquals(Duration.ZERO, replica.lag());
    }
  }

  @Test
  void aReplicaIsFarBehindAboveHalfTheRequestTimeout() {
    elapse(5500);
    assertEquals(Duration.ofMillis(3500), replica.lag());
    assertFalse(replica.isFarBehind());
    elapse(1);
    assertTrue(replica.isFarBehind());
  }

  @Test
  void aSlowReplicaKeepsItsState() {
    passBarrierIn(1500);
    passBarrierIn(1500);
    assertFalse(replica.isFarBehind());
    elapse(6000);
    passBarrierIn(1500);
    passBarrierIn(1500);
    assertTrue(replica.isFarBehind());
    passBarrierIn(1000);
    assertFalse(replica.isFarBehind());
  }

  @Test
  void aBarrierFromBeforeAPauseDoesNotEndTheLag() {
    passBarrierIn(60_000);
    assertEquals(Duration.ofSeconds(58), replica.lag());
    assertTrue(replica.isFarBehind());
    passBarrierIn(1);
    replica.passed(0);
    assertEquals(Duration.ZERO, replica.lag());
    assertFalse(replica.isFarBehind());
  }

  @Test
  void aReplicaIsCutOffOnlyIfItIsFarBehindAndHearsNoLeader() {
    elapse(60_000);
    assertFalse(replica.isCutOff());
    leaderKnown = false;
    assertTrue(replica.isCutOff());
    passBarrierIn(1);
    assertFalse(replica.isCutOff());
  }

  @Test
  void otherMembersHaveNoLag() {
    ReplicaLag voter = new ReplicaLag(false, TuningOptions.DEFAULTS, () -> false, () -> nanos);
    elapse(60_000);
    assertEquals(Duration.ZERO, voter.lag());
    assertFalse(voter.isFarBehind());
  }
}
