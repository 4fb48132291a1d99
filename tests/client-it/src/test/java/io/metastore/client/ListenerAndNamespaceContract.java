package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Bytes;
import io.metastore.api.Compare;
import io.metastore.api.Delete;
import io.metastore.api.DeleteResult;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.ListeningWatch;
import io.metastore.api.Lock;
import io.metastore.api.Metastore;
import io.metastore.api.PrefixCache;
import io.metastore.api.Put;
import io.metastore.api.PutResult;
import io.metastore.api.Range;
import io.metastore.api.Txn;
import io.metastore.api.TxnResult;
import io.metastore.api.Watch;
import io.metastore.api.WatchEvent;
import io.metastore.api.WatchListener;
import io.metastore.api.WatchOptions;
import io.metastore.api.WatchOutcome;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.testkit.Await;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

/** Contract of watches with a listener and of namespaces, for every kind of store. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
abstract class ListenerAndNamespaceContract extends LockAndElectionContract {
  private static final Duration LONG = Duration.ofMinutes(2);

  private final String root = "/" + UUID.randomUUID();
  private final String below = root + "/";

  /** Listener that records its calls as lines, and misbehaves at some values. */
  private static final class Lines implements WatchListener {
    final BlockingQueue<String> lines = new LinkedBlockingQueue<>();
    final Set<Thread> threads = ConcurrentHashMap.newKeySet();

    @Override
    public void changed(WatchEvent event) {
      threads.add(Thread.currentThread());
      String value = event instanceof WatchEvent.Stored put ? put.entry().valueText() : "deleted";
      lines.add(value);
      if (value.equals("throw")) {
        throw new NoClassDefFoundError("a listener that fails on purpose");
      }
      if (value.equals("interrupt")) {
        Thread.currentThread().interrupt();
      }
    }

    @Override
    public void ended(WatchOutcome outcome) {
      threads.add(Thread.currentThread());
      lines.add(outcome.getClass().getSimpleName());
    }
  }

  private static List<String> keys(List<KeyValue> entries) {
    return entries.stream().map(KeyValue::keyText).toList();
  }

  @Test
  void listenerGetsEachChangeInOrderOnOneThreadWhateverItThrows() throws Exception {
    Lines listener = new Lines();
    long from = store.put(below + "a", "throw").revision();
    ListeningWatch watch = store.watch(WatchOptions.of(Keys.prefix(below)).from(from), listener);
    store.txn(Txn.when().then(Put.of(below + "b", "interrupt"), Put.of(below + "c", "3")));
    long last = store.delete(Delete.of(below + "a")).revision();
    Await.until("the last change", () -> watch.revision() >= last);
    assertEquals(Optional.empty(), watch.outcome());
    watch.close();
    assertTrue(watch.awaitEnd(LONG));
    assertEquals(
        List.of("throw", "interrupt", "3", "deleted", "Closed"), List.copyOf(listener.lines));
    assertEquals(1, listener.threads.size());
    assertFalse(listener.threads.contains(Thread.currentThread()));
  }

  @Test
  void actionOfAWatchMayLeaveAnInterruptOnTheStoresThread() throws Exception {
    Thread reader = Thread.currentThread();
    try (Watch watch = store.watch(Keys.prefix(below))) {
      watch.onActivity(
          () -> {
            if (!Thread.currentThread().equals(reader)) {
              Thread.currentThread().interrupt();
            }
          });
      for (int i = 0; i < 5; i++) {
        long revision = store.put(below + i, "").revision();
        assertEquals(revision, watch.poll(LONG).orElseThrow().revision());
      }
      assertEquals(0, watch.reconnections());
    }
  }

  @Test
  void blockedListenerHoldsBackOnlyItsOwnWatch() throws Exception {
    CompletableFuture<Void> release = new CompletableFuture<>();
    CountDownLatch called = new CountDownLatch(1);
    Lines other = new Lines();
    long revision = store.put(root, "1").revision();
    WatchOptions options = WatchOptions.of(Keys.one(root)).from(revision);
    ListeningWatch blocked =
        store.watch(
            options,
            event -> {
              called.countDown();
              release.join();
            });
    called.await();
    try (ListeningWatch free = store.watch(options, other)) {
      assertEquals("1", other.lines.take());
      Await.until("the revision", () -> free.revision() >= revision);
    }
    blocked.close();
    assertFalse(blocked.awaitEnd(Duration.ZERO));
    assertTrue(blocked.revision() < revision);
    release.complete(null);
    assertTrue(blocked.awaitEnd(LONG));
  }

  @Test
  void quietListenerHasNoThreadAndLaterHasTheClassLoaderOfItsCreator() throws Exception {
    Thread creator = Thread.currentThread();
    ClassLoader former = creator.getContextClassLoader();
    ClassLoader own = new ClassLoader(former) {};
    CompletableFuture<ClassLoader> used = new CompletableFuture<>();
    creator.setContextClassLoader(own);
    try (ListeningWatch watch =
        store
            .namespace(below)
            .watch(
                Keys.all(),
                event -> used.complete(Thread.currentThread().getContextClassLoader()))) {
      creator.setContextClassLoader(former);
      assertFalse(
          Thread.getAllStackTraces().keySet().stream()
              .anyMatch(
                  thread ->
                      thread.getName().endsWith("watch-listener")
                          && own.equals(thread.getContextClassLoader())));
      assertTrue(watch.revision() > 0);
      store.put(below + "a", "");
      assertEquals(own, used.get());
    }
  }

  @Test
  void listenerIsToldOfACompaction() throws Exception {
    long first = store.put(root, "1").revision();
    store.put(root, "2");
    store.compact(store.put(root, "3").revision());
    Lines listener = new Lines();
    try (ListeningWatch watch =
        store.watch(WatchOptions.of(Keys.one(root)).from(first), listener)) {
      assertEquals("Compacted", listener.lines.take());
      assertInstanceOf(WatchOutcome.Compacted.class, watch.outcome().orElseThrow());
    }
  }

  @Test
  void namespaceReachesNoKeyOutsideOfIt() {
    List<String> outside = List.of(root, below, root + "0");
    outside.forEach(key -> store.put(key, "outside"));
    Metastore view = store.namespace(below).withTimeout(LONG);
    view.put("a", "1");
    view.namespace("b/").put("c", "2");
    assertEquals("2", store.get(below + "b/c").orElseThrow().valueText());
    assertEquals(List.of("a", "b/c"), keys(view.range(Range.of(Keys.all())).entries()));
    assertEquals(List.of("a"), keys(view.stream(Range.of(Keys.between("", "b"))).toList()));
    assertEquals("a", view.async().get("a").join().orElseThrow().keyText());
    for (Executable empty : List.<Executable>of(() -> view.get(""), () -> view.delete(""))) {
      assertEquals(ErrorCode.EMPTY_KEY, assertThrows(RefusedException.class, empty).code());
    }
    DeleteResult all = view.delete(Delete.of(Keys.all()).returningPrevious());
    assertEquals(List.of("a", "b/c"), keys(all.previous()));
    assertEquals(outside, keys(store.range(Range.of(Keys.prefix(root))).entries()));
  }

  @Test
  void namespaceTranslatesNestedTransactionsAndEvents() {
    Metastore view = store.namespace(below);
    long from = view.put("a", "1").revision() + 1;
    try (Watch watch = view.watch(WatchOptions.of(Keys.all()).from(from).withPrevious())) {
      store.put(below, "outside");
      Txn inner = Txn.when(Compare.missing("a")).otherwise(Put.of("a", "2").returningPrevious());
      TxnResult outer = view.txn(Txn.when(Compare.value("a").equalTo("1")).then(inner));
      PutResult put = (PutResult) ((TxnResult) outer.results().getFirst()).results().getFirst();
      assertEquals("a", put.previous().orElseThrow().keyText());
      Optional<KeyValue> second = view.get("a");
      long deleted = view.delete(Delete.of("a")).revision();
      assertEquals(new WatchEvent.Stored(second.orElseThrow(), put.previous()), watch.next());
      assertEquals(new WatchEvent.Deleted(Bytes.of("a"), deleted, second), watch.next());
    }
  }

  @Test
  void namespaceHidesOtherKeysOfALeaseAndDoesNotRevokeThem() {
    Metastore view = store.namespace(below);
    view.put("a", "1", LONG);
    long lease = view.get("a").orElseThrow().lease();
    store.put(Put.of(root, "outside").withLease(lease));
    assertEquals(List.of(Bytes.of("a")), view.leaseStatus(lease).orElseThrow().keys());
    view.put("a", "2", LONG);
    assertTrue(store.get(root).isPresent());
  }

  @Test
  void recipesOfANamespaceAreThoseOfTheWholeName() {
    Metastore view = store.namespace(below);
    try (Lock.Held held = view.lock("lock").acquire();
        PrefixCache cache = view.cache("")) {
      assertEquals(Optional.empty(), store.lock(below + "lock").tryAcquire(Duration.ZERO));
      store.namespace(root + "-other/").lock("lock").acquire().close();
      assertTrue(view.txn(Txn.when(held.stillHeld())).succeeded());
      assertEquals(1, view.counter("n").increment());
      Await.until("the cache has the counter", () -> cache.get("n").isPresent());
    }
  }
}
