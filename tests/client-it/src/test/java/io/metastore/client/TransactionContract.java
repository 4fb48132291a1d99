package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Bytes;
import io.metastore.api.Codec;
import io.metastore.api.Committed;
import io.metastore.api.Compare;
import io.metastore.api.Delete;
import io.metastore.api.Election;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Lease;
import io.metastore.api.ListeningWatch;
import io.metastore.api.Lock;
import io.metastore.api.Metastore;
import io.metastore.api.Put;
import io.metastore.api.Range;
import io.metastore.api.Transaction;
import io.metastore.api.Txn;
import io.metastore.api.TypedCache;
import io.metastore.api.TypedKeys;
import io.metastore.api.TypedListener;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.api.error.UnavailableException;
import io.metastore.testkit.storage.Seed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

/** Contract of transactions as functions and of typed values, for every kind of store. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
abstract class TransactionContract extends LimitsContract {
  private static final Duration LONG = Duration.ofMinutes(2);

  private final String below = "/" + UUID.randomUUID() + "/";
  private final String other = "/" + UUID.randomUUID();

  private TypedKeys<Long> numbers() {
    return store.typed(below, Codec.DECIMAL);
  }

  private static RefusedException assertRefused(ErrorCode code, String named, Executable call) {
    RefusedException refused = assertThrows(RefusedException.class, call);
    assertEquals(code, refused.code());
    assertTrue(String.valueOf(refused.getMessage()).contains(named), refused::toString);
    return refused;
  }

  /** Makes a write that a transaction's function cannot make on its own thread. */
  static void onAnotherThread(Runnable write) {
    CompletableFuture.runAsync(write, task -> Thread.ofPlatform().start(task)).join();
  }

  /** Returns what each run has read, if another client makes a change after the first read. */
  private <T> List<T> runsWith(Function<Transaction, T> read, Runnable change) {
    List<T> runs = new ArrayList<>();
    store.transactWithoutResult(
        tx -> {
          runs.add(read.apply(tx));
          if (runs.size() == 1) {
            onAnotherThread(change);
          }
          tx.put(other, "run " + runs.size());
        });
    assertEquals("run " + runs.size(), store.get(other).orElseThrow().valueText());
    assertEquals(1, store.get(other).orElseThrow().version(), "writes of the key");
    store.delete(other);
    return runs;
  }

  @Test
  void functionReadsOneRevisionAndItsOwnWrites() {
    TypedKeys<Long> numbers = numbers();
    List.of("a", "b", "c").forEach(id -> numbers.put(id, 1L));
    Map<String, Long> seen =
        store.transact(
            tx -> {
              assertEquals(Optional.of(1L), tx.get(numbers, "a"));
              onAnotherThread(() -> numbers.put("b", 2L));
              tx.prefetch(numbers, List.of("b", "c"));
              assertEquals(Optional.of("1"), tx.get(below + "b"));
              return tx.list(numbers);
            });
    assertEquals(Map.of("a", 1L, "b", 1L, "c", 1L), seen);
    store.transactWithoutResult(
        tx -> {
          tx.put(numbers, "a", 5L);
          tx.put(numbers, "d", 6L);
          tx.put(numbers, "d", 7L);
          tx.delete(numbers, "b");
          tx.put(other, "outside");
          assertEquals(Optional.empty(), tx.get(numbers, "b"));
          assertEquals(
              Map.of(below + "a", "5", below + "c", "1", below + "d", "7"), tx.list(below));
        });
    assertEquals(Map.of("a", 5L, "c", 1L, "d", 7L), numbers.list());
  }

  @Test
  void functionRunsAgainAfterEachKindOfChangeOfItsReads() {
    TypedKeys<Long> numbers = numbers();
    Function<Transaction, Long> get = tx -> tx.get(numbers, "a").orElse(0L);
    assertEquals(List.of(0L, 1L), runsWith(get, () -> numbers.put("a", 1L)));
    assertEquals(List.of(1L, 2L), runsWith(get, () -> numbers.put("a", 2L)));
    assertEquals(List.of(2L), runsWith(get, () -> numbers.put("b", 2L)));
    assertEquals(List.of(2L, 0L), runsWith(get, () -> numbers.delete("a")));
    Function<Transaction, Integer> count = tx -> tx.list(numbers).size();
    assertEquals(List.of(1, 2), runsWith(count, () -> numbers.put("c", 1L)));
    assertEquals(List.of(2, 2), runsWith(count, () -> numbers.put("c", 2L)));
    assertEquals(List.of(2, 1), runsWith(count, () -> numbers.delete("b")));
  }

  @Test
  @Tag("long")
  void listOfMoreKeysThanARequestHasConditionsNoticesEachChange() {
    TypedKeys<Long> numbers = numbers();
    for (int hundred = 0; hundred < 45; hundred++) {
      IntStream ids = IntStream.range(100 * hundred, 100 * hundred + 100);
      store.txn(Txn.when().then(ids.mapToObj(id -> Put.of(below + id, "1")).toArray(Put[]::new)));
    }
    Function<Transaction, Integer> count = tx -> tx.list(numbers).size();
    assertEquals(List.of(4500), runsWith(count, () -> store.put(other + "x", "")));
    assertEquals(List.of(4500, 4499), runsWith(count, () -> numbers.delete("2718")));
    assertEquals(List.of(4499, 4500), runsWith(count, () -> numbers.put("new", 1L)));
    assertRefused(
        ErrorCode.CONDITION_FAILED,
        other,
        () ->
            store.transactWithoutResult(
                tx -> {
                  tx.require(Compare.exists(other));
                  tx.put(other, "has " + count.apply(tx));
                }));
    store.delete(Delete.of(Keys.prefix(below)));
  }

  @Test
  @Tag("long")
  void tableOfThousandsOfKeysIsCreatedAndDroppedInOneRevision() {
    TypedKeys<Long> numbers = numbers();
    List<String> ids = IntStream.range(0, 10_000).mapToObj(Integer::toString).toList();
    AtomicInteger runs = new AtomicInteger();
    Function<Transaction, Boolean> create =
        tx -> {
          tx.require(Compare.missing(other + "x"));
          tx.get(other);
          if (runs.incrementAndGet() == 1) {
            onAnotherThread(() -> store.put(other, "rival"));
          }
          ids.forEach(id -> tx.put(numbers, id, (long) runs.get()));
          return true;
        };
    long revision = store.transactWithRevision(create).revision();
    assertEquals(2, runs.get());
    List<KeyValue> stored = store.range(Range.of(Keys.prefix(below))).entries();
    assertEquals(ids.size(), stored.size());
    assertTrue(stored.stream().allMatch(entry -> entry.createRevision() == revision));
    store.transactWithoutResult(tx -> tx.deleteAll(numbers));
    assertEquals(Map.of(), numbers.list());
  }

  @Test
  void rangeDeletesAndPutsTakeEffectInTheirOrder() {
    Random random = new Random(Seed.of("rangeDeletesAndPutsTakeEffectInTheirOrder"));
    Metastore view = store.namespace(below);
    List<String> keys = List.of("\0", "a", "a\0", "a\0\0", "aa", "b", "c", "d", "e");
    TreeMap<String, String> model = new TreeMap<>();
    for (int round = 0; round < 60; round++) {
      String value = "round " + round;
      view.transactWithoutResult(
          tx -> {
            for (int step = 0; step < 8; step++) {
              String key = keys.get(random.nextInt(keys.size()));
              String end = keys.get(random.nextInt(1, keys.size()));
              switch (random.nextInt(9)) {
                case 0, 1 -> {
                  tx.delete(Keys.between(key, end));
                  model.keySet().removeIf(k -> k.compareTo(key) >= 0 && k.compareTo(end) < 0);
                }
                case 2 -> {
                  tx.delete(new Keys.From(Bytes.of(end)));
                  model.tailMap(end).clear();
                }
                case 3 -> {
                  tx.delete(key);
                  model.remove(key);
                }
                case 4 -> assertEquals(Optional.ofNullable(model.get(key)), tx.get(key));
                default -> {
                  tx.put(key, value);
                  model.put(key, value);
                }
              }
            }
            assertEquals(model, tx.list(""));
          });
      assertEquals(model, view.transact(tx -> tx.list("")), value);
    }
    assertThrows(
        IllegalArgumentException.class,
        () -> view.transactWithoutResult(tx -> tx.delete(Keys.prefix(""))));
  }

  @Test
  void functionCannotWriteBesideItsTransaction() {
    Lock.Held held = store.lock(below + "lock").acquire();
    List<Executable> slips =
        List.of(
            () -> store.put(other, ""),
            () -> store.put(other, "", LONG),
            () -> store.delete(other),
            () -> store.txn(Txn.when().otherwise(Txn.when().then(Put.of(other, "")))),
            () -> store.async().put(Put.of(other, "")),
            () -> store.namespace(other).put("a", ""),
            () -> store.withTimeout(LONG).update(other, old -> ""),
            () -> store.transactWithoutResult(inner -> inner.put(other, "")),
            () -> store.counter(other).increment(),
            () -> store.queue(other, Codec.TEXT).offer(""),
            () -> store.queue(other, Codec.TEXT).take(),
            () -> numbers().put("a", 1L));
    store.transactWithoutResult(
        tx -> {
          slips.forEach(slip -> assertThrows(IllegalStateException.class, slip));
          assertTrue(store.txn(Txn.when().then(Range.of(other))).succeeded());
          held.close();
          store.lock(below + "lock").acquire().close();
        });
    assertThrows(
        IllegalStateException.class, () -> store.update(other, old -> "" + store.delete(below)));
    assertEquals(0, store.range(Range.of(Keys.prefix(other))).count());
    assertEquals(0, store.range(Range.of(Keys.prefix(below))).count());
  }

  @Test
  void interruptBeforeTheCommitWritesNothingAndSaysSo() {
    for (boolean readsLater : List.of(false, true)) {
      Consumer<Transaction> function =
          tx -> {
            tx.put(other, "");
            Thread.currentThread().interrupt();
            if (readsLater) {
              tx.get(below);
            }
          };
      assertRefused(ErrorCode.CANCELED, "nothing", () -> store.transactWithoutResult(function));
      assertTrue(Thread.interrupted());
    }
    store.put(below, "later");
    assertEquals(Optional.empty(), store.get(other));
  }

  @Test
  void typedKeysHaveRevisionsPagesAndAWatchFromARevision() throws Exception {
    TypedKeys<Long> numbers = numbers();
    assertTrue(numbers.putIfAbsent("a", 1L));
    assertFalse(numbers.putIfAbsent("a", 9L));
    // The last two ids have another order in UTF-16 than in UTF-8.
    List<String> ids = List.of("a", "b", "\uff21", "\ud83d\ude00");
    Committed<String> all =
        store.transactWithRevision(
            tx -> {
              ids.forEach(id -> tx.put(numbers, id, 2L));
              return "result";
            });
    assertEquals("result", all.result());
    assertEquals(Optional.of(new TypedKeys.Entry<>("a", 2L, all.revision())), numbers.entry("a"));
    TypedKeys.Page<Long> first = numbers.page("", 3);
    assertTrue(numbers.putIfUnchanged("a", 3L, all.revision()));
    assertFalse(numbers.putIfUnchanged("a", 9L, all.revision()));
    numbers.delete(ids.getLast());
    TypedKeys.Page<Long> second = numbers.page(first.next().orElseThrow(), 3, first.revision());
    assertEquals(
        ids,
        Stream.of(first, second)
            .flatMap(page -> page.entries().stream())
            .map(e -> e.id())
            .toList());
    assertEquals(Optional.empty(), second.next());

    BlockingQueue<String> changes = new LinkedBlockingQueue<>();
    TypedListener<Long> listener = change -> changes.add(change.previous() + " " + change.value());
    try (var _ = numbers.watch(second.revision() + 1, listener)) {
      assertEquals("Optional[2] Optional[3]", changes.take());
      assertEquals("Optional[2] Optional.empty", changes.take());
    }
  }

  @Test
  void exceptionOfTheFunctionWritesNothingAndEndsTheTransaction() {
    List<Transaction> runs = new ArrayList<>();
    RuntimeException own = new UnavailableException(ErrorCode.NO_LEADER, "of another call");
    Consumer<Transaction> failing =
        tx -> {
          runs.add(tx);
          tx.put(other, "written");
          throw own;
        };
    assertSame(
        own, assertThrows(RuntimeException.class, () -> store.transactWithoutResult(failing)));
    assertEquals(1, runs.size());
    assertThrows(IllegalStateException.class, () -> runs.getFirst().put(other, "late"));
    assertEquals(Optional.empty(), store.get(other));
  }

  @Test
  void failedRequirementIsNotRetriedEvenBesideAConflict() {
    Election.Leadership term = store.election(below + "leader").campaign("me");
    AtomicInteger runs = new AtomicInteger();
    Consumer<Transaction> fenced =
        tx -> {
          tx.require(term.stillLeading());
          tx.put(other, tx.get(other).orElse("") + "+");
          if (runs.incrementAndGet() == 2) {
            onAnotherThread(() -> store.put(other, "rival"));
            term.close();
          }
        };
    store.transactWithoutResult(fenced);
    assertRefused(ErrorCode.CONDITION_FAILED, "leader", () -> store.transactWithoutResult(fenced));
    assertEquals(2, runs.get());
    assertEquals("rival", store.get(other).orElseThrow().valueText());
    assertRefused(
        ErrorCode.CONDITION_FAILED,
        "leader",
        () -> store.transactWithoutResult(tx -> tx.require(term.stillLeading())));
  }

  @Test
  void transactionPutsOnALeaseAndCanKeepIt() {
    TypedKeys<Long> numbers = numbers();
    try (Lease lease = store.lease(LONG)) {
      numbers.put("kept", 1L, lease);
      store.transactWithoutResult(
          tx -> {
            tx.put(Put.of(below + "kept", "2").keepingLease());
            tx.put(numbers, "new", 1L, lease);
            tx.put(Put.of(below + "new", "3").keepingLease());
            tx.put(numbers, "plain", 4L);
          });
      assertEquals(Map.of("kept", 2L, "new", 3L, "plain", 4L), numbers.list());
    }
    assertEquals(Map.of("plain", 4L), numbers.list());
  }

  @Test
  void oneTransactionSpansNamespaces() {
    Metastore view = store.namespace(below);
    TypedKeys<String> outside = store.typed(other, Codec.TEXT);
    view.put("a", "1");
    view.transactWithoutResult(
        tx -> {
          tx.require(Compare.exists("a"));
          tx.put("b", "2");
          tx.put(outside, "/seen", tx.list("").toString());
        });
    assertEquals(Optional.of("{a=1, b=2}"), outside.get("/seen"));
    TypedKeys<Long> inside = view.typed("", Codec.DECIMAL);
    assertEquals(Map.of("a", 1L, "b", 2L), store.transact(tx -> tx.list(inside)));
  }

  @Test
  void competingTransfersAllTakeEffectOnce() throws Exception {
    TypedKeys<Long> accounts = numbers();
    Callable<Long> transfer =
        () ->
            store.transact(
                tx -> {
                  long number = tx.get(accounts, "to").orElse(0L) + 1;
                  tx.put(accounts, "from", tx.get(accounts, "from").orElse(0L) - 1);
                  tx.put(accounts, "to", number);
                  return number;
                });
    Set<Long> numbers = new HashSet<>();
    try (ExecutorService threads = Executors.newFixedThreadPool(8)) {
      for (Future<Long> done : threads.invokeAll(Collections.nCopies(40, transfer))) {
        numbers.add(done.get());
      }
    }
    assertEquals(40, numbers.size());
    assertEquals(Map.of("from", -40L, "to", 40L), accounts.list());
  }

  @Test
  void typedKeysHaveTheBasicCalls() {
    TypedKeys<Long> numbers = numbers();
    store.put(below, "has no id");
    numbers.put("a", 1L, LONG);
    long lease = store.get(below + "a").orElseThrow().lease();
    assertEquals(2, numbers.update("a", old -> old.orElseThrow() + 1));
    assertEquals(lease, store.get(below + "a").orElseThrow().lease());
    assertEquals(Map.of("a", 2L), numbers.list());
    assertTrue(store.revokeLease(lease));
    assertEquals(Optional.empty(), numbers.get("a"));
    assertThrows(IllegalArgumentException.class, () -> numbers.get(""));
  }

  @Test
  void interruptOfATypedListenerDoesNotReachItsNextChange() throws Exception {
    TypedKeys<Long> numbers = numbers();
    BlockingQueue<Boolean> interrupted = new LinkedBlockingQueue<>();
    try (TypedCache<Long> cache = numbers.cache()) {
      cache.addListener(
          change -> {
            interrupted.add(Thread.currentThread().isInterrupted());
            Thread.currentThread().interrupt();
          });
      store.transactWithoutResult(tx -> List.of("a", "b").forEach(id -> tx.put(numbers, id, 1L)));
      assertEquals(List.of(false, false), List.of(interrupted.take(), interrupted.take()));
    }
  }

  @Test
  void undecodableValueNamesItsKeyAndStopsNeitherCacheNorWatch() throws Exception {
    TypedKeys<Long> numbers = numbers();
    BlockingQueue<String> watched = new LinkedBlockingQueue<>();
    BlockingQueue<String> cached = new LinkedBlockingQueue<>();
    TypedListener<Long> recording =
        new TypedListener<>() {
          @Override
          public void changed(Change<Long> change) {
            watched.add(change.id() + "=" + change.value().orElse(0L));
          }

          @Override
          public void undecodable(String id, RefusedException failure) {
            watched.add(id + " " + failure.code());
          }
        };
    try (ListeningWatch watch = numbers.watch(recording);
        TypedCache<Long> cache = numbers.cache()) {
      cache.addListener(change -> cached.add(change.id() + "=" + change.value().orElse(0L)));
      Txn both = Txn.when().then(Put.of(below + "bad", "x"), Put.of(below + "good", "1"));
      assertTrue(cache.awaitRevision(store.txn(both).revision(), LONG));
      for (Executable read :
          List.<Executable>of(
              () -> numbers.get("bad"),
              numbers::list,
              () -> cache.get("bad"),
              () -> store.transact(tx -> tx.get(numbers, "bad")))) {
        assertRefused(ErrorCode.UNDECODABLE_VALUE, below + "bad", read);
      }
      assertEquals(Map.of("good", 1L), cache.snapshot().values());
      assertEquals(Set.of("bad"), cache.snapshot().undecodable().keySet());
      numbers.delete("bad");
      assertEquals(
          List.of("bad UNDECODABLE_VALUE", "good=1", "bad=0"),
          List.of(watched.take(), watched.take(), watched.take()));
      assertEquals(List.of("good=1", "bad=0"), List.of(cached.take(), cached.take()));
      assertEquals(Optional.empty(), watch.outcome());
    }
  }
}
