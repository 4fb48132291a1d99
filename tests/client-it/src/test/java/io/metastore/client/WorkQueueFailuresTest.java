package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Codec;
import io.metastore.api.Metastore;
import io.metastore.api.Put;
import io.metastore.api.TxnResult;
import io.metastore.api.WorkQueue;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.UnavailableException;
import io.metastore.testkit.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of the work queue with failures at chosen calls, and with workers of many programs. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class WorkQueueFailuresTest {
  @RegisterExtension static final SharedStore SHARED = new SharedStore();

  private final Metastore real = SHARED.store();
  private final ScriptedStore script = new ScriptedStore(real);

  private static WorkQueue<Long> queueOf(Metastore store) {
    return store.queue("/jobs", Codec.DECIMAL).withTtl(Duration.ofHours(1));
  }

  private static ScriptedStore.Step failing(ErrorCode code) {
    return call -> {
      throw MetastoreException.of(code);
    };
  }

  @Test
  void takeOutlastsAnOutageALostClaimAndALostAnswer() throws Exception {
    queueOf(real).offer(7L);
    script.next("txn", failing(ErrorCode.NO_LEADER));
    script.next("txn", Callable::call);
    script.next("txn", failing(ErrorCode.TIMEOUT));
    script.next(
        "txn",
        call -> {
          var _ = call.call();
          throw MetastoreException.of(ErrorCode.TIMEOUT);
        });
    try (var item = queueOf(script.store()).take()) {
      assertEquals(7, item.value());
      assertEquals(1, real.leases().size());
      item.acknowledge();
    }
  }

  @Test
  void pollDoesNotCallAnUnreachableQueueEmpty() {
    script.next("txn", failing(ErrorCode.NO_LEADER));
    assertThrows(UnavailableException.class, () -> queueOf(script.store()).poll(Duration.ZERO));
  }

  @Test
  void pollDoesNotWaitForTheReadsOfOtherWorkersDuringAnOutage() throws Exception {
    WorkQueue<Long> queue = queueOf(script.store());
    FutureTask<UnavailableException> second =
        new FutureTask<>(
            () -> assertThrows(UnavailableException.class, () -> queue.poll(Duration.ZERO)));
    script.next(
        "txn",
        call -> {
          script.next("timeout", _ -> Duration.ofMillis(1));
          Thread.ofPlatform().daemon().start(second);
          var _ = second.get(1, TimeUnit.MINUTES);
          return call.call();
        });
    assertTrue(queue.poll(Duration.ZERO).isEmpty());
  }

  @Test
  void claimFromBeforeARestoreHidesNoItem() throws Exception {
    queueOf(real).offer(7L);
    script.next("txn", Callable::call);
    // The answer has a revision that the restored store has not reached.
    script.next("txn", call -> new TxnResult(Long.MAX_VALUE / 2, false, List.of()));
    try (var item = queueOf(script.store()).poll(Duration.ZERO).orElseThrow()) {
      assertEquals(7, item.value());
    }
  }

  @Test
  void revokedSpareLeaseCostsNoItem() throws Exception {
    WorkQueue<Long> queue = queueOf(real);
    for (long number = 0; number < 2; number++) {
      queue.offer(number);
      queue.take().acknowledge();
      real.leases().forEach(real::revokeLease);
    }
    assertEquals(0, queue.size());
  }

  @Test
  void queueAndItemOfAnotherStoreAreRefused() throws Exception {
    WorkQueue<Long> foreign = queueOf(script.store());
    foreign.offer(1L);
    try (var item = foreign.take()) {
      assertThrows(
          IllegalArgumentException.class,
          () -> real.transactWithoutResult(tx -> tx.offer(foreign, 2L)));
      assertThrows(
          IllegalArgumentException.class,
          () -> real.transactWithoutResult(tx -> tx.acknowledge(item)));
    }
  }

  /** If all fought for the first item, each item would cost about 15 lost claims. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("long")
  void workersOfManyProgramsSeldomCompete(boolean backlog) throws Exception {
    int items = 600;
    AtomicInteger lost = new AtomicInteger();
    script.replaceAll(
        txn -> txn.success().stream().anyMatch(Put.class::isInstance),
        claim -> {
          TxnResult result = real.txn(claim);
          lost.addAndGet(result.succeeded() ? 0 : 1);
          return result;
        });
    WorkQueue<Long> queue = queueOf(real);
    Semaphore done = new Semaphore(0);
    try (ExecutorService workers = Executors.newCachedThreadPool()) {
      for (int i = 0; i < 16; i++) {
        WorkQueue<Long> own = queueOf(script.store());
        var _ =
            workers.submit(
                () -> {
                  while (true) {
                    own.take().acknowledge();
                    done.release();
                  }
                });
      }
      if (backlog) {
        real.transactWithoutResult(
            tx -> LongStream.range(0, items).forEach(n -> tx.offer(queue, n)));
        done.acquire(items);
      } else {
        for (long number = 0; number < items; number++) {
          queue.offer(number);
          done.acquire();
        }
      }
      workers.shutdownNow();
    }
    Await.until("the queue is empty", () -> queue.size() == 0);
    assertEquals(0, done.availablePermits());
    System.out.println("lost claims: " + lost + " of " + items + " items, backlog " + backlog);
    assertTrue(lost.get() < 3 * items, lost + " lost claims");
  }
}
