package io.metastore.raft.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.core.fair.Ticket;
import io.metastore.raft.log.StageQueue.Offer;
import io.metastore.testkit.storage.TestThreads;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A queue with the wake-up of its stage. Each element is its own size in bytes. */
@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class StageQueueTest {
  private static final int BATCH = (int) StageQueue.BYTES_MAX;

  private final Wakeup wakeup = new Wakeup(this::isDue);
  private volatile StageQueue<Integer> queue = queue(Long.MAX_VALUE);

  private StageQueue<Integer> queue(long bytesMax) {
    return new StageQueue<>(3, element -> element, bytesMax, wakeup::check);
  }

  private boolean isDue() {
    return queue.isReady() || queue.isClosed();
  }

  private List<Integer> take() throws InterruptedException {
    wakeup.await();
    Optional<StageQueue.Batch<Integer>> batch = queue.pollBatch();
    batch.ifPresent(taken -> taken.answered().complete(null));
    return batch.map(StageQueue.Batch::elements).orElse(List.of());
  }

  private void offer(int... elements) {
    for (int element : elements) {
      assertEquals(Offer.ACCEPTED, queue.offer(element));
    }
  }

  /** Starts a stage that takes one batch, and waits until it sleeps. */
  private CompletableFuture<List<Integer>> sleepingStage() {
    CompletableFuture<List<Integer>> taken = new CompletableFuture<>();
    Runnable stage =
        () -> {
          try {
            taken.complete(take());
          } catch (InterruptedException e) {
            taken.completeExceptionally(e);
          }
        };
    Thread thread = Thread.ofPlatform().daemon().start(stage);
    TestThreads.await("the stage sleeps", () -> thread.getState() == Thread.State.WAITING);
    return taken;
  }

  @Test
  void largeElementsFillABatchWithFewerBytesThanSmallOnes() {
    queue = new StageQueue<>(1000, element -> element, Long.MAX_VALUE, wakeup::check);
    offer(100 << 10, 100 << 10);
    assertFalse(queue.hasFullBatch());
    offer(100 << 10);
    assertTrue(queue.hasFullBatch());
    offer(1000, 1000);
    assertFalse(queue.hasFullBatch());
  }

  @Test
  void anOfferToAFullQueueIsRefused() throws Exception {
    offer(1, 2, 3);
    assertEquals(Offer.FULL, queue.offer(4));
    assertEquals(Optional.of(1), queue.poll());
    offer(5);
    assertEquals(Offer.ACCEPTED, queue.offer(6, Ticket.MEMBER.flow(), true));
    assertEquals(List.of(2, 3, 5, 6), take());
  }

  @Test
  void aBatchIsBoundedBySizeButHasOneElement() throws Exception {
    offer(2 * BATCH, BATCH - 1, 1);
    assertEquals(List.of(2 * BATCH), take());
    offer(1);
    assertEquals(List.of(BATCH - 1, 1), take());
    assertEquals(List.of(1), take());
  }

  @Test
  void whatWaitsIsBoundedBySizeButALargeElementComesInAlone() throws Exception {
    queue = queue(6);
    offer(50);
    assertEquals(Offer.FULL, queue.offer(1));
    assertEquals(List.of(50), take());
    offer(4);
    assertEquals(Offer.FULL, queue.offer(3));
    offer(2);
  }

  @Test
  void aClosedQueueTakesNothingAndHandsOutWhatIsLeft() throws Exception {
    offer(1, 2);
    queue.close();
    queue.close();
    assertEquals(Offer.CLOSED, queue.offer(3));
    assertEquals(Optional.of(1), queue.poll());
    assertEquals(List.of(2), queue.closeAndDrain());
    assertEquals(List.of(), take());
  }

  @Test
  void anElementAndTheCloseWakeTheStage() {
    CompletableFuture<List<Integer>> taken = sleepingStage();
    offer(1);
    assertEquals(List.of(1), taken.join());
    taken = sleepingStage();
    queue.close();
    assertEquals(List.of(), taken.join());
  }

  @Test
  void theEndOfAPauseWakesTheStage() {
    CompletableFuture<Void> resumed = new CompletableFuture<>();
    queue.pauseUntil(resumed);
    offer(1, 2);
    assertFalse(queue.isReady());
    CompletableFuture<List<Integer>> taken = sleepingStage();
    resumed.cancel(false);
    assertEquals(List.of(1, 2), taken.join());
  }

  @Test
  void anInterruptEndsAStageThatHasWork() {
    offer(1);
    Thread.currentThread().interrupt();
    assertThrows(InterruptedException.class, this::take);
    assertTrue(queue.isReady());
  }

  @Test
  @Tag("long")
  void writersAndACloseTogetherLoseNothingThatWasAccepted() throws Exception {
    for (int round = 0; round < 100; round++) {
      queue = new StageQueue<>(Integer.MAX_VALUE, element -> 1, Long.MAX_VALUE, wakeup::check);
      AtomicInteger accepted = new AtomicInteger();
      List<Integer> taken = new ArrayList<>();
      try (TestThreads threads = new TestThreads()) {
        for (int writer = 0; writer < 2; writer++) {
          threads.run(
              () -> {
                for (int i = 0; i < 200 && queue.offer(i) == Offer.ACCEPTED; i++) {
                  accepted.incrementAndGet();
                }
                return 0;
              });
        }
        while (!queue.isClosed() || queue.isReady()) {
          taken.addAll(take());
          if (taken.size() > 20) {
            queue.close();
          }
        }
        threads.join();
      }
      assertEquals(accepted.get(), taken.size());
    }
  }
}
