package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Bytes;
import io.metastore.api.Compare;
import io.metastore.api.Election;
import io.metastore.api.ElectionCandidate;
import io.metastore.api.FairReadWriteLock;
import io.metastore.api.FairSemaphore;
import io.metastore.api.InstanceRegistry;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Lock;
import io.metastore.api.Metastore;
import io.metastore.api.PrefixCache;
import io.metastore.api.Put;
import io.metastore.api.Range;
import io.metastore.api.Txn;
import io.metastore.testkit.Await;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Contract of the recipes beside the keys of other names, and after puts by hand. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
abstract class OwnKeysContract extends ReadWriteLockAndBarrierContract {
  private static final Duration LONG = Duration.ofMinutes(2);

  private final String name = "/" + UUID.randomUUID();
  private final String longer = name + "/eu";
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  @AfterEach
  void endThreads() {
    threads.shutdownNow();
    threads.close();
  }

  private List<KeyValue> keys() {
    Range all = Range.of(Keys.prefix(name + "/")).ascending(Range.SortBy.CREATE_REVISION);
    return store.range(all).entries();
  }

  /** Starts a call that waits, and returns when the call has its key. */
  private <T> Future<T> enqueue(Callable<T> call) {
    int before = keys().size();
    Future<T> waiter = threads.submit(call);
    Await.until("the call waits", () -> keys().size() > before);
    return waiter;
  }

  /** Adds plain values below the name, whose keys could be ids of leases. */
  private void putPlainValues(int first) {
    IntStream ids = IntStream.range(first, first + 40);
    store.txn(Txn.when().then(ids.mapToObj(id -> Put.of(name + "/" + id, "")).toArray(Put[]::new)));
  }

  /** Puts a key by hand, which takes it off its lease. */
  private void edit(KeyValue entry) {
    store.put(entry.key(), entry.value());
  }

  private void assertReturnsToItsLease(KeyValue entry) {
    edit(entry);
    Await.until("the lease", () -> store.get(entry.key()).orElseThrow().lease() == entry.lease());
  }

  @Test
  void locksAndSemaphoresMindOnlyTheirOwnKeys() {
    putPlainValues(0);
    putPlainValues(0);
    FairReadWriteLock both = store.readWriteLock(name);
    try (Lock.Held other = store.lock(longer).acquire();
        Lock.Held writer = store.readWriteLock(name + "/write/eu").writeLock().acquire()) {
      for (Lock lock : List.of(store.lock(name), both.readLock(), both.writeLock())) {
        lock.tryAcquire(Duration.ZERO).orElseThrow().close();
      }
      store.semaphore(name, 1).tryAcquire(Duration.ZERO).orElseThrow().close();
      assertTrue(other.isHeld() && writer.isHeld());
    }
  }

  @Test
  void otherKeysDoNotHideAHolder() throws Exception {
    Lock.Held holder = store.lock(name).acquire();
    putPlainValues(0);
    assertEquals(Optional.empty(), store.lock(name).tryAcquire(Duration.ZERO));
    Future<Lock.Held> second = enqueue(store.lock(name)::acquire);
    putPlainValues(40);
    // This one waits beside another thread, and so with a copy of the queue.
    Future<Lock.Held> third = enqueue(store.lock(name)::acquire);
    assertFalse(second.isDone() || third.isDone());
    holder.close();
    second.get().close();
    third.get().close();
  }

  @Test
  void lockAndReadWriteLockOfOneNameExcludeEachOther() {
    FairReadWriteLock both = store.readWriteLock(name);
    for (Lock side : List.of(both.readLock(), both.writeLock())) {
      try (Lock.Held held = side.acquire()) {
        assertEquals(Optional.empty(), store.lock(name).tryAcquire(Duration.ZERO), held::toString);
      }
    }
    try (Lock.Held held = store.lock(name).acquire()) {
      assertEquals(Optional.empty(), both.writeLock().tryAcquire(Duration.ZERO), held::toString);
    }
  }

  @Test
  void electionNamesOnlyItsOwnCandidates() {
    putPlainValues(0);
    Election election = store.election(name);
    try (Election.Leadership other = store.election(longer).campaign("other");
        Election.Leaders leaders = election.observe()) {
      assertEquals(Optional.empty(), election.leader());
      try (Election.Leadership own = election.tryCampaign("own", Duration.ZERO).orElseThrow()) {
        assertEquals(own.key(), leaders.next().key());
        assertEquals(List.of(election.leader().orElseThrow()), election.candidates());
        assertTrue(other.isLeading());
      }
    }
  }

  @Test
  void barrierDoesNotCountThePartyOfALongerName() throws Exception {
    Future<Long> other = enqueue(store.barrier(longer, 2)::await);
    assertEquals(OptionalLong.empty(), store.barrier(name, 2).tryAwait(Duration.ZERO));
    assertEquals(store.barrier(longer, 2).await(), other.get());
  }

