package io.metastore.raft.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.core.fair.Flow;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Each element is its own size in bytes. */
final class FairBatchesTest {
  private static final int KIB = 1 << 10;

  private StageQueue<Integer> queue =
      new StageQueue<>(10_000, size -> size, Long.MAX_VALUE, () -> {});

  private boolean add(Object caller, int connection, int bytes) {
    return queue.offer(bytes, new Flow(caller, connection), false) == StageQueue.Offer.ACCEPTED;
  }

  private List<Integer> take() {
    var batch = queue.pollBatch();
    batch.ifPresent(taken -> taken.answered().complete(null));
    return batch.map(StageQueue.Batch::elements).orElse(List.of());
  }

  @Test
  void aSmallElementPassesTheLargeOnesOfManyCallers() {
    for (int caller = 0; caller < 300; caller++) {
      add(caller, 0, 2000 * KIB);
    }
    for (int round = 0; round < 100; round++) {
      assertEquals(List.of(2000 * KIB), take());
      add("quiet", 0, 1);
      assertEquals(List.of(1), take());
    }
  }

  @Test
  void batchesAreShortOnlyWhileALightConnectionSharesTheQueue() {
    int large = (int) StageQueue.SHORT_BYTES;
    for (int connection = 0; connection < 100; connection++) {
      add("pool", connection, large);
    }
    assertEquals(8, take().size());
    add("quiet", 0, 1);
    assertEquals(List.of(1, large), take());
    for (int batch = 1; batch < StageQueue.SHORT_BATCHES; batch++) {
      assertEquals(1, take().size());
    }
    assertEquals(8, take().size());
  }

  @Test
  void aShortBatchHasFewSmallElementsOfOneConnection() {
    IntStream.range(0, 1000).forEach(i -> add("greedy", 0, 10));
    add("quiet", 0, 1);
    assertEquals(1 + StageQueue.SHORT_COUNT, take().size());
  }

  @Test
  void aFullQueueHasAQuarterMoreForOthers() {
    queue = new StageQueue<>(1000, size -> size, 100, () -> {});
    assertTrue(add("greedy", 0, 100));
    assertFalse(add("greedy", 0, 1));
    assertEquals(11, IntStream.range(1, 100).filter(i -> add("greedy", i, 1)).count());
    assertEquals(13, IntStream.range(1, 100).filter(i -> add(i, 0, 1)).count());
  }

  @Test
  void randomElementsLeaveOnceInTheirOwnersOrderAndWithinTheLimits() {
    Random random = new Random(84);
    List<Integer> waiting = new ArrayList<>();
    for (int step = 0; step < 2000; step++) {
      for (int i = random.nextInt(8); i > 0; i--) {
        int element = random.nextInt(1 << random.nextInt(22));
        add(element % 7 / 3, element % 7, element);
        waiting.add(element);
      }
      List<Integer> batch = take();
      assertEquals(waiting.isEmpty(), batch.isEmpty());
      assertTrue(batch.size() == 1 || sum(batch) <= StageQueue.BYTES_MAX);
      for (Integer element : batch) {
        assertEquals(
            waiting.stream().filter(other -> other % 7 == element % 7).findFirst().orElseThrow(),
            element);
        waiting.remove(/* index */ waiting.indexOf(element));
      }
      assertEquals(sum(waiting), queue.backlog("").bytes());
      assertEquals(waiting.size(), queue.waiting().size());
    }
  }

  private static long sum(List<Integer> elements) {
    return elements.stream().mapToLong(element -> element).sum();
  }
}
