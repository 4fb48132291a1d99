package io.metastore.core.fair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

/** Callers take places out of 1600, one at a time, as long as they leave their room. */
final class HoldingsTest {
  private final Holdings holdings = new Holdings();
  private long free = 1600;

  private boolean takes(Flow flow) {
    boolean fits = 1 + holdings.spared(flow) <= free;
    if (fits) {
      holdings.add(flow, 1);
      free--;
    }
    return fits;
  }

  private void flood(IntFunction<Flow> flows) {
    for (int i = 0; i < 2000; i++) {
      takes(flows.apply(i));
    }
  }

  @Test
  void aUserLeavesRoomOnAnyNumberOfHosts() {
    flood(i -> new Flow("neighbour", i, 0));
    assertEquals(1600.0 / 17, (double) free, 1);
  }

  @Test
  void aGreedyCallerLeavesRoomToAnotherHostOfItsUser() {
    flood(i -> new Flow("shop", "greedy", i));
    assertEquals(1600.0 / 9, (double) free, 2);
    assertTrue(takes(new Flow("shop", "quiet", 0)));
  }
}
