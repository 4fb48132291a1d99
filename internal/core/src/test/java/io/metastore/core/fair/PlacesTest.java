package io.metastore.core.fair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.memory.MemoryPool;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The order in which calls of different sizes get their places. */
final class PlacesTest {
  private final MemoryPool pool = MemoryPool.of(20);
  private final MemoryPool lender = MemoryPool.of(100);
  private final Places places = new Places(pool, lender, 4);

  private Places.Place request(int bytes) {
    return places.request(new Flow(new Object(), ""), bytes);
  }

  @Test
  void aPoolOfConnectionsLeavesAPlaceToOthers() {
    for (int i = 0; i < 100; i++) {
      var _ = places.request(new Flow("pool", i), 4);
    }
    assertEquals(16, pool.bytes());
    assertTrue(request(4).granted().isDone());
  }

  @ParameterizedTest
  @CsvSource({"8, 4", "24, 4", "128, 4", "20, 10", "128, 20"})
  void aConnectionWithoutAPlaceWaitsOnlyIfNoneIsFree(int poolBytes, int bytes) {
    MemoryPool own = MemoryPool.of(poolBytes);
    Places shared = new Places(own, lender, 4);
    var alike =
        Stream.generate(() -> shared.request(new Flow("proxy", new Object()), bytes))
            .limit(50)
            .toList();
    assertEquals(poolBytes / bytes, alike.stream().filter(one -> one.heldBytes() > 0).count());
    assertEquals(poolBytes - poolBytes % bytes, own.bytes() + lender.bytes());
    try (var other = shared.request(new Flow("other", ""), 4)) {
      assertTrue(other.granted().isDone());
    }
    alike.forEach(Places.Place::close);
    assertEquals(List.of(0L, 0L), List.of(own.bytes(), lender.bytes()));
  }

  @Test
  void onlyAFirstPlaceIsBorrowedAndOnlyFromALenderWithRoom() {
    for (int i = 0; i < 10; i++) {
      var _ = places.request(new Flow("proxy", "greedy"), 4);
    }
    assertEquals(0, lender.bytes());
    lender.add(93);
    var alike = places.request(new Flow("proxy", "modest"), 4);
    assertFalse(alike.granted().isDone());
    lender.add(-1);
    places.grant();
    assertTrue(alike.granted().isDone());
  }

  @Test
  void othersUseAllTheRoomThatAWaitingPoolLeaves() {
    Places many = new Places(MemoryPool.of(32), lender, 1);
    for (int i = 0; i < 100; i++) {
      var _ = many.request(new Flow("pool", i), 1);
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
