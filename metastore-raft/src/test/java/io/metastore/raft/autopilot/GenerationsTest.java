package io.metastore.raft.autopilot;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs random histories of {@link Generations}. */
final class GenerationsTest {
  @Test
  void oneClusterWritesAndOrderlyStopsLoseNothing() {
    Generations.search(3);
  }

  @Test
  @Tag("long")
  void oneClusterWritesAndOrderlyStopsLoseNothingInManyHistories() {
    Generations.search(Integer.getInteger("metastore.generations.histories", 200) / 4);
  }
}
