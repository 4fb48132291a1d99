package io.metastore.core.count;

import static io.metastore.core.StoreUnderTest.compaction;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.core.Ops;
import io.metastore.core.StoreUnderTest;
import io.metastore.core.Texts;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.message.TxnResponse;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.StoreMeta;
import io.metastore.testkit.storage.Seed;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of counts by an index of several levels, against the sets of keys at each revision. */
final class CountIndexTest {
  private static final CountLimits SMALL = new CountLimits(8, 4, 3, 40, 30, 4000);
  private static final int KEYS = 400;

  @TempDir Path directory;

  private static String key(int number) {
    return "k" + Integer.toString(number, 7);
  }

  private static List<Proposal> puts(int from, int to) {
    return IntStream.range(from, to).mapToObj(n -> Texts.put(key(n), "v")).toList();
  }

  private static RangeRequest.Builder count(String from, String to) {
    return Texts.range(from, to).setCountOnly(true);
  }

  private static CountStep step(StoreUnderTest store, CountLimits limits) {
    try (PublishedView view = store.view()) {
      CountStep step = CountStep.next(view, limits);
      store.stateMachine().applyMaintenance(step.batch());
      return step;
    }
  }

  private static void catchUp(StoreUnderTest store) {
    catchUp(store, SMALL);
  }

  /** Runs steps until the index is complete. Returns the size of the largest batch. */
  private static long catchUp(StoreUnderTest store, CountLimits limits) {
    long largest = 0;
    for (int steps = 0; steps < 10_000; steps++) {
      CountStep step = step(store, limits);
      largest = Math.max(largest, step.batch().bytes());
      if (step.complete()) {
        return largest;
      }
    }
    throw new AssertionError("the steps do not end");
  }

  private static boolean hasIndex(StoreUnderTest store) {
    try (PublishedView view = store.view()) {
      return CountIndex.of(view.view()).isPresent();
    }
  }

  private static int rows(StoreUnderTest store) {
    KeyRange all = KeyRange.prefix(StoreMeta.countPrefix());
    int rows = 0;
    try (PublishedView view = store.view();
        Cursor cursor = view.view().scan(Keyspace.META, all, ScanDirection.FORWARD)) {
      while (cursor.next()) {
        rows++;
      }
    }
    return rows;
  }

  @ParameterizedTest
  @ValueSource(strings = {"memory", "rocksdb"})
  @Tag("long")
  void everyCountIsRightWhileTheIndexFollows(String engine) {
    long seed = Seed.of("CountIndexTest");
    try (StoreUnderTest store = StoreUnderTest.open(engine, directory)) {
      RandomHistory history = new RandomHistory(store, new Random(seed), "seed " + seed);
      for (int round = 0; round < 600; round++) {
        history.change();
        history.maintain();
        history.check();
      }
      catchUp(store);
      assertTrue(hasIndex(store));
    }
  }

  /** Random changes of a store, and the keys that each revision must have. */
  private static final class RandomHistory {
    private final StoreUnderTest store;
    private final Random random;
    private final String name;
    private final NavigableMap<Long, NavigableSet<String>> revisions = new TreeMap<>();

    RandomHistory(StoreUnderTest store, Random random, String name) {
      this.store = store;
      this.random = random;
      this.name = name;
      revisions.put(1L, new TreeSet<>());
    }

    private NavigableSet<String> keysAt(long revision) {
      return Objects.requireNonNull(revisions.get(revision));
    }

    private String anyKey() {
      return key(random.nextInt(KEYS));
    }

