package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Barrier;
import io.metastore.api.FairReadWriteLock;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Lock;
import io.metastore.api.Range;
import io.metastore.api.Txn;
import io.metastore.api.error.RefusedException;
import io.metastore.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Contract of read-write locks and barriers, for every kind of store. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
abstract class ReadWriteLockAndBarrierContract extends ListenerAndNamespaceContract {
  private static final Duration LONG = Duration.ofMinutes(2);

  private final String name = "/" + UUID.randomUUID();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  @AfterEach
  void endWaiters() {
    threads.shutdownNow();
    threads.close();
  }

  private List<KeyValue> queue() {
    return store.range(Range.of(Keys.prefix(name + "/"))).entries();
  }

  /** Starts a call that waits, and returns when the call has its key. */
  private <T> Future<T> enqueue(Callable<T> call) {
    int before = queue().size();
    Future<T> waiter = threads.submit(call);
    Await.until("the call waits", () -> queue().size() > before);
    return waiter;
  }

  @Test
  void readersShareAndWritersExcludeInTheOrderOfArrival() throws Exception {
    FairReadWriteLock lock = store.readWriteLock(name);
    Lock.Held first = lock.readLock().acquire();
    Lock.Held second = lock.readLock().tryAcquire(Duration.ZERO).orElseThrow();
    assertEquals(Optional.empty(), lock.writeLock().tryAcquire(Duration.ZERO));
    Future<Lock.Held> writer = enqueue(lock.writeLock()::acquire);
    assertEquals(Optional.empty(), lock.readLock().tryAcquire(Duration.ZERO), "overtook a writer");
    Future<Lock.Held> third = enqueue(lock.readLock()::acquire);
    Future<Lock.Held> fourth = enqueue(lock.readLock()::acquire);
    second.close();
    assertEquals(Optional.empty(), lock.writeLock().tryAcquire(Duration.ofMillis(20)));
    assertFalse(writer.isDone());
    first.close();
    assertTrue(writer.get().fencingToken() > second.fencingToken());
    Future<Lock.Held> lastWriter = enqueue(lock.writeLock()::acquire);
    assertFalse(third.isDone() || fourth.isDone());
    writer.get().close();
    assertTrue(third.get().isHeld() && fourth.get().isHeld());
    assertTrue(third.get().fencingToken() > writer.get().fencingToken());
    third.get().close();
    fourth.get().close();
    lastWriter.get().close();
    assertEquals(List.of(), queue());
  }

  @Test
  void readerThatHasLostItsLeaseIsToldAndFenced() throws Exception {
    FairReadWriteLock lock = store.readWriteLock(name).withTtl(LONG);
    try (Lock.Held reader = lock.readLock().acquire()) {
      long lease = store.get(reader.key()).orElseThrow().lease();
      assertEquals(LONG, store.leaseStatus(lease).orElseThrow().ttl());
      Future<Lock.Held> writer = enqueue(lock.writeLock()::acquire);
      store.revokeLease(lease);
      try (Lock.Held writing = writer.get()) {
        assertTrue(reader.awaitLost(LONG));
        assertFalse(store.txn(Txn.when(reader.stillHeld())).succeeded());
        assertTrue(store.txn(Txn.when(writing.stillHeld())).succeeded());
      }
    }
  }

  @Test
  void barrierCountsNeitherAPartyThatGaveUpNorOneWithoutItsLease() throws Exception {
    Barrier barrier = store.barrier(name, 3).withTtl(LONG);
    Future<Long> dead = enqueue(barrier::await);
    store.revokeLease(queue().getFirst().lease());
    assertInstanceOf(
        RefusedException.class, assertThrows(ExecutionException.class, dead::get).getCause());
    Future<Long> first = enqueue(barrier::await);
    assertEquals(OptionalLong.empty(), barrier.tryAwait(Duration.ofMillis(20)));
    assertThrows(RefusedException.class, () -> store.barrier(name, 2).await());
    Future<Long> second = enqueue(barrier::await);
    assertFalse(first.isDone());
    long round = barrier.tryAwait(Duration.ZERO).orElseThrow();
    assertEquals(List.of(round, round), List.of(first.get(), second.get()));
    assertEquals(List.of(), queue());
  }

  @Test
  void arrivalsAtTheSameTimeFormWholeRounds() throws Exception {
    Callable<Long> party = store.barrier(name, 3)::await;
    List<Long> rounds = new ArrayList<>();
    for (Future<Long> passed : threads.invokeAll(Stream.generate(() -> party).limit(9).toList())) {
      rounds.add(passed.get());
    }
    Map<Long, Long> sizes =
        rounds.stream().collect(Collectors.groupingBy(round -> round, Collectors.counting()));
    assertEquals(List.of(3L, 3L, 3L), List.copyOf(sizes.values()));
  }
}
