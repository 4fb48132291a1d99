package io.metastore.spring.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.PrefixQuota;
import io.metastore.api.Range;
import io.metastore.api.Txn;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.junit.MetastoreTest;
import io.metastore.junit.TestStore;
import io.metastore.support.TestThread;
import io.metastore.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.integration.leader.event.OnRevokedEvent;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;

/** Two registries, as two applications have them. */
@MetastoreTest
@SuppressWarnings("LockNotBeforeTry") // each unlock is a step that the test checks
final class LockRegistryIT {
  private static final Duration LONG = Duration.ofMinutes(10);

  private final Metastore store;
  private final MetastoreLockRegistry one;
  private final MetastoreLockRegistry other;

  LockRegistryIT(Metastore client) {
    store = client.withTimeout(LONG);
    one = new MetastoreLockRegistry(store, "/locks/", LONG);
    other = new MetastoreLockRegistry(store, "/locks/", LONG);
  }

  private static <T> FutureTask<T> elsewhere(Callable<T> call) {
    FutureTask<T> task = new FutureTask<>(call);
    TestThread.start(task);
    return task;
  }

  private List<Long> leases(String name) {
    return store.range(Range.of(Keys.prefix("/locks/" + name + "/"))).entries().stream()
        .map(entry -> entry.lease())
        .toList();
  }

  @Test
  void aFullQuotaEndsTheWaitAtOnce() {
    store.admin().setQuota(PrefixQuota.of("/limited/").withBytes(1));
    FencedLock lock = new MetastoreLockRegistry(store, "/limited/", LONG).obtain("a");

    Throwable cause = assertThrows(CannotAcquireLockException.class, lock::lock).getCause();

    assertEquals(ErrorCode.QUOTA_EXCEEDED, assertInstanceOf(RefusedException.class, cause).code());
  }

  @Test
  void lockIsReentrantAndOwnedByAThread() throws Exception {
    FencedLock lock = one.obtain("a");
    lock.lock();
    long token = lock.fencingToken();
    assertTrue(one.obtain("a").tryLock());
    assertFalse(elsewhere(lock::tryLock).get());
    FutureTask<Boolean> foreign = new FutureTask<>(lock::unlock, true);
    TestThread.start(foreign);
    assertInstanceOf(
        IllegalMonitorStateException.class,
        assertThrows(ExecutionException.class, foreign::get).getCause());
    lock.unlock();

    long revision = store.status().revision();
    assertFalse(other.obtain("a").tryLock(20, TimeUnit.MILLISECONDS));
    assertEquals(revision, store.status().revision(), "a short wait writes nothing");

    Thread.currentThread().interrupt();
    lock.unlock();
    assertTrue(other.obtain("a").tryLock());
    assertTrue(Thread.interrupted());
    assertTrue(other.obtain("a").fencingToken() > token);
    other.obtain("a").unlock();
    assertEquals(List.of(), leases("a"));
  }

  @Test
  void keysWithSlashesAreIndependentAndObjectsAreRefused() {
    assertTrue(one.obtain("b/c").tryLock());
    assertTrue(other.obtain("b").tryLock());
    one.obtain("b/c").unlock();
    other.obtain("b").unlock();
    assertThrows(IllegalArgumentException.class, () -> one.obtain(new Object()));
  }

  @Test
  void threadsOfBothRegistriesLoseNoIncrement() throws Exception {
    store.put("count", "0");
    List<FutureTask<Boolean>> threads = new ArrayList<>();
    for (MetastoreLockRegistry registry : List.of(one, one, other, other)) {
      threads.add(
          elsewhere(
              () -> {
                for (int i = 0; i < 5; i++) {
                  increment(registry.obtain("count"));
                }
                return true;
              }));
    }
    for (FutureTask<Boolean> thread : threads) {
      assertTrue(thread.get());
    }
    assertEquals("20", store.get("count").orElseThrow().valueText());
  }

  private void increment(FencedLock lock) {
    lock.lock();
    try {
      store.put("count", "" + (Integer.parseInt(store.get("count").orElseThrow().valueText()) + 1));
    } finally {
      lock.unlock();
    }
  }

  @Test
  void interruptedWaiterLeavesTheQueue() throws Exception {
    one.obtain("c").lock();
    FutureTask<Boolean> waiter =
        new FutureTask<>(() -> other.obtain("c").tryLock(1, TimeUnit.DAYS));
    Thread thread = TestThread.start(waiter);
    Await.until("a place in the queue", () -> leases("c").size() == 2);
    thread.interrupt();
    assertInstanceOf(
        InterruptedException.class, assertThrows(ExecutionException.class, waiter::get).getCause());
    assertEquals(1, leases("c").size());
    one.obtain("c").unlock();
  }

  @Test
  void lostLockFencesWritesFailsItsUnlockAndCanBeTakenAgain() {
    FencedLock lock = one.obtain("d");
    lock.lock();
    store.revokeLease(leases("d").getFirst());
    assertFalse(store.txn(Txn.when(lock.stillHeld())).succeeded());
    assertThrows(ConcurrentModificationException.class, lock::unlock);
    assertEquals(List.of(0L, 1L), List.of(one.held(), one.lost()));
    assertTrue(lock.tryLock());
    lock.unlock();
  }

  @Test
  void closedStoreIsAnErrorNotAnotherHolder(TestStore test) {
    Metastore closed = Metastore.remote(test.endpoint()).connect();
    closed.close();
    FencedLock lock = new MetastoreLockRegistry(closed, "/locks/", LONG).obtain("e");
    assertThrows(CannotAcquireLockException.class, lock::lock);
    assertFalse(lock.isHeldByCurrentThread());
  }

  @Test
  void leaderThatLosesItsLockStepsDownAndLeadsAgainWhenItIsFree() {
    Queue<Object> events = new ConcurrentLinkedQueue<>();
    MetastoreLockRegistry brief =
        new MetastoreLockRegistry(store, "/locks/", Duration.ofSeconds(3));
    LockRegistryLeaderInitiator candidate = new LockRegistryLeaderInitiator(brief);
    candidate.setApplicationEventPublisher(events::add);
    candidate.setHeartBeatMillis(50);
    candidate.start();
    try {
      Await.until("a leader", () -> candidate.getContext().isLeader());
      events.clear();
      FencedLock rival = other.obtain("leader");
      Await.until(
          "the rival's turn",
          () -> {
            leases("leader").forEach(store::revokeLease);
            return rival.tryLock();
          });
      Await.until("the step down", () -> !candidate.getContext().isLeader());
      Await.until("its event", () -> events.stream().anyMatch(OnRevokedEvent.class::isInstance));
      rival.unlock();
      Await.until("the return", () -> candidate.getContext().isLeader());
    } finally {
      candidate.stop();
    }
    Await.until("the release", () -> brief.held() == 0 && leases("leader").isEmpty());
  }
}
