package io.metastore.api.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.memory.MemoryShare.Area;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the plan that the manual states, and the pools that keep to it. */
final class MemoryBudgetTest {
  private static final long MIB = 1 << 20;
  private static final long SMALLEST_SERVER_HEAP = 153 * MIB;

  private final MemoryBudget budget = new MemoryBudget(128 * MIB);
  private final MemoryPool common = budget.pool(MemoryShare.COMMON_HEAP);

  private static long planned(Area area, long bytes) {
    return Arrays.stream(MemoryShare.values())
        .filter(share -> share.area() == area)
        .mapToLong(share -> share.own(bytes))
        .sum();
  }

  @ParameterizedTest
  @ValueSource(longs = {MemoryBudget.BYTES_MIN, SMALLEST_SERVER_HEAP, 1L << 30, 1L << 40})
  void thePartsLeaveAQuarterOfTheHeapAndHalfOfTheBuffers(long bytes) {
    assertTrue(planned(Area.HEAP, bytes) <= bytes / 4 * 3);
    assertTrue(planned(Area.NETWORK, bytes) <= bytes / 2);
  }

  @Test
  void aShareWithoutAPoolHasAPartForItsWholeLimit() {
    List<MemoryShare> larger =
        Arrays.stream(MemoryShare.values())
            .filter(share -> share.poolName() == null)
            .filter(share -> share.total(budget.bytes()) > share.own(budget.bytes()))
            .toList();
    assertEquals(List.of(MemoryShare.PROPOSALS, MemoryShare.REPLY), larger, "counted elsewhere");
  }

  @Test
  void theLargestRequestOfTheSmallestServerNeedsNoLoan() {
    for (MemoryShare share : List.of(MemoryShare.REQUESTS, MemoryShare.MESSAGES)) {
      MemoryPool pool =
          new MemoryPool("", share.own(SMALLEST_SERVER_HEAP), 32 * MIB, MemoryPool.of(0));
      assertTrue(new Reservation(pool).tryResize(6 * MIB), share::toString);
    }
  }

  @Test
  void eachPoolAloneReachesItsLimit() {
    for (MemoryPool pool : budget.pools()) {
      assertTrue(pool.tryAdd(pool.bytesMax()), pool.name());
      assertFalse(pool.tryAdd(1), pool.name());
      pool.add(-pool.bytesMax());
    }
  }

  @Test
  void poolsThatFillAtTheSameTimeGetTheirPartsAndNoMoreThanThePlan() {
    List<MemoryShare> shares =
        Arrays.stream(MemoryShare.values())
            .filter(share -> share.area() == Area.HEAP && share.poolName() != null)
            .skip(1)
            .toList();
    // The connections first use up what they may take beyond the budget.
    MemoryPool connections = budget.pool(MemoryShare.CONNECTIONS);
    long beyond = connections.bytesMax() - budget.bytes(MemoryShare.CONNECTIONS);
    connections.add(beyond);
    IntStream.range(0, 200_000)
        .parallel()
        .forEach(i -> budget.pool(shares.get(i % shares.size())).tryAdd(4096));
    long borrowed = 0;
    for (MemoryShare share : shares) {
      long loan = budget.pool(share).bytes() - share.own(budget.bytes());
      assertTrue(loan >= 0, share::toString);
      borrowed += loan;
    }
    assertEquals(borrowed - beyond, common.bytes());
    assertTrue(borrowed - beyond <= common.bytesMax());
    shares.stream().map(budget::pool).forEach(pool -> pool.add(-pool.bytes()));
    assertEquals(0, common.bytes());
  }

  @Test
  void whatCannotBeRefusedBorrowsOnlyUpToTheLimitOfItsPool() {
    budget.pool(MemoryShare.WATCH_EVENTS).add(1000 * MIB);
    assertEquals(15 * MIB, common.bytes());
    assertEquals(33 * MIB, budget.pool(MemoryShare.CALLS).capacity());
  }

  @Test
  void largeReservationsLeaveRoomForSmallOnesAndTinyOnesAreFree() {
    common.add(common.bytesMax());
    MemoryPool messages = budget.pool(MemoryShare.MESSAGES);
    Reservation large = new Reservation(messages);
    assertFalse(large.tryResize(6 * MIB));
    assertTrue(large.tryResize(5 * MIB));
    for (int i = 0; i < 16; i++) {
      assertTrue(new Reservation(messages).tryResize(64 << 10));
    }
    assertFalse(new Reservation(messages).tryResize(4096));
    assertTrue(new Reservation(messages).tryResize(4095));
    large.close();
    large.resize(MIB);
    large.close();
    assertEquals(MIB, messages.bytes());
  }

  @Test
  void aSmallBudgetAllowsAsManyConnectionsAsTheWholeHeap() {
    MemoryBudget small = new MemoryBudget(MemoryBudget.BYTES_MIN);
    MemoryPool connections = small.pool(MemoryShare.CONNECTIONS);
    assertEquals(MemoryBudget.ofHeap().bytes(MemoryShare.CONNECTIONS), connections.capacity());
    assertTrue(connections.tryAdd(3000 * (11L << 10)));
    assertEquals(0, small.pool(MemoryShare.COMMON_HEAP).bytes(), "the calls keep their memory");
  }

  @Test
  void theLogLineAddsThePartsUp() {
    assertEquals(
        "common-network 40 + requests 8 + unsent-replies 4 + untaken-responses 4 = 56",
        budget.describe(Area.NETWORK));
  }

  @Test
  void cachesStopGrowingWithTheBudget() {
    long large = 64L << 30;
    assertEquals(64 << 20, MemoryShare.RECORD_CACHE.of(large));
    assertEquals(32 << 20, MemoryShare.LOG_CACHE.of(large));
    assertEquals(32 << 20, MemoryShare.SNAPSHOT_SORT.of(large));
    assertEquals(256 << 20, MemoryShare.ENGINE.of(large));
    assertEquals(8L << 30, MemoryShare.PROPOSALS.of(large));
  }
}