  @Test
  void registryListsOnlyItsOwnInstances() throws Exception {
    InstanceRegistry registry = store.registry(name).withTtl(LONG);
    try (var other = store.registry(longer).withTtl(LONG).register("host", "other");
        var own = registry.register("eu/host%2F", "own");
        PrefixCache cache = registry.cache()) {
      assertEquals(Map.of("eu/host%2F", "own"), registry.instances());
      assertEquals(Map.of("host", "other"), store.registry(longer).instances());
      assertEquals(Set.of(own.key()), cache.snapshot().entries().keySet());
      assertEquals(1, cache.entries(name).size());
      assertEquals(Optional.empty(), cache.get(other.key()));
      RecordedChanges changes = RecordedChanges.of(cache, name + "/");
      assertEquals("listed eu%2Fhost%252F=own", changes.nextChange());
      store.put(longer + "/more", "");
      store.put(name + "/static", "1");
      assertEquals("static=1", changes.nextChange());
    }
  }

  @Test
  void editedKeysOfHoldersReturnToTheirLeases() {
    try (Lock.Held lock = store.lock(name + "/lock").acquire();
        Election.Leadership leader = store.election(name + "/election").campaign("me");
        FairSemaphore.Permit permit = store.semaphore(name + "/semaphore", 2).acquire();
        var instance = store.registry(name + "/registry").withTtl(LONG).register("me", "1")) {
      keys().forEach(this::assertReturnsToItsLease);
      store.put(instance.key(), Bytes.of("edited"));
      Await.until("the lease", () -> store.get(instance.key()).orElseThrow().lease() != 0);
      assertEquals("edited", store.get(instance.key()).orElseThrow().valueText());
      assertTrue(lock.isHeld() && leader.isLeading() && permit.isHeld() && instance.isRegistered());
    }
    assertEquals(List.of(), keys());
  }

  @Test
  @Tag("long")
  void editedKeysOfWaitersReturnToTheirLeases() throws Exception {
    Lock.Held holder = store.lock(name).acquire();
    Future<Lock.Held> alone = enqueue(store.lock(name)::acquire);
    Future<Lock.Held> withACopy = enqueue(store.lock(name)::acquire);
    Future<Long> party = enqueue(store.barrier(longer, 2)::await);
    keys().forEach(this::assertReturnsToItsLease);
    assertFalse(alone.isDone() || withACopy.isDone());
    holder.close();
    alone.get().close();
    withACopy.get().close();
    assertEquals(store.barrier(longer, 2).await(), party.get());
    assertEquals(List.of(), keys());
  }

  @Test
  void keyThatIsEditedJustBeforeItsCloseExcludesOthersAndThenGoes() throws Exception {
    List<Callable<AutoCloseable>> recipes =
        List.of(
            () -> store.election(name).campaign("me"),
            () -> store.registry(name).withTtl(LONG).register("me", ""),
            () -> {
              ElectionCandidate me = store.election(name).join("me", term -> {}, () -> {});
              assertTrue(me.awaitLeadership(LONG).isPresent());
              return me;
            });
    for (Callable<AutoCloseable> recipe : recipes) {
      AutoCloseable holder = recipe.call();
      edit(keys().getFirst());
      boolean leads = !(holder instanceof InstanceRegistry.Registration);
      assertEquals(leads, store.election(name).leader().isPresent());
      holder.close();
      Await.until("the key is gone", () -> keys().isEmpty());
    }
  }

  @Test
  void conditionOfAHolderHoldsInEveryView() {
    Metastore view = store.namespace(name + "/");
    List<Metastore> views = List.of(store, view, view.namespace("inner/"));
    List<Compare> conditions;
    try (Lock.Held lock = view.lock("lock").acquire();
        Election.Leadership leader = store.election(longer).campaign("me");
        FairSemaphore.Permit permit = view.namespace("inner/").semaphore("s", 1).acquire()) {
      conditions = List.of(lock.stillHeld(), leader.stillLeading(), permit.stillHeld());
      for (Metastore any : views) {
        assertTrue(any.txn(Txn.of(conditions, List.of(Range.of("a")), List.of())).succeeded());
        any.transactWithoutResult(tx -> conditions.forEach(tx::require));
      }
    }
    conditions.forEach(
        gone -> assertFalse(view.txn(Txn.when(gone).then(Range.of("a"))).succeeded()));
  }

  @Test
  void closedNamespaceLeavesItsStoreOpen() {
    Metastore whole = openAnother();
    try (whole) {
      whole.namespace(name).close();
      assertEquals(Optional.empty(), whole.get(name));
    }
  }
}
