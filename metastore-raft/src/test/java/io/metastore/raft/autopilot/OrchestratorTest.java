package io.metastore.raft.autopilot;

import io.metastore.testkit.storage.Seed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs random schedules of the {@link Orchestrator}. */
final class OrchestratorTest {
  @Test
  void theStoreIsNeverLostSplitOrStranded() {
    play(20);
  }

  @Test
  @Tag("long")
  void theStoreIsNeverLostSplitOrStrandedInManySchedules() {
    play(Integer.getInteger("metastore.orchestrator.schedules", 200));
  }

  @Test
  void withKeptDisksAndMinVotersTheClusterIsAsGoodAsAFixedList() {
    playWithKeptDisks(10);
  }

  @Test
  @Tag("long")
  void withKeptDisksAndMinVotersTheClusterIsAsGoodAsAFixedListInManySchedules() {
    playWithKeptDisks(Integer.getInteger("metastore.orchestrator.schedules", 200) / 2);
  }

  @Test
  void afterOrderlyStopsNewInstancesServeTheData() {
    playOrderlyStops(10);
  }

  @Test
  @Tag("long")
  void afterOrderlyStopsNewInstancesServeTheDataInManySchedules() {
    playOrderlyStops(Integer.getInteger("metastore.orchestrator.schedules", 200) / 4);
  }

  @Test
  void twoCrashingInstancesDoNotOutvoteTwoProvenOnes() {
    new Orchestrator(-1788461665717363111L).play();
  }

  private static void playOrderlyStops(int schedules) {
    for (long seed : Seed.random("OrchestratorTest").longs(schedules).toArray()) {
      new OrderlyStops(seed, /* mayShrink= */ false).play();
      new OrderlyStops(seed, /* mayShrink= */ true).play();
    }
  }

  private static void playWithKeptDisks(int schedules) {
    Seed.random("OrchestratorTest")
        .longs(schedules)
        .forEach(seed -> new Orchestrator(seed, /* mayShrink= */ false).playWithKeptDisks());
  }

  private static void play(int schedules) {
    Seed.random("OrchestratorTest").longs(schedules).forEach(seed -> new Orchestrator(seed).play());
  }
}
