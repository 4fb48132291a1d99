package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Delete;
import io.metastore.api.Election;
import io.metastore.api.FairReadWriteLock;
import io.metastore.api.Keys;
import io.metastore.api.Lease;
import io.metastore.api.Lock;
import io.metastore.api.Metastore;
import io.metastore.api.Put;
import io.metastore.api.Range;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests of calls that share a lease or a view of their queue, and of the close of their store. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class SharedLeasesTest {

  private static final Duration LONG = Duration.ofMinutes(20);

  @RegisterExtension static final SharedStore SHARED = new SharedStore();

  private final Metastore store = SHARED.store();
  private final Lock lock = store.lock("/l");

  private static long keys(Metastore store) {
    return store.range(Range.of(Keys.all()).countOnly()).count();
  }

  /** Starts a call, and waits for its key. */
  private static <T> Future<T> queued(Metastore store, Callable<T> call) {
    long before = keys(store);
    FutureTask<T> task = new FutureTask<>(call);
    Thread.ofPlatform().daemon().start(task);
    Await.until("the key", () -> keys(store) > before);
    return task;
  }

  private static ErrorCode failure(Future<?> call) {
    Throwable cause = assertThrows(ExecutionException.class, call::get).getCause();
    return assertInstanceOf(MetastoreException.class, cause).code();
  }

  private long leaseOfABriefHold(Lock of) {
    try (Lock.Held held = of.acquire()) {
      return store.range(Range.of(Keys.all())).entries().stream()
          .filter(entry -> entry.createRevision() == held.revision())
          .findFirst()
          .orElseThrow()
          .lease();
    }
  }

  @Test
  void keysOnTheLeaseOfAHolderEndWithItsHold() {
    try (Lock.Held held = lock.acquire()) {
      store.put(Put.of("/mine", "v").withLease(store.get(held.key()).orElseThrow().lease()));
    }
    assertEquals(0, keys(store));
  }

  @Test
  void placeOfALeaseEndsWithItsLastHolder() throws Exception {
    FairReadWriteLock sides = store.readWriteLock("/l");
    try (Lease lease = store.lease(LONG)) {
      for (Callable<AutoCloseable> take :
          List.<Callable<AutoCloseable>>of(
              () -> sides.readLock().acquire(lease),
              () -> sides.writeLock().acquire(lease),
              () -> lock.acquire(lease),
              () -> store.election("/l").campaign(lease, "me"))) {
        AutoCloseable first = take.call();
        AutoCloseable second = take.call();
        first.close();
        first.close();
        assertEquals(Optional.empty(), sides.writeLock().tryAcquire(Duration.ZERO));
        second.close();
        assertEquals(0, keys(store));
      }
    }
  }

  @Test
  void waiterThatGivesUpLeavesThePlaceToAnotherOfItsLease() throws Exception {
    ScriptedStore script = new ScriptedStore(store);
    CompletableFuture<Lock.Held> second = new CompletableFuture<>();
    Lock.Held holder = lock.acquire();
    try (Lease lease = store.lease(LONG)) {
      script.next(
          "watch",
          call -> {
            holder.close();
            second.complete(lock.acquire(lease));
            throw MetastoreException.of(ErrorCode.PERMISSION_DENIED);
          });
      assertThrows(MetastoreException.class, () -> script.store().lock("/l").acquire(lease));
      assertEquals(1, keys(store));
      second.get().close();
      assertEquals(0, keys(store));
    }
  }

  @Test
  void holderThatHasLostKeepsNoLaterPlace() {
    try (Lease lease = store.lease(LONG);
        Lock.Held lost = lock.acquire(lease)) {
      store.delete(lost.key());
      lock.acquire(lease).close();
      assertEquals(0, keys(store));
    }
  }

  @Test
  void readersOfOneLeaseDoNotOvertakeAWriter() throws Exception {
    FairReadWriteLock sides = store.readWriteLock("/l");
    try (Lease lease = store.lease(LONG)) {
      Lock.Held first = sides.readLock().acquire(lease);
      Future<Lock.Held> writer = queued(store, sides.writeLock()::acquire);
      Future<Lock.Held> second = queued(store, () -> sides.readLock().acquire(lease));
      first.close();
      assertTrue(writer.get().isHeld());
      assertFalse(second.isDone());
      writer.get().close();
      second.get().close();
      assertEquals(0, keys(store));
    }
  }

  @Test
  @Tag("long")
  void briefHoldersPassOnTheirLeaseUntilItIsIdle() {
    // Repeated, because no hold is brief during a pause of the machine.
    Await.until("one lease", () -> leaseOfABriefHold(lock) == leaseOfABriefHold(store.lock("/m")));
    assertNotEquals(leaseOfABriefHold(lock), leaseOfABriefHold(lock.withTtl(LONG)));
    Await.until("no lease", () -> store.leases().isEmpty());
  }

  @Test
  void leaseDoesNotPassToACallWithAnotherTimeout() {
    assertNotEquals(leaseOfABriefHold(lock), leaseOfABriefHold(store.withTimeout(LONG).lock("/l")));
  }

  @Test
  void revokedSpareLeaseIsReplaced() {
    long spare = leaseOfABriefHold(lock);
    store.revokeLease(spare);
    assertNotEquals(spare, leaseOfABriefHold(lock));
  }

  @Test
  void lateCopyOfAJoinCannotTakeTheLockAgain() throws Exception {
    ScriptedStore script = new ScriptedStore(store);
    CompletableFuture<Callable<Object>> late = new CompletableFuture<>();
    script.next(
        "txn",
        call -> {
          late.complete(call);
          throw MetastoreException.of(ErrorCode.TIMEOUT);
        });
    // No other test leaves a spare lease with this TTL.
    script.host().lock("/l").withTtl(LONG.plusSeconds(1)).acquire().close();
    assertThrows(MetastoreException.class, late.get()::call);
  }

  @Test
  void failedReleaseRevokesTheLease() {
    ScriptedStore script = new ScriptedStore(store);
    Lock.Held held = script.host().lock("/l").withTtl(LONG).acquire();
    script.next(
        "txn",
        call -> {
          throw MetastoreException.of(ErrorCode.NO_LEADER);
        });
    held.close();
    Await.until("the lock is free", () -> keys(store) == 0);
  }

  @Test
  void waiterWhoseKeyIsDeletedWithThoseAheadDoesNotWin() {
    Lock inView = store.namespace("/n").lock("/l");
    ForeignContender.join(store, "/n/l", 1, "");
    List<Future<Lock.Held>> waiters = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      waiters.add(queued(store, inView::acquire));
    }
    store.delete(Delete.of(Keys.all()));
    waiters.forEach(waiter -> assertEquals(ErrorCode.KEY_NOT_FOUND, failure(waiter)));
  }

  @Test
  @Tag("long")
  void closedStoreLeavesItsHoldersButNoWaiter() {
    try (Metastore server = Patient.openServer()) {
      Metastore leaving = Patient.to(server.endpoints().getFirst().toString()).connect();
      Lease lease = leaving.lease(LONG);
      Lock taken = leaving.lock("/l").withTtl(LONG);
      Lock.Held held = taken.acquire();
      ForeignContender.join(server, "/s", 1, "1");
      List<Future<?>> waiters =
          List.of(
              queued(server, taken::acquire),
              queued(server, taken::acquire),
              queued(server, () -> taken.acquire(lease)),
              queued(server, () -> leaving.election("/l").campaign("me")),
              queued(server, () -> leaving.withTimeout(LONG).semaphore("/s", 1).acquire()),
              queued(server, () -> leaving.namespace("/n").barrier("/b", 2).await()));
      leaving.close();
      assertEquals(2, keys(server));
      assertTrue(server.get(held.key()).isPresent());
      waiters.forEach(waiter -> assertEquals(ErrorCode.STOPPED, failure(waiter)));
    }
  }

  @Test
  void keysOnTheLeaseOfALeaderEndWithItsTerm() {
    Election election = store.election("/l");
    Election.Leadership term = election.campaign("me");
    store.put(Put.of("/mine", "v").withLease(election.leader().orElseThrow().lease()));
    term.close();
    assertEquals(0, keys(store));
  }

  @Test
  void listenerOfALossHasTheClassLoaderOfItsCaller() throws Exception {
    ClassLoader own = new ClassLoader() {};
    CompletableFuture<ClassLoader> seen = new CompletableFuture<>();
    try (Lock.Held held = lock.acquire()) {
      Runnable listener = () -> seen.complete(Thread.currentThread().getContextClassLoader());
      Thread caller = Thread.ofPlatform().unstarted(() -> held.onLost(listener));
      caller.setContextClassLoader(own);
      caller.start();
      caller.join();
      store.delete(held.key());
      assertEquals(own, seen.get());
    }
  }
}
