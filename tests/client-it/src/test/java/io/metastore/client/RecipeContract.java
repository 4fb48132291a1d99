package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Delete;
import io.metastore.api.Election;
import io.metastore.api.FairSemaphore;
import io.metastore.api.InstanceRegistry;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Lease;
import io.metastore.api.Lock;
import io.metastore.api.Metastore;
import io.metastore.api.PrefixCache;
import io.metastore.api.Put;
import io.metastore.api.Range;
import io.metastore.api.SharedCounter;
import io.metastore.api.Txn;
import io.metastore.api.error.RefusedException;
import io.metastore.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

/** Contract of the recipes, for every kind of store. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
abstract class RecipeContract extends OwnKeysContract {
  private static final Duration LONG = Duration.ofMinutes(2);

  private final String root = "/" + UUID.randomUUID();
  private final String below = root + "/";

  private long keysBelow() {
    return store.range(Range.of(Keys.prefix(below)).countOnly()).count();
  }

  private long leaseOf(String key) {
    return store.get(key).orElseThrow().lease();
  }

  @Test
  void cacheListsAndThenReportsWholeTransactions() throws Exception {
    store.put(below + "a", "1");
    try (PrefixCache cache = store.cache(below)) {
      RecordedChanges changes = RecordedChanges.of(cache, below);
      assertEquals("listed a=1", changes.next());
      PrefixCache.Snapshot before = cache.snapshot();
      Txn txn = Txn.when().then(Put.of(below + "b", "2"), Delete.of(below + "a"));
      long revision = store.txn(txn).revision();
      assertTrue(cache.awaitRevision(revision, LONG));
      assertEquals(store.get(below + "b"), cache.get(below + "b"));
      assertEquals(Optional.empty(), cache.snapshot().get(below + "a"));
      assertEquals("b=2 a(1) deleted", changes.nextChange());
      assertEquals("1", before.get(below + "a").orElseThrow().valueText());
    }
  }

  @Test
  void cacheReachesTheRevisionOfAnotherKeyButNoFutureOne() throws Exception {
    store.put(below + "a", "1");
    try (PrefixCache cache = store.cache(below)) {
      long revision = store.put(root, "outside").revision();
      assertTrue(cache.awaitRevision(revision, LONG));
      assertTrue(cache.snapshot().revision() >= revision);
      assertFalse(cache.awaitRevision(Long.MAX_VALUE, Duration.ofMillis(50)));
    }
  }

  @Test
  void quietCacheInABusyStoreStaysInTouchByReadsOfOneKey() {
    store.put(below + "a", "1");
    ScriptedStore script = new ScriptedStore(store);
    AtomicInteger inARow = new AtomicInteger();
    script.beforeEachRange(
        range -> {
          store.put(root, "outside");
          // A pause of the machine makes the cache compare all keys once.
          inARow.updateAndGet(count -> range.keys() instanceof Keys.One ? count + 1 : 0);
        });
    try (PrefixCache cache = script.store().cache(Keys.prefix(below), Duration.ofMillis(600))) {
      Await.until("six cheap probes", () -> inARow.get() >= 6 && cache.isInTouch());
    }
  }

  @Test
  void interruptThatAListenerOfACacheLeavesReachesOnlyTheCallerOfAddListener() {
    try (PrefixCache cache = store.cache(below)) {
      cache.addListener(change -> Thread.currentThread().interrupt());
      assertTrue(Thread.interrupted(), "the caller has lost its interrupt");
      List<Boolean> interrupted = new CopyOnWriteArrayList<>();
      cache.addListener(change -> interrupted.add(Thread.currentThread().isInterrupted()));
      store.put(below + "a", "1");
      Await.until("the change", () -> interrupted.size() == 2);
      assertEquals(List.of(false, false), interrupted);
    }
  }

  @Test
  void closedStoreEndsItsRecipes() throws Exception {
    Metastore other = openAnother();
    other.put(below + "a", "1");
    PrefixCache cache = other.cache(Keys.prefix(below), LONG.multipliedBy(10));
    RecordedChanges changes = RecordedChanges.of(cache, below);
    Lock.Held held = other.lock(root + "-lock").acquire();
    InstanceRegistry.Registration me = other.registry(root + "-all").register("me", "");
    other.close();
    assertTrue(held.awaitLost(LONG));
    assertFalse(me.isRegistered());
    assertEquals("listed a=1", changes.next());
    assertEquals("out of touch", changes.next());
    assertTrue(cache.get(below + "a").isPresent());
    assertFalse(cache.awaitRevision(Long.MAX_VALUE, Duration.ofDays(1)));
    held.close();
    me.close();
  }

  @Test
  void concurrentIncrementsGetEachNumberOnce() throws Exception {
    SharedCounter counter = store.counter(root);
    assertEquals(0, counter.get());
    Set<Long> numbers = ConcurrentHashMap.newKeySet();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<Boolean>> calls = new ArrayList<>();
      for (int i = 0; i < 12; i++) {
        calls.add(threads.submit(() -> numbers.add(counter.increment())));
      }
      for (Future<Boolean> call : calls) {
        assertTrue(call.get());
      }
    }
    assertEquals(12, counter.get());
    assertEquals(-3, counter.add(-15));
  }

  @Test
  void counterIsSetOnlyFromTheExpectedNumber() {
    SharedCounter counter = store.counter(root);
    assertFalse(counter.compareAndSet(1, 5));
    assertTrue(counter.compareAndSet(0, 7));
    assertFalse(counter.compareAndSet(0, 9));
    assertTrue(counter.compareAndSet(7, 7));
    assertEquals(7, counter.get());
  }

  @Test
  void cacheReturnsTheEntriesOfAPrefix() {
    List.of("a", "b", "b/1", "b/2", "b0").forEach(key -> store.put(below + key, key));
    try (PrefixCache cache = store.cache(below)) {
      List<KeyValue> entries = cache.entries(below + "b/");
      assertEquals(List.of("b/1", "b/2"), entries.stream().map(KeyValue::valueText).toList());
      assertEquals(List.of(), cache.entries(below + "c"));
    }
  }

  @Test
  void updateKeepsTheLeaseAndReturnsTheStoredEntry() {
    KeyValue created = store.update(root, old -> old.orElse("new"));
    assertEquals(store.get(root), Optional.of(created));
    assertEquals(created, store.update(root, Optional::orElseThrow), "an unchanged value");
    try (Lease lease = store.lease(LONG)) {
      store.put(Put.of(root, "a").withLease(lease));
      KeyValue updated = store.update(root, old -> old.orElseThrow() + "b");
      assertEquals("ab", updated.valueText());
      assertEquals(lease.id(), updated.lease());
      assertEquals(store.get(root), Optional.of(updated));
    }
  }

  @Test
  @Tag("long")
  void keyWithATtlIsDeleted() {
    Await.answer("a put", () -> store.put(root, "soon gone", Duration.ofSeconds(1)));
    Await.until("the key is deleted", () -> store.get(root).isEmpty());
  }

  @Test
  void putWithATtlRevokesOnlyTheLeaseOfAnEarlierOne() {
    try (Lease session = store.lease(LONG)) {
      store.put(Put.of(root, "0").withLease(session));
      assertEquals(Optional.empty(), store.put(root, "1", LONG.plusMillis(1)).previous());
      long first = leaseOf(root);
      assertEquals(LONG.plusSeconds(1), store.leaseStatus(first).orElseThrow().ttl());
      Put second = Put.of(root, "2").returningPrevious();
      assertEquals("1", store.put(second, LONG).previous().orElseThrow().valueText());
      assertFalse(store.leases().contains(first));
      assertTrue(store.leases().contains(session.id()));
      store.put(Put.of(below, "shares the lease").withLease(leaseOf(root)));
      store.put(root, "3", LONG);
      assertTrue(store.get(below).isPresent());
    }
  }

  @Test
  void semaphoreAdmitsItsNumberInTheOrderOfArrival() throws Exception {
    FairSemaphore semaphore = store.semaphore(root, 2);
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      FairSemaphore.Permit first = semaphore.acquire();
      FairSemaphore.Permit second = semaphore.tryAcquire(Duration.ZERO).orElseThrow();
      assertEquals(Optional.empty(), semaphore.tryAcquire(Duration.ofMillis(20)));
      Future<FairSemaphore.Permit> third = threads.submit(semaphore::acquire);
      Await.until("the third waits", () -> keysBelow() == 3);
      Future<FairSemaphore.Permit> fourth = threads.submit(semaphore::acquire);
      Await.until("the fourth waits", () -> keysBelow() == 4);
      // Not the neighbour of either waiting client.
      first.close();
      assertTrue(third.get().fencingToken() > second.fencingToken());
      assertFalse(fourth.isDone());
      third.get().close();
      assertTrue(fourth.get().isHeld() && second.isHeld());
      fourth.get().close();
      second.close();
    }
    assertEquals(0, keysBelow());
  }

  @Test
  void semaphoreRefusesAnotherNumberOfPermits() {
    try (FairSemaphore.Permit permit = store.semaphore(root, 1).acquire()) {
      RefusedException refused =
          assertThrows(RefusedException.class, () -> store.semaphore(root, 5).acquire());
      assertTrue(String.valueOf(refused.getMessage()).startsWith("permits is 5"));
      assertEquals(1, keysBelow());
      assertTrue(permit.isHeld());
    }
  }

  @Test
  void holdersAreToldOfADeletedKeyAndOfARevokedLease() throws Exception {
    try (Lock.Held lock = store.lock(below + "l").withTtl(LONG).acquire();
        Election.Leadership leader = store.election(below + "e").withTtl(LONG).campaign("me");
        FairSemaphore.Permit permit = store.semaphore(below + "s", 2).withTtl(LONG).acquire()) {
      CountDownLatch told = new CountDownLatch(3);
      lock.onLost(told::countDown);
      leader.onLost(told::countDown);
      assertFalse(lock.awaitLost(Duration.ZERO));
      long lease = leaseOf(leader.key().utf8());
      assertEquals(LONG, store.leaseStatus(lease).orElseThrow().ttl());
      store.delete(lock.key());
      store.revokeLease(lease);
      store.delete(permit.key());
      assertTrue(permit.awaitLost(LONG));
      permit.onLost(told::countDown);
      told.await();
      assertFalse(lock.isHeld() || leader.isLeading() || permit.isHeld());
    }
  }

  @Test
  void releaseIsNoLossAndAFailedTryLeavesNoKey() throws Exception {
    try (Lease lease = store.lease(LONG)) {
      Lock.Held held = store.lock(root).acquire(lease);
      assertEquals(Optional.empty(), store.lock(root).tryAcquire(Duration.ZERO));
      assertEquals(Optional.empty(), store.election(root).tryCampaign("me", Duration.ZERO));
      held.close();
      assertFalse(held.isHeld());
      assertFalse(held.awaitLost(Duration.ofDays(1)));
      assertEquals(0, keysBelow());
    }
  }

  @Test
  void instanceRegistersAgainUntilItIsClosed() {
    InstanceRegistry registry = store.registry(root).withTtl(LONG);
    try (PrefixCache live = registry.cache();
        InstanceRegistry.Registration me = registry.register("me", "here")) {
      assertEquals(Map.of("me", "here"), registry.instances());
      long first = leaseOf(below + "me");
      store.revokeLease(first);
      Await.until("a new lease", () -> store.get(me.key()).isPresent() && me.isRegistered());
      long second = leaseOf(below + "me");
      assertNotEquals(first, second);
      store.delete(me.key());
      Await.until("the former lease ends", () -> !store.leases().contains(second));
      Await.until("the cache has it", () -> live.get(me.key()).equals(store.get(me.key())));
      assertEquals(Map.of("me", "here"), registry.instances());
    }
    assertEquals(Map.of(), registry.instances());
  }

  @Test
  void furtherKeysOfAnInstanceMoveToItsNewLeaseAndEndWithIt() {
    InstanceRegistry registry = store.registry(root).withTtl(LONG);
    try (InstanceRegistry.Registration me =
        registry.register("me", "", lease -> store.put(Put.of(root, "").withLease(lease)))) {
      KeyValue first = store.get(root).orElseThrow();
      assertEquals(leaseOf(below + "me"), first.lease());
      store.delete(me.key());
      Await.until("the former lease ends", () -> !store.leases().contains(first.lease()));
      KeyValue moved = store.get(root).orElseThrow();
      assertEquals(leaseOf(below + "me"), moved.lease());
      assertEquals(first.createRevision(), moved.createRevision(), "the key was never missing");
    }
    assertEquals(Optional.empty(), store.get(root));
  }

  @Test
  void laterRegistrationOfAnIdOutlivesTheEarlierOne() {
    InstanceRegistry registry = store.registry(root).withTtl(LONG);
    InstanceRegistry.Registration earlier = registry.register("me", "old");
    try (InstanceRegistry.Registration later = registry.register("me", "new")) {
      earlier.close();
      assertEquals(Map.of("me", "new"), registry.instances());
      assertTrue(later.isRegistered());
    }
  }

  @Test
  void failedCallsHaveTheFramesOfTheirCaller() {
    store.put(root, "no number");
    for (Executable call :
        List.<Executable>of(
            () -> store.put(Put.of(root, "").withLease(4711)),
            () -> store.stream(Range.of(root).at(Long.MAX_VALUE)).toList(),
            () -> store.counter(root).get())) {
      String trace = Arrays.toString(assertThrows(RefusedException.class, call).getStackTrace());
      assertTrue(trace.contains("failedCallsHaveTheFramesOfTheirCaller"), trace);
    }
  }
}