    /** Applies a transaction that puts or deletes keys, and then counts them. */
    void change() {
      NavigableSet<String> keys = new TreeSet<>(revisions.lastEntry().getValue());
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      if (random.nextInt(5) == 0) {
        String from = anyKey();
        String to = random.nextInt(12) == 0 ? "l" : from + "~";
        keys.subSet(from, to).clear();
        txn.addSuccess(Ops.delete(from, to));
      } else {
        for (String key : new TreeSet<>(anyKeys(1 + random.nextInt(30)))) {
          keys.add(key);
          txn.addSuccess(Ops.put(key, "v"));
        }
      }
      String from = anyKey();
      long older = anyRevision();
      txn.addSuccess(Ops.range(count(from, "l")));
      txn.addSuccess(Ops.range(count(from, "l").setRevision(older)));
      TxnResponse.Builder done =
          (TxnResponse.Builder) store.done(Proposal.newBuilder().setTxn(txn));
      int last = done.getResponsesCount() - 1;
      assertEquals(
          keys.tailSet(from).size(),
          done.getResponses(last - 1).getResponseRange().getCount(),
          name);
      assertEquals(
          keysAt(older).tailSet(from).size(),
          done.getResponses(last).getResponseRange().getCount(),
          name);
      revisions.put(done.getHeader().getRevision(), keys);
    }

    private List<String> anyKeys(int count) {
      return IntStream.range(0, count).mapToObj(n -> anyKey()).toList();
    }

    /** Returns a readable revision, mostly a recent one. */
    private long anyRevision() {
      long back = random.nextInt(random.nextBoolean() ? 4 : 60);
      return Math.max(revisions.firstKey(), revisions.lastKey() - back);
    }

    void maintain() {
      for (int steps = random.nextInt(4); steps > 0; steps--) {
        step(store, SMALL);
      }
      long mark = anyRevision();
      if (random.nextInt(30) == 0 && mark > revisions.firstKey()) {
        store.done(compaction(mark));
        revisions.headMap(mark).clear();
      }
      if (random.nextInt(3) == 0) {
        store.purgeStep(50);
      }
      if (random.nextInt(100) == 0) {
        store.engine().flush();
      } else if (random.nextInt(150) == 0) {
        store.restart();
      }
    }

    /** Reads a range in pages, in either direction, and checks the count of each page. */
    void check() {
      long revision = anyRevision();
      String from = anyKey();
      String to = random.nextBoolean() ? "l" : anyKey();
      boolean descending = random.nextBoolean();
      for (int page = 0; page < 3 && from.compareTo(to) < 0; page++) {
        NavigableSet<String> keys = keysAt(revision).subSet(from, true, to, false);
        RangeRequest.Builder request = Texts.range(from, to).setRevision(revision).setLimit(5);
        if (descending) {
          request.setSortOrder(RangeRequest.SortOrder.DESCEND);
        }
        RangeResponse response = store.range(request.build());
        List<String> expected = new ArrayList<>(descending ? keys.descendingSet() : keys);
        List<String> found =
            response.getKvsList().stream().map(kv -> kv.getKey().toStringUtf8()).toList();
        assertEquals(expected.subList(0, Math.min(5, keys.size())), found, name);
        assertEquals(keys.size(), response.getCount(), name);
        assertEquals(keys.size() > 5, response.getMore(), name);
        if (!response.getMore()) {
          break;
        }
        // Other members may answer the pages in between.
        int skipped = random.nextBoolean() ? 0 : random.nextInt(keys.size() - 4);
        String last = expected.get(4 + skipped);
        to = descending ? last : to;
        from = descending ? from : last + (random.nextBoolean() ? "\0" : "");
      }
    }
  }

  /** Each round has ten times the changes that a step keeps in memory, and only one step. */
  @ParameterizedTest
  @ValueSource(strings = {"ascending", "descending", "scattered", "deletes", "overwrites"})
  void oneStepKeepsUpWithAnyNumberOfWrites(String load) {
    CountLimits limits = new CountLimits(8, 256, 4, 200, 128, 1 << 20);
    int perRound = 10 * limits.stepDeltasMax();
    Random random = new Random(1);
    try (StoreUnderTest store = StoreUnderTest.open("memory", directory)) {
      store.doneTogether(puts(0, KEYS));
      catchUp(store, limits);
      for (int round = 0; round < 6; round++) {
        List<Proposal> writes = new ArrayList<>();
        for (int n = round * perRound; n < (round + 1) * perRound; n++) {
          int number =
              switch (load) {
                case "descending" -> 999_999 - n;
                case "scattered" -> random.nextInt(1_000_000);
                case "overwrites" -> 100_000 + n % 500;
                default -> 100_000 + n;
              };
          writes.add(Texts.put("m" + number, "v"));
          if (load.equals("deletes") && n >= 1000) {
            writes.add(Texts.delete("m" + (number - 1000), "m" + (number - 1000) + "\0"));
          }
        }
        store.doneTogether(writes);
        step(store, limits);
        try (PublishedView view = store.view()) {
          CountRows.Header header = CountIndex.of(view.view()).orElseThrow().header();
          assertEquals(view.revisionToRead() + 1, header.position().main());
          assertEquals(view.keys(), header.root().keys());
          long largest = header.root().largest();
          assertTrue(largest <= limits.spanKeysMax(), "a span has " + largest + " keys");
        }
      }
    }
  }

