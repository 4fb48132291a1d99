package io.metastore.core.fair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each item is the name of its caller and of its connection. */
final class FairQueueTest {
  private final FairQueue<Flow> queue = new FairQueue<>();

  private void add(String caller, int connection, int count) {
    Flow flow = new Flow(caller, connection);
    for (int i = 0; i < count; i++) {
      queue.add(flow, flow, 10);
    }
  }

  private Flow next() {
    var first = Objects.requireNonNull(queue.peek());
    assertTrue(queue.take(first));
    return first.item();
  }

  private long served(String caller, int connection, int among) {
    return Stream.generate(this::next)
        .limit(among)
        .filter(new Flow(caller, connection)::equals)
        .count();
  }

  @Test
  void aHundredConnectionsGetNoMoreThanOne() {
    for (int i = 0; i < 100; i++) {
      add("pool", i, 10);
    }
    add("single", 0, 1000);
    assertEquals(100, served("single", 0, 200));
  }

  @Test
  void connectionsOfOneCallerShareItsPart() {
    add("same", 0, 1000);
    add("same", 1, 100);
    add("other", 0, 1000);
    assertEquals(50, served("same", 1, 200));
  }

  @Test
  void aNewcomerHasSavedNothingUp() {
    add("old", 0, 1000);
    assertEquals(500, served("old", 0, 500));
    add("new", 0, 1000);
    assertEquals(50, served("new", 0, 100));
  }

  @Test
  void measuredWorkCountsAlsoForACallerWithOneItemAtATime() {
    add("cheap", 0, 2000);
    add("dear", 0, 1);
    int dear = 0;
    for (int i = 0; i < 1100; i++) {
      Flow flow = next();
      if (flow.caller().equals("dear")) {
        dear++;
        queue.charge(flow, 90);
        add("dear", 0, 1);
      }
    }
    assertEquals(100, dear, 2);
  }

  @Test
  void newcomersWithoutEndStarveNobody() {
    Flow large = new Flow("large", 0);
    queue.add(large, large, 1000);
    int passed = 0;
    do {
      add("new" + passed, 0, 1);
      assertTrue(++passed < 210);
    } while (!next().equals(large));
  }
}
