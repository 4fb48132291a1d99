package io.metastore.raft.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Each element is its own size in bytes. */
final class FairQueueTest {
  private final FairQueue<Integer> queue = new FairQueue<>(element -> element);

  @Test
  void smallElementJoinsTheNextBatchBehindManyOwnersOfLargeOnes() {
    for (int owner = 0; owner < 300; owner++) {
      queue.add(owner, 40);
    }
    queue.add("quiet", 1);
    assertEquals(List.of(40, 40, 1), queue.take(10, 100));
  }

  @Test
  void elementThatWasPassedIsFirstInTheNextBatch() {
    queue.add("small", 1);
    queue.add("large", 500);
    queue.add("small", 2);
    queue.add("small", 3);
    assertEquals(List.of(1, 2), queue.take(2, 100));
    assertEquals(List.of(500), queue.take(2, 100));
    assertEquals(List.of(3), queue.take(2, 100));
  }

  @Test
  void smallElementWaitsForOnlyOneThatIsLargerThanABatch() {
    for (int owner = 0; owner < 3; owner++) {
      queue.add(owner, 500 + owner);
    }
    queue.add("quiet", 1);
    assertEquals(List.of(500), queue.take(10, 100));
    assertEquals(List.of(1), queue.take(10, 100));
    queue.add("quiet", 2);
    assertEquals(List.of(501), queue.take(10, 100));
  }

  @Test
  void batchesAreShortOnlyWhileALightOwnerSharesTheQueue() {
    int large = (int) FairQueue.SHARE_BYTES;
    for (int i = 0; i < 100; i++) {
      queue.add("one", large);
      queue.add("other", large);
    }
    assertEquals(8, queue.take(8, Long.MAX_VALUE).size());
    queue.add("quiet", 1);
    assertEquals(List.of(large, large, 1), queue.take(8, Long.MAX_VALUE));
    for (int batch = 1; batch < FairQueue.SHARED_BATCHES; batch++) {
      assertEquals(2, queue.take(8, Long.MAX_VALUE).size());
    }
    assertEquals(8, queue.take(8, Long.MAX_VALUE).size());
    queue.add("quiet", 1);
    assertEquals(queue.elements(), queue.drain());
    assertTrue(queue.isEmpty());
  }

  @Test
  void fullQueueGivesOthersTheirShareUpToTwiceItsLimits() {
    queue.add("greedy", 100);
    assertFalse(queue.hasRoom("greedy", 1, 10, 100));
    queue.add("second", 40);
    assertTrue(queue.hasRoom("second", 10, 10, 100));
    assertFalse(queue.hasRoom("second", 11, 10, 100));
    assertTrue(queue.hasRoom("third", 60, 10, 100));
    assertFalse(queue.hasRoom("third", 62, 10, 100));
    assertFalse(queue.hasRoom("third", 1, 1, 100));
  }

  @Test
  void randomElementsLeaveOnceInTheirOwnersOrderAndWithinTheLimits() {
    Random random = new Random(84);
    List<Integer> waiting = new ArrayList<>();
    for (int step = 0; step < 2000; step++) {
      for (int i = random.nextInt(4); i > 0; i--) {
        int element = random.nextInt(1 << random.nextInt(19));
        queue.add(element % 7, element);
        waiting.add(element);
      }
      List<Integer> batch = queue.take(4, 200_000);
      assertEquals(waiting.isEmpty(), batch.isEmpty());
      assertTrue(batch.size() == 1 || (batch.size() <= 4 && sum(batch) <= 200_000));
      for (Integer element : batch) {
        assertEquals(
            waiting.stream().filter(other -> other % 7 == element % 7).findFirst().orElseThrow(),
            element);
        waiting.remove(/* index */ waiting.indexOf(element));
      }
      assertEquals(sum(waiting), queue.bytes());
      assertEquals(waiting.size(), queue.elements().size());
    }
  }

  private static long sum(List<Integer> elements) {
    return elements.stream().mapToLong(element -> element).sum();
  }
}