  @Test
  void aSmallStoreHasNoIndex() {
    try (StoreUnderTest store = StoreUnderTest.open("memory", directory)) {
      store.doneTogether(puts(0, SMALL.keysMin() - 1));
      catchUp(store);
      assertEquals(0, rows(store));
    }
  }

  @Test
  void theIndexShrinksWithTheStore() {
    try (StoreUnderTest store = StoreUnderTest.open("memory", directory)) {
      store.doneTogether(puts(0, KEYS));
      catchUp(store);
      assertTrue(rows(store) > KEYS / 10, "the index has only " + rows(store) + " rows");
      store.doneTogether(List.of(Texts.delete("k", "l")));
      catchUp(store);
      assertEquals(1, rows(store), "only the header is left");
    }
  }

  @Test
  void aPurgeIsAllowedWhenTheIndexHasPassedTheMark() {
    try (StoreUnderTest store = StoreUnderTest.open("memory", directory)) {
      store.doneTogether(puts(0, 100));
      catchUp(store);
      store.doneTogether(puts(100, 200));
      store.done(compaction(201));
      try (PublishedView view = store.view()) {
        assertFalse(CountIndex.allowsPurge(view));
      }
      catchUp(store);
      try (PublishedView view = store.view()) {
        assertTrue(CountIndex.allowsPurge(view));
      }
      store.purgeStep(1000);
      assertTrue(hasIndex(store));
    }
  }

  @Test
  void anIndexThatAnEarlierReleaseHasPurgedPastIsBuiltAgain() {
    try (StoreUnderTest store = StoreUnderTest.open("memory", directory)) {
      store.doneTogether(puts(0, 100));
      catchUp(store);
      store.doneTogether(puts(100, 200));
      store.done(compaction(201));
      store.purgeStep(1000);
      assertFalse(hasIndex(store));
      assertEquals(200, store.range(count("k", "l").build()).getCount());
      catchUp(store);
      assertTrue(hasIndex(store));
      assertEquals(200, store.range(count("k", "l").build()).getCount());
    }
  }

  @Test
  void scatteredChangesInALargeStoreMakeSmallBatches() {
    String prefix = "p".repeat(200);
    CountLimits limits = new CountLimits(8, 4, 32, 1000, 30, 80_000);
    try (StoreUnderTest store = StoreUnderTest.open("memory", directory)) {
      store.doneTogether(
          IntStream.range(1000, 5000).mapToObj(n -> Texts.put(prefix + n, "v")).toList());
      catchUp(store, limits);
      store.doneTogether(
          IntStream.range(25, 125).mapToObj(n -> Texts.put(prefix + 40 * n + "a", "v")).toList());
      long largest = catchUp(store, limits);
      assertTrue(largest <= limits.stepBytesMax() / 2, "a batch has " + largest + " bytes");
      assertEquals(3075, store.range(count(prefix + 1500, prefix + 4500).build()).getCount());
    }
  }

  @Test
  void keysWithALongCommonPrefixMakeSmallNodes() {
    String prefix = "p".repeat(40_000);
    try (StoreUnderTest store = StoreUnderTest.open("memory", directory)) {
      store.doneTogether(
          IntStream.range(100, 200).mapToObj(n -> Texts.put(prefix + n, "v")).toList());
      CountLimits wide = new CountLimits(8, 4, 128, 40, 30, 1 << 20);
      long largest = catchUp(store, wide);
      assertTrue(largest < 20L * prefix.length(), "a batch has " + largest + " bytes");
      assertEquals(70, store.range(count(prefix + 120, prefix + 190).build()).getCount());
    }
  }
}
