package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Bytes;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Lease;
import io.metastore.api.Lock;
import io.metastore.api.Metastore;
import io.metastore.api.PrefixCache;
import io.metastore.api.Put;
import io.metastore.api.Range;
import io.metastore.api.RangeResult;
import io.metastore.api.TxnResult;
import io.metastore.api.Watch;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.error.UnknownOutcomeException;
import io.metastore.testkit.Await;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;

/** Tests of the recipes with failures at chosen calls, and with bad arguments. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class RecipeFailuresTest {
  private static final Duration LONG = Duration.ofMinutes(20);
  private static final Duration SHORT = Duration.ofMillis(200);

  private static final ScriptedStore.Step REQUEST_LOST =
      call -> {
        throw MetastoreException.of(ErrorCode.TIMEOUT);
      };
  private static final ScriptedStore.Step ANSWER_LOST = call -> REQUEST_LOST.run(made(call));
  private static final ScriptedStore.Step NO_LEADER =
      call -> {
        throw MetastoreException.of(ErrorCode.NO_LEADER);
      };

  @RegisterExtension static final SharedStore SHARED = new SharedStore();

  private final Metastore real = SHARED.store();
  private final ScriptedStore script = new ScriptedStore(real);
  private final Metastore store = script.store();

  private static Callable<Object> made(Callable<Object> call) throws Exception {
    Object result = call.call();
    return () -> result;
  }

  /** Returns a step that does something before another step. */
  private static ScriptedStore.Step after(Runnable first, ScriptedStore.Step then) {
    return call -> {
      first.run();
      return then.run(call);
    };
  }

  private void compactAll() {
    real.put("/other", "");
    real.compact(real.put("/other", "").revision());
  }

  private long queued() {
    return real.range(Range.of(Keys.prefix("/lock/")).countOnly()).count();
  }

  @Test
  void incrementWhoseRequestIsLostHappensOnce() {
    real.put("/n", "5\n");
    script.next("txn", REQUEST_LOST);
    assertEquals(6, store.counter("/n").increment());
    script.next("txn", after(() -> real.put("/n", "10"), REQUEST_LOST));
    assertEquals(11, store.counter("/n").increment());
  }

  @Test
  void incrementWhoseAnswerIsLostIsReportedAndNotRepeated() {
    Executable increment = () -> store.counter("/n").increment();
    script.next("txn", ANSWER_LOST);
    assertThrows(UnknownOutcomeException.class, increment);
    script.next("txn", ANSWER_LOST);
    assertThrows(UnknownOutcomeException.class, increment);
    script.next("txn", ANSWER_LOST);
    script.next("txn", NO_LEADER);
    assertThrows(UnknownOutcomeException.class, increment);
    script.next("txn", ANSWER_LOST);
    script.next("txn", after(() -> real.counter("/n").add(100), Callable::call));
    assertThrows(UnknownOutcomeException.class, increment);
    assertEquals(104, real.counter("/n").get());
  }

  @Test
  void equalValueOfARivalIsNotTakenForTheOwnWrite() {
    real.put("/n", "5");
    script.next("txn", after(() -> real.counter("/n").increment(), REQUEST_LOST));
    assertThrows(UnknownOutcomeException.class, () -> store.counter("/n").increment());
  }

  @Test
  void counterRefusesTextAndOverflow() {
    real.put("/n", "five");
    assertThrows(RefusedException.class, () -> store.counter("/n").increment());
    real.put("/n", Long.toString(Long.MAX_VALUE));
    assertThrows(ArithmeticException.class, () -> store.counter("/n").increment());
    assertEquals(Long.MAX_VALUE, store.counter("/n").get());
  }

  @Test
  void failedPutWithATtlLeavesNoLeaseAndAnUnknownOneKeepsItsKey() {
    assertThrows(RefusedException.class, () -> real.put(Put.keepingValue(Bytes.of("/k")), LONG));
    script.next("put", NO_LEADER);
    assertThrows(UnavailableException.class, () -> store.put("/k", "v", LONG));
    assertEquals(List.of(), real.leases());
    script.next("put", ANSWER_LOST);
    assertThrows(UnknownOutcomeException.class, () -> store.put("/k", "v", LONG));
    assertTrue(real.get("/k").isPresent());
  }

  @Test
  void keyWithATtlEndsWithItsLease() {
    Await.answer("a put", () -> store.put("/k", "v", Duration.ofSeconds(1)));
    Await.until("the end", () -> real.get("/k").isEmpty() && real.leases().isEmpty());
  }

  @Test
  void contenderKeepsItsPlaceDuringAnOutage() {
    script.next("txn", ANSWER_LOST);
    script.next("txn", Callable::call);
    script.next("txn", NO_LEADER);
    try (Lock.Held held = store.lock("/lock").acquire()) {
      assertTrue(held.isHeld());
      assertEquals(1, queued());
    }
  }

  @Test
  void failedJoinAndFailedReleaseLeaveNoKeyOnALiveLease() {
    try (Lease lease = real.lease(LONG)) {
      script.next("txn", ANSWER_LOST);
      assertThrows(
          UnknownOutcomeException.class,
          () -> store.lock("/lock").tryAcquire(lease, Duration.ZERO));
      Await.until("the key is removed", () -> queued() == 0);
      Lock.Held first = store.lock("/lock").acquire(lease);
      script.next("txn", NO_LEADER);
      script.next("txn", NO_LEADER);
      first.close();
      try (Lock.Held second = real.lock("/lock").acquire(lease)) {
        assertTrue(second.fencingToken() > first.fencingToken(), "adopted the released key");
      }
    }
  }

  @Test
  void interruptedContenderLeavesNeitherKeyNorLease() {
    script.next("watch", after(() -> Thread.currentThread().interrupt(), Callable::call));
    try (Lock.Held held = real.lock("/lock").acquire()) {
      assertThrows(UnknownOutcomeException.class, () -> store.lock("/lock").acquire());
      assertTrue(Thread.interrupted());
      assertEquals(List.of(real.get(held.key()).orElseThrow().lease()), real.leases());
    }
  }

  @Test
  void holderIsToldOfADeletionThatWasCompacted() throws Exception {
    CountDownLatch compacted = new CountDownLatch(1);
    script.next("watch", call -> afterLatch(compacted, call));
    try (Lock.Held held = store.lock("/lock").withTtl(LONG).acquire()) {
      real.delete(held.key());
      compactAll();
      compacted.countDown();
      assertTrue(held.awaitLost(LONG));
    }
  }

  @Test
  void holderDoesNotTakeTheViewOfALaggingMemberForALoss() throws Exception {
    // As in etcd, a member answers a transaction without operations from its own state.
    script.answerAll(txn -> txn.success().isEmpty(), new TxnResult(1, false, List.of()));
    script.next("watch", call -> closed(real.watch(Keys.one("/never"))));
    CountDownLatch decided = new CountDownLatch(1);
    script.next("watch", after(decided::countDown, Callable::call));
    try (Lock.Held held = store.lock("/lock").withTtl(LONG).acquire()) {
      held.onLost(decided::countDown);
      decided.await();
      assertTrue(held.isHeld());
    }
  }

  private static Watch closed(Watch watch) {
    watch.close();
    return watch;
  }

  @Test
  void briefHolderOpensNoWatch() {
    // Repeated, because no hold is brief during a pause of the machine.
    Await.until(
        "holds without a watch",
        () -> {
          ScriptedStore counted = new ScriptedStore(real);
          AtomicBoolean watched = new AtomicBoolean();
          counted.next("watch", after(() -> watched.set(true), Callable::call));
          for (int i = 0; i < 5; i++) {
            counted.store().lock("/lock").acquire().close();
          }
          return !watched.get();
        });
  }

  private static Object afterLatch(CountDownLatch latch, Callable<Object> call) throws Exception {
    latch.await();
    return call.call();
  }

  @Test
  void listenersGetTheDifferencesAfterACompaction() throws Exception {
    List.of("/c/changed", "/c/deleted", "/c/same").forEach(key -> real.put(key, "1"));
    CountDownLatch compacted = new CountDownLatch(1);
    script.next("watch", call -> afterLatch(compacted, call));
    // The first list is overtaken by a compaction too.
    script.next("stream", after(this::compactAll, Callable::call));
    try (PrefixCache cache = store.cache(Keys.prefix("/c/"), LONG)) {
      cache.addListener(
          change -> {
            throw new IllegalStateException("a listener that fails on purpose");
          });
      RecordedChanges changes = RecordedChanges.of(cache, "/c/");
      assertEquals("listed changed=1 deleted=1 same=1", changes.next());
      real.put("/c/changed", "2");
      real.put("/c/changed", "3");
      real.delete("/c/deleted");
      real.put("/c/new", "1");
      compactAll();
      script.next("range", NO_LEADER);
      compacted.countDown();
      assertEquals("listed changed(1)=3 deleted(1) deleted new=1", changes.next());
      real.put("/c/new", "2");
      assertEquals("new(1)=2", changes.next());
    }
  }

  /** Returns a watch that delivers no event, and whose revision is that of a supplier. */
  private Watch silentWatch(LongSupplier revision) {
    Watch never = real.watch(Keys.one("/never"));
    return (Watch)
        Proxy.newProxyInstance(
            Watch.class.getClassLoader(),
            new Class<?>[] {Watch.class},
            (proxy, method, arguments) ->
                method.getName().equals("revision")
                    ? revision.getAsLong()
                    : method.invoke(never, arguments));
  }

  @Test
  void progressDoesNotOutweighADifferenceThatTheCacheHasFound() throws Exception {
    real.put("/c/a", "1");
    AtomicLong progress = new AtomicLong();
    script.next("watch", call -> silentWatch(progress::get));
    try (PrefixCache cache = store.cache(Keys.prefix("/c/"), SHORT)) {
      RecordedChanges changes = RecordedChanges.of(cache, "/c/");
      assertEquals("listed a=1", changes.nextChange());
      real.delete("/c/a");
      script.beforeEachRange(
          range -> progress.compareAndSet(0, range.keys() instanceof Keys.One ? 0 : 1_000_000));
      assertEquals("listed a(1) deleted", changes.nextChange());
    }
  }

  @Test
  void cacheListsAgainIfItsWatchIsSilent() throws Exception {
    real.put("/c/a", "1");
    script.next("watch", call -> silentWatch(() -> 0));
    try (PrefixCache cache = store.cache(Keys.prefix("/c/"), SHORT)) {
      RecordedChanges changes = RecordedChanges.of(cache, "/c/");
      assertEquals("listed a=1", changes.nextChange());
      real.delete("/c/a");
      assertEquals("listed a(1) deleted", changes.nextChange());
    }
  }

  @Test
  @Tag("long")
  void cacheListsAgainIfItsWatchReportsProgressButOmitsADeletion() throws Exception {
    real.put("/c/a", "1");
    script.next("watch", call -> real.watch(Keys.one("/never")));
    try (PrefixCache cache = store.cache(Keys.prefix("/c/"), SHORT)) {
      RecordedChanges changes = RecordedChanges.of(cache, "/c/");
      assertEquals("listed a=1", changes.nextChange());
      real.delete("/c/a");
      assertEquals("listed a(1) deleted", changes.nextChange());
    }
  }

  @Test
  void cacheFollowsAStoreBackInTime() {
    real.put("/c/a", "1");
    script.next("watch", call -> real.watch(Keys.one("/never")));
    script.next("range", call -> new RangeResult(1_000_000, List.of(), false, 0));
    script.next("stream", call -> Stream.empty());
    try (PrefixCache cache = store.cache(Keys.prefix("/c/"), SHORT)) {
      Await.until("the restored key", () -> cache.get("/c/a").isPresent() && cache.isInTouch());
      assertEquals(real.status().revision(), cache.revision());
    }
  }

  @Test
  void cacheListsAgainIfTheStoreWentBackToARevisionAfterItsOwn() throws Exception {
    KeyValue restored = real.update("/c/a", old -> "backup");
    real.put("/c/a", "lost");
    try (PrefixCache cache = store.cache(Keys.prefix("/c/"), SHORT)) {
      RecordedChanges changes = RecordedChanges.of(cache, "/c/");
      assertEquals("listed a=lost", changes.nextChange());
      script.next("stream", call -> Stream.of(restored));
      // The last probe before the restore; the real store is the restored one.
      script.next("range", call -> new RangeResult(1_000_000, List.of(), false, 1));
      assertEquals("listed a(lost)=backup", changes.nextChange());
    }
  }

  @Test
  void cacheSurvivesAnErrorInAListener() throws Exception {
    try (PrefixCache cache = store.cache(Keys.prefix("/c/"), LONG)) {
      cache.addListener(
          change -> {
            if (!change.listed()) {
              throw new NoClassDefFoundError("a listener that fails on purpose");
            }
          });
      RecordedChanges changes = RecordedChanges.of(cache, "/c/");
      assertEquals("listed ", changes.next());
      real.put("/c/a", "1");
      assertEquals("a=1", changes.next());
    }
  }

  @Test
  void cacheReportsAnUnexpectedFailureAndGoesOn() throws Exception {
    CountDownLatch listening = new CountDownLatch(1);
    script.next("watch", call -> afterLatch(listening, () -> List.of().getFirst()));
    try (PrefixCache cache = store.cache(Keys.prefix("/c/"), LONG)) {
      RecordedChanges changes = RecordedChanges.of(cache, "/c/");
      listening.countDown();
      changes.await("out of touch");
      changes.await("in touch");
      real.put("/c/a", "1");
      assertEquals("a=1", changes.next());
    }
  }

  @Test
  void releaseThatWasRefusedCanBeRepeated() {
    try (Lease lease = real.lease(LONG)) {
      Lock.Held held = store.lock("/lock").acquire(lease);
      script.next(
          "txn",
          call -> {
            throw MetastoreException.of(ErrorCode.INVALID_AUTH_TOKEN);
          });
      assertThrows(RefusedException.class, held::close);
      held.close();
      assertEquals(0, queued());
    }
  }

  @Test
  void registrationSurvivesFailuresWhileItRegistersAgain() {
    try (var me = store.registry("/all").withTtl(LONG).register("me", "here")) {
      script.next("lease", NO_LEADER);
      script.next("txn", ANSWER_LOST);
      real.revokeLease(real.leases().getFirst());
      Await.until("the key", () -> me.isRegistered() && real.get(me.key()).isPresent());
    }
    assertEquals(List.of(), real.leases());
  }

  @Test
  void registerOrRetryOutlastsAFailedFirstAttempt() {
    script.next("txn", ANSWER_LOST);
    try (var me = store.registry("/all").withTtl(LONG).registerOrRetry("me", "here")) {
      Await.until("the key", () -> me.isRegistered() && real.get(me.key()).isPresent());
    }
    assertEquals(List.of(), real.leases());

    Metastore closed = Patient.inMemory().open();
    closed.close();
    try (var never =
        new ScriptedStore(closed).store().registry("/all").registerOrRetry("me", "here")) {
      assertFalse(never.isRegistered());
    }
  }

  @Test
  void badArgumentsAreNamed() {
    assertNamed("ttl", () -> store.lock("/l").withTtl(Duration.ZERO));
    assertNamed("ttl", () -> store.election("/e").withTtl(Duration.ofSeconds(Long.MAX_VALUE)));
    assertNamed("ttl", () -> store.put("/k", "v", Duration.ofSeconds(-1)));
    assertNamed("put", () -> store.put(Put.of("/k", "v").withLease(7), LONG));
    assertNamed("key", () -> store.put("", "v", LONG));
    assertNamed("key", () -> store.update("", old -> ""));
    assertNamed("key", () -> store.counter(""));
    assertNamed("name", () -> store.semaphore("", 1));
    assertNamed("permits", () -> store.semaphore("/s", 0));
    assertNamed("name", () -> store.registry(""));
    assertNamed("name", () -> store.readWriteLock(""));
    assertNamed("name", () -> store.barrier("", 2));
    assertNamed("parties", () -> store.barrier("/b", 0));
    assertNamed("parties", () -> store.barrier("/b", 129));
    assertNamed("prefix", () -> store.namespace(""));
    assertNamed("id", () -> store.registry("/r").register("", ""));
    assertNamed("staleness", () -> store.cache(Keys.all(), Duration.ZERO));
    assertEquals(List.of(), real.leases());
  }

  private static void assertNamed(String argument, Executable call) {
    String message =
        String.valueOf(assertThrows(IllegalArgumentException.class, call).getMessage());
    assertTrue(message.startsWith(argument + " must"), message);
  }
}
