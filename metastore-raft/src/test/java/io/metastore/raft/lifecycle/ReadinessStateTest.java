package io.metastore.raft.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.raft.lifecycle.ReadinessState.Need;
import io.metastore.raft.lifecycle.ReadinessState.OwnStore;
import io.metastore.raft.options.TuningOptions;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The state with the default timeouts, on a clock that the test moves. */
final class ReadinessStateTest {
  private long nanos;
  private boolean leaderKnown = true;
  private ReadinessState state = starting(/* replica= */ true);

  private ReadinessState starting(boolean replica) {
    return ReadinessState.starting(
        new ReadinessState.Member(replica, TuningOptions.DEFAULTS, () -> leaderKnown, () -> nanos));
  }

  private void assertMeets(Need... needs) {
    assertEquals(List.of(needs), Stream.of(Need.values()).filter(state::meets).toList());
  }

  private void elapse(long millis) {
    nanos += Duration.ofMillis(millis).toNanos();
  }

  private void passBarrierIn(long millis) {
    long began = nanos;
    elapse(millis);
    state = state.barrierPassed(began);
  }

  @Test
  void aReplicaThatKeepsUpHasNoLag() {
    for (int i = 0; i < 10; i++) {
      passBarrierIn(10);
      elapse(990);
      assertEquals(Duration.ZERO, state.replicaLag());
    }
  }

  @Test
  void aReplicaIsFarBehindAboveHalfTheRequestTimeout() {
    elapse(5500);
    assertEquals(Duration.ofMillis(3500), state.replicaLag());
    assertFalse(state.isFarBehind());
    elapse(1);
    assertTrue(state.isFarBehind());
  }

  @Test
  void aSlowReplicaKeepsItsState() {
    passBarrierIn(1500);
    passBarrierIn(1500);
    assertFalse(state.isFarBehind());
    elapse(6000);
    passBarrierIn(1500);
    passBarrierIn(1500);
    assertTrue(state.isFarBehind());
    passBarrierIn(1000);
    assertFalse(state.isFarBehind());
  }

  @Test
  void aBarrierFromBeforeAPauseDoesNotEndTheLag() {
    passBarrierIn(60_000);
    assertEquals(Duration.ofSeconds(58), state.replicaLag());
    assertTrue(state.isFarBehind());
    passBarrierIn(1);
    state = state.barrierPassed(0);
    assertEquals(Duration.ZERO, state.replicaLag());
    assertFalse(state.isFarBehind());
  }

  @Test
  void aReplicaIsCutOffOnlyIfItIsFarBehindAndHearsNoLeader() {
    elapse(60_000);
    assertFalse(state.isCutOff());
    leaderKnown = false;
    assertTrue(state.isCutOff());
    passBarrierIn(1);
    assertFalse(state.isCutOff());
  }

  @Test
  void otherMembersHaveNoLag() {
    ReadinessState voter = starting(/* replica= */ false);
    elapse(60_000);
    assertEquals(Duration.ZERO, voter.replicaLag());
    assertFalse(voter.isFarBehind());
  }

  @Test
  void onlyAPromptBarrierEndsTheCatchingUp() {
    passBarrierIn(1001);
    assertTrue(state.isCurrent() && !state.isInStep());
    passBarrierIn(1000);
    passBarrierIn(3000);
    assertTrue(state.isInStep(), "a heavy load is no reason");
    assertFalse(state.fellBehind().isInStep());
    assertFalse(state.barrierFailed().isInStep());
    assertTrue(state.barrierFailed().isCurrent());
  }

  @Test
  void aBarrierFromBeforeTheRequestForASnapshotAuthorisesNobody() {
    elapse(1);
    state = state.fellBehind().barrierPassed(0).barrierFailed();
    assertMeets(Need.SERIALIZABLE_READ);
    passBarrierIn(1);
    assertMeets(Need.values());
  }

  @Test
  void withoutALeaderClientsNeedMoreThanAProgram() {
    leaderKnown = false;
    assertMeets();
    state = state.with(new OwnStore(true, false, false));
    assertMeets(Need.SERIALIZABLE_READ);
    state = state.with(new OwnStore(true, true, false));
    assertMeets(Need.SERIALIZABLE_READ, Need.WATCH_FROM_NOW);
    state = state.with(new OwnStore(true, true, true));
    assertMeets(Need.AUTHORISATION, Need.SERIALIZABLE_READ, Need.WATCH_FROM_NOW);
    assertFalse(state.fellBehind().meets(Need.AUTHORISATION));
    leaderKnown = true;
    assertMeets(Need.SERIALIZABLE_READ);
  }

  @Test
  void aReplicaThatIsFarBehindHoldsBackEitherNewWatchesOrWrites() {
    passBarrierIn(1);
    elapse(60_000);
    assertMeets(Need.AUTHORISATION, Need.SERIALIZABLE_READ, Need.LEADER);
    leaderKnown = false;
    assertMeets(Need.AUTHORISATION, Need.SERIALIZABLE_READ, Need.WATCH_FROM_NOW);
  }

  @Test
  void onlyTheTimeWithALeaderCountsAsLag() {
    leaderKnown = false;
    state = starting(/* replica= */ false).barrierWaits();
    elapse(60_000);
    state = state.barrierWaits();
    leaderKnown = true;
    elapse(3500);
    state = state.barrierFailed().barrierWaits();
    assertFalse(state.isLagging());
    elapse(1);
    assertTrue(state.isLagging());
    passBarrierIn(1);
    assertFalse(state.isLagging());
  }
}
