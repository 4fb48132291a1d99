package io.metastore.core.fair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.memory.MemoryPool;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The order in which calls of different sizes get their places. */
final class PlacesTest {
  private final MemoryPool pool = MemoryPool.of(20);
  private final Places places = new Places(pool, 4);

  private Places.Place request(int bytes) {
    return places.request(new Flow(new Object(), ""), bytes);
  }

  @Test
  void aPoolOfConnectionsLeavesAPlaceToOthers() {
    for (int i = 0; i < 100; i++) {
      var unused = places.request(new Flow("pool", i), 4);
    }
    assertEquals(16, pool.bytes());
    assertTrue(request(4).granted().isDone());
  }

  @Test
  void othersUseAllTheRoomThatAWaitingPoolLeaves() {
    Places many = new Places(MemoryPool.of(32), 1);
    for (int i = 0; i < 100; i++) {
      var unused = many.request(new Flow("pool", i), 1);
    }
    for (int other = 0; other < 4; other++) {
      assertTrue(many.request(new Flow(other, ""), 1).granted().isDone(), "caller " + other);
    }
  }

  @Test
  void aLargeCallNeitherStopsSmallOnesNorStarvesBehindThem() {
    var slow = request(10);
    var large = request(25);
    for (int i = 0; i < 1000; i++) {
      try (var small = request(4)) {
        assertTrue(small.granted().isDone());
      }
    }
    var running = request(4);
    var next = request(4);
    slow.close();
    running.close();
    assertEquals(List.of(25L, 0L), List.of(large.heldBytes(), next.heldBytes()));
    next.close();
    large.close();
    assertTrue(next.granted().isCompletedExceptionally());
    assertEquals(0, pool.bytes());
  }

  @Test
  void aLargeCallGetsThePlacesThatAGreedyConnectionLoses() {
    var greedy =
        Stream.generate(() -> places.request(new Flow("greedy", ""), 4)).limit(20).toList();
    var large = request(20);
    greedy.subList(0, 4).forEach(Places.Place::close);
    assertEquals(20, large.heldBytes());
  }
}
