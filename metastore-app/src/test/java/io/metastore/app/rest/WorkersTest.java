package io.metastore.app.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metastore.api.memory.MemoryBudget;
import io.metastore.core.fair.Flow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Requests for browsing, whose threads run when the test says so. */
final class WorkersTest {
  @Test
  void aCallerWithManyConnectionsLeavesPlacesToOthers() {
    List<Runnable> started = new ArrayList<>();
    Workers workers = new Workers(started::add, Duration.ZERO, new MemoryBudget(256 << 20));
    assertThrows(
        ProblemException.class,
        () -> {
          for (int i = 0; i < 40; i++) {
            var _ = workers.start(new Flow("pool", i), () -> "pool");
          }
        });
    var other = workers.start(new Flow("other", 0), () -> "served");
    started.getLast().run();
    assertEquals("served", other.getNow("waits"));
  }
}
