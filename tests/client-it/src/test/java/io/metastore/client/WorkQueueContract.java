package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Codec;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.WorkQueue;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

/** Contract of the work queue, for every kind of store. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
abstract class WorkQueueContract extends TransactionContract {
  private final String queueName = "/" + UUID.randomUUID();

  /** Opens another store, which the test closes. */
  abstract Metastore openAnother();

  private WorkQueue<Long> queue() {
    return store.queue(queueName, Codec.DECIMAL).withTtl(Duration.ofMinutes(2));
  }

  private static void assertTooLate(Executable acknowledgement) {
    assertEquals(
        ErrorCode.CONDITION_FAILED, assertThrows(RefusedException.class, acknowledgement).code());
  }

  private static Thread startAndSeeItWait(Runnable task) {
    Thread thread = Thread.ofPlatform().daemon().start(task);
    Await.until("the worker waits", () -> thread.getState() == Thread.State.TIMED_WAITING);
    return thread;
  }

  private static <T> FutureTask<WorkQueue.Item<T>> waitingWorker(WorkQueue<T> queue) {
    FutureTask<WorkQueue.Item<T>> take = new FutureTask<>(queue::take);
    startAndSeeItWait(take);
    return take;
  }

  @Test
  void itemsComeInTheirOrderAndStayUntilTheyAreAcknowledged() throws Exception {
    WorkQueue<Long> queue = queue();
    assertEquals(Optional.empty(), queue.poll(Duration.ZERO));
    LongStream.rangeClosed(1, 3).forEach(queue::offer);
    try (var first = queue.poll(Duration.ZERO).orElseThrow();
        var second = queue.take()) {
      assertEquals(List.of(1L, 2L), List.of(first.value(), second.value()));
      second.acknowledge();
      assertTooLate(second::acknowledge);
    }
    assertEquals(2, queue.size());
    List<Long> rest = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      try (var item = queue.poll(Duration.ZERO).orElseThrow()) {
        rest.add(item.value());
        item.acknowledge();
      }
    }
    assertEquals(List.of(1L, 3L), rest.stream().sorted().toList());
    assertEquals(0, store.range(Range.of(Keys.prefix(queueName))).count());
  }

  @Test
  void itemOfAWorkerWithoutItsLeaseGoesToAWaitingWorker() throws Exception {
    WorkQueue<Long> queue = queue();
    FutureTask<WorkQueue.Item<Long>> first = waitingWorker(queue);
    queue.offer(7L);
    try (var lost = first.get()) {
      FutureTask<WorkQueue.Item<Long>> second = waitingWorker(queue);
      Range claims = Range.of(Keys.prefix(queueName + "/queue/claims/"));
      store.revokeLease(store.range(claims).first().orElseThrow().lease());
      try (var returned = second.get()) {
        assertEquals(7, returned.value());
        assertTooLate(lost::acknowledge);
        assertTooLate(() -> store.transactWithoutResult(tx -> tx.acknowledge(lost)));
        assertEquals(1, queue.size());
        returned.acknowledge();
      }
    }
    assertEquals(0, queue.size());
  }

  @Test
  void transactionOffersAndAcknowledgesWithItsOtherWrites() throws Exception {
    WorkQueue<Long> queue = queue();
    WorkQueue<String> results = store.namespace(queueName).queue("/results", Codec.TEXT);
    store.transactWithoutResult(tx -> tx.offer(queue, 1L));
    try (var item = queue.take()) {
      assertThrows(
          ArithmeticException.class,
          () ->
              store.transactWithoutResult(
                  tx -> {
                    tx.acknowledge(item);
                    tx.offer(results, "never");
                    throw new ArithmeticException();
                  }));
      assertEquals(List.of(1L, 0L), List.of(queue.size(), results.size()));
      store.transactWithoutResult(
          tx -> {
            tx.acknowledge(item);
            tx.offer(results, "done");
          });
    }
    assertEquals(0, queue.size());
    try (var result = results.take()) {
      assertEquals("done", result.value());
    }
  }

  @Test
  void undecodableItemCanBeAcknowledged() throws Exception {
    store.queue(queueName, Codec.TEXT).offer("no number");
    try (var item = queue().take()) {
      assertEquals(
          ErrorCode.UNDECODABLE_VALUE, assertThrows(RefusedException.class, item::value).code());
      item.acknowledge();
    }
    assertEquals(0, queue().size());
  }

  @Test
  void waitingWorkerEndsWithAnInterruptOrWithItsStore() {
    FutureTask<WorkQueue.Item<Long>> interrupted = new FutureTask<>(queue()::take);
    startAndSeeItWait(interrupted).interrupt();
    assertInstanceOf(
        InterruptedException.class,
        assertThrows(ExecutionException.class, interrupted::get).getCause());

    Metastore another = openAnother();
    WorkQueue<Long> queue = another.queue(queueName, Codec.DECIMAL);
    List<FutureTask<?>> workers = List.of(waitingWorker(queue), waitingWorker(queue));
    another.close();
    for (FutureTask<?> stopped : workers) {
      Throwable failure = assertThrows(ExecutionException.class, stopped::get).getCause();
      assertEquals(ErrorCode.STOPPED, assertInstanceOf(RefusedException.class, failure).code());
    }
  }

  @Test
  @Tag("long")
  void longQueueKeepsItsOrder() throws Exception {
    WorkQueue<Long> queue = queue();
    // The watch is open, so the items first arrive as events, and later by reads.
    assertEquals(Optional.empty(), queue.poll(Duration.ZERO));
    store.transactWithoutResult(tx -> LongStream.range(0, 3200).forEach(n -> tx.offer(queue, n)));
    for (long hundred = 0; hundred < 3200; hundred += 100) {
      List<WorkQueue.Item<Long>> items = new ArrayList<>();
      for (long number = hundred; number < hundred + 100; number++) {
        items.add(queue.take());
        assertEquals(number, items.getLast().value());
      }
      store.transactWithoutResult(tx -> items.forEach(tx::acknowledge));
      assertTooLate(() -> store.transactWithoutResult(tx -> items.forEach(tx::acknowledge)));
    }
    assertTrue(queue.poll(Duration.ZERO).isEmpty());
  }
}
