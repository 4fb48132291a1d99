package io.metastore.core.keyindex;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageView;
import io.metastore.core.Ops;
import io.metastore.core.StoreUnderTest;
import io.metastore.core.Texts;
import io.metastore.core.message.AlarmRequest;
import io.metastore.core.message.AlarmType;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeRequest.SortOrder;
import io.metastore.core.message.RangeRequest.SortTarget;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.message.TxnResponse;
import io.metastore.core.mvcc.HistoryScan;
import io.metastore.core.mvcc.KeyScan;
import io.metastore.core.mvcc.OperationCounts;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.RecordPart;
import io.metastore.core.task.TaskScope;
import io.metastore.testkit.storage.Seed;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of scans by the key index, against scans of CURRENT. */
final class KeyIndexTest {
  private static final KeyIndexPass.Limits SMALL = new KeyIndexPass.Limits(4, 12, 2);
  private static final String LARGE = "v".repeat(600);
  private static final int MANY = 3000;

  @TempDir Path directory;

  /** Number of keys that scans have read from CURRENT. */
  private int scanned;

  private static String key(int number) {
    return "k" + Integer.toString(number, 7);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static void fill(StoreUnderTest store, String value) {
    store.doneTogether(IntStream.range(0, MANY).mapToObj(n -> Texts.put(key(n), value)).toList());
  }

  private static void listKeys(StoreUnderTest store) {
    store.range(Texts.everything().setKeysOnly(true).build());
  }

  private static Optional<KeyIndexPass> nextPass(StoreUnderTest store, KeyIndexPass.Limits limits) {
    try (PublishedView view = store.view()) {
      return KeyIndexPass.next(view, 1, 0, limits);
    }
  }

  private static void step(StoreUnderTest store, KeyIndexPass pass) {
    try (PublishedView view = store.view()) {
      store.stateMachine().applyMaintenance(pass.step(view.view()));
    }
  }

  private static void catchUp(StoreUnderTest store, KeyIndexPass.Limits limits) {
    for (var pass = nextPass(store, limits); pass.isPresent(); pass = nextPass(store, limits)) {
      while (!pass.get().isComplete()) {
        step(store, pass.get());
      }
    }
  }

  /** Opens a scan without the index, which counts its keys. */
  private KeyScan plain(
      PublishedView view, KeyRange range, long revision, ScanDirection direction) {
    KeyScan scan = new HistoryScan(view.view(), range, revision, direction, RecordPart.WHOLE);
    return new CountedScan(scan, () -> scanned++);
  }

  private static List<String> all(KeyScan scan) {
    List<String> keys = new ArrayList<>();
    try (scan) {
      while (scan.next()) {
        String key = new String(scan.key(), StandardCharsets.UTF_8);
        keys.add(key + " " + HexFormat.of().formatHex(scan.record().metadata()));
      }
    }
    return keys;
  }

  /** Checks a scan by the index. Returns the number of keys that it has read from CURRENT. */
  private int check(StoreUnderTest store, KeyRange range, String name) {
    return check(store, range, revision(store), ScanDirection.FORWARD, name);
  }

  private int check(
      StoreUnderTest store, KeyRange range, long revision, ScanDirection direction, String name) {
    try (PublishedView view = store.view()) {
      long readable = Math.max(revision, Math.max(1, view.compactedRevision()));
      Function<KeyRange, KeyScan> plain = keys -> plain(view, keys, readable, direction);
      List<String> expected = all(plain.apply(range));
      scanned = 0;
      assertEquals(
          expected, all(new KeyIndexScan(view, range, readable, direction, 1, plain)), name);
      return scanned;
    }
  }

  private static void change(StoreUnderTest store, Random random) {
    for (int i = random.nextInt(8); i >= 0; i--) {
      int number = random.nextInt(400);
      if (random.nextInt(8) == 0) {
        store.done(Texts.delete(key(number), key(number) + "~").toBuilder());
      } else {
        boolean small = key(number).startsWith("k3") ^ (random.nextInt(10) == 0);
        store.done(StoreUnderTest.put(key(number), small ? "v" : LARGE));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"memory", "rocksdb"})
  @Tag("long")
  void everyScanIsRightWhileTheIndexFollows(String engine) {
    long seed = Seed.of("KeyIndexTest");
    Random random = new Random(seed);
    try (StoreUnderTest store = StoreUnderTest.open(engine, directory)) {
      Optional<KeyIndexPass> pass = Optional.empty();
      for (int round = 0; round < 800; round++) {
        change(store, random);
        // Without steps for a while, the position falls behind a purge.
        for (int steps = round % 200 < 160 ? random.nextInt(12) : 0; steps > 0; steps--) {
          pass = pass.filter(running -> !running.isComplete()).or(() -> nextPass(store, SMALL));
          pass.ifPresent(running -> step(store, running));
        }
        if (random.nextInt(30) == 0) {
          var _ = store.propose(StoreUnderTest.compaction(revision(store)));
          store.purgeStep(1 + random.nextInt(500));
        } else if (random.nextInt(100) == 0) {
          store.restart();
          pass = Optional.empty();
        }
        check(store, KeyRange.all(), "seed " + seed);
        byte[] from = bytes(key(random.nextInt(400)));
        for (byte[] to : List.of(bytes("k7"), bytes(key(random.nextInt(400))))) {
          long revision = revision(store) - (random.nextBoolean() ? 0 : random.nextInt(100));
          ScanDirection direction =
              random.nextBoolean() ? ScanDirection.FORWARD : ScanDirection.BACKWARD;
          check(store, KeyRange.of(from, to), revision, direction, "seed " + seed);
        }
      }
    }
  }

  private static long revision(StoreUnderTest store) {
    return store.stateMachine().state().revision();
  }

  @Test
  void onlyBlocksWithManyChangesAreScanned() {
    try (StoreUnderTest store = StoreUnderTest.open("memory", directory)) {
      fill(store, LARGE);
      assertEquals(MANY, check(store, KeyRange.all(), "no index"));
      catchUp(store, KeyIndexPass.Limits.DEFAULT);
      int firstBlock = check(store, KeyRange.all(), "built");
      assertTrue(firstBlock <= 128, firstBlock + " keys");

      store.done(StoreUnderTest.put("k5", LARGE));
      assertEquals(firstBlock, check(store, KeyRange.all(), "one key has changed"));
      IntStream.range(0, 500).forEach(n -> store.done(StoreUnderTest.put("k5-" + n, LARGE)));
      assertEquals(firstBlock + 564, check(store, KeyRange.all(), "one block has changed"));
      catchUp(store, KeyIndexPass.Limits.DEFAULT);
      assertEquals(firstBlock, check(store, KeyRange.all(), "renewed"));
    }
  }

  @Test
  void hugeValuesShortenStepsAndBlocks() {
    KeyIndexPass.Limits limits = new KeyIndexPass.Limits(128, 128, 16);
    String huge = "v".repeat(512 << 10);
    try (StoreUnderTest store = StoreUnderTest.open("memory", directory)) {
      IntStream.range(0, 40).forEach(n -> store.done(StoreUnderTest.put(key(n), huge)));
      KeyIndexPass pass = nextPass(store, limits).orElseThrow();
      step(store, pass);
      assertFalse(pass.isComplete(), "one step has read 20 MiB");

      catchUp(store, limits);
      store.done(StoreUnderTest.put("k3", huge));
      int read = check(store, KeyRange.all(), "one block has changed");
      assertTrue(read <= 8, read + " keys");
    }
  }

  @Test
  void smallValuesGetNoBlocks() {
    try (StoreUnderTest store = StoreUnderTest.open("memory", directory)) {
      fill(store, "v".repeat(100));
      catchUp(store, KeyIndexPass.Limits.DEFAULT);
      try (PublishedView view = store.view();
          Cursor blocks = KeyIndexRows.blocksFrom(view.view(), new byte[0])) {
        assertFalse(blocks.next());
      }
    }
  }

  @Test
  void onlyALargeValueBeginsAScanBetweenBlocks() {
    try (StoreUnderTest store = StoreUnderTest.open("memory", directory)) {
      fill(store, "v".repeat(100));
      catchUp(store, KeyIndexPass.Limits.DEFAULT);
      store.doneTogether(List.of(Texts.put(key(1), "small"), Texts.put(key(MANY), "new")));
      assertEquals(0, scansOfNextStep(store, Keyspace.CURRENT));
      store.doneTogether(List.of(Texts.put(key(2), LARGE)));
      assertEquals(1, scansOfNextStep(store, Keyspace.CURRENT));
    }
  }

  @Test
  void aRunOfSmallValuesIsOnlySampled() {
    try (StoreUnderTest store = StoreUnderTest.open("memory", directory)) {
      fill(store, "v".repeat(100));
      catchUp(store, KeyIndexPass.Limits.DEFAULT);
      store.doneTogether(IntStream.range(0, 500).mapToObj(i -> Texts.put(key(i), "v")).toList());
      // Eight looks for each stride from 1 to 10 cover 440 keys.
      assertEquals(86, scansOfNextStep(store, Keyspace.META));
    }
  }

  /** Returns the number of scans of a keyspace in the first step of the next pass. */
  private static int scansOfNextStep(StoreUnderTest store, Keyspace counted) {
    List<Keyspace> scans = new ArrayList<>();
    KeyIndexPass pass = nextPass(store, KeyIndexPass.Limits.DEFAULT).orElseThrow();
    try (PublishedView view = store.view()) {
      pass.step(
          new StorageView() {
            @Override
            public Optional<byte[]> get(Keyspace keyspace, byte[] key) {
              return view.view().get(keyspace, key);
            }

            @Override
            public Cursor scan(Keyspace keyspace, KeyRange range, ScanDirection direction) {
              scans.add(keyspace);
              return view.view().scan(keyspace, range, direction);
            }

            @Override
            public void close() {}
          });
    }
    return Collections.frequency(scans, counted);
  }

  @Test
  void listsAndSortsShowTheChangesOfTheirTransaction() {
    try (StoreUnderTest store = StoreUnderTest.open("memory", directory)) {
      fill(store, LARGE);
      catchUp(store, KeyIndexPass.Limits.DEFAULT);
      RangeRequest.Builder newest =
          Texts.everything().setSortTarget(SortTarget.MOD).setSortOrder(SortOrder.DESCEND);
      TxnRequest.Builder txn =
          TxnRequest.newBuilder()
              .addSuccess(Ops.delete("k60", "k61"))
              .addSuccess(Ops.put("k5", "new"))
              .addSuccess(Ops.range(Texts.everything().setKeysOnly(true)))
              .addSuccess(Ops.range(newest.setLimit(1)));
      TxnResponse.Builder done =
          (TxnResponse.Builder) store.done(Proposal.newBuilder().setTxn(txn));

      List<KeyValue> expected =
          store.all(0).getKvsList().stream()
              .map(kv -> kv.toBuilder().clearValue().build())
              .toList();
      assertIterableEquals(expected, done.getResponses(2).getResponseRange().getKvsList());
      assertIterableEquals(
          expected, store.range(Texts.everything().setKeysOnly(true).build()).getKvsList());
      assertEquals("new", store.range(newest.build()).getKvs(0).getValue().toStringUtf8());
      assertEquals(
          "new", done.getResponses(3).getResponseRange().getKvs(0).getValue().toStringUtf8());
    }
  }

  @Test
  void closingEndsAPassThatWritesNothing() throws InterruptedException {
    try (StoreUnderTest store = StoreUnderTest.open("memory", directory)) {
      int keys = 3 * KeyIndexPass.Limits.DEFAULT.stepKeys();
      store.doneTogether(IntStream.range(0, keys).mapToObj(n -> Texts.put(key(n), "v")).toList());
      Semaphore begun = new Semaphore(0);
      AtomicInteger views = new AtomicInteger();
      Supplier<PublishedView> afterClose =
          () -> {
            views.incrementAndGet();
            begun.release();
            while (!Thread.currentThread().isInterrupted()) {
              LockSupport.park();
            }
            return store.view();
          };
      listKeys(store);
      try (TaskScope scope = TaskScope.open("test")) {
        new KeyIndexer(afterClose, new OperationCounts(), System::nanoTime)
            .start(scope, (batch, wanted) -> CompletableFuture.completedFuture(false));
        assertTrue(begun.tryAcquire(1, TimeUnit.MINUTES), "no pass begins");
      }
      assertEquals(2, views.get(), "one view for the pass, and one for its first step");
    }
  }

  @Test
  void nothingIsWrittenWhileSpaceIsLacking() throws InterruptedException {
    try (StoreUnderTest store = StoreUnderTest.open("memory", directory)) {
      int keys = 2 * KeyIndexPass.Limits.DEFAULT.stepKeys();
      store.doneTogether(IntStream.range(0, keys).mapToObj(n -> Texts.put(key(n), LARGE)).toList());
      AlarmRequest.Builder noSpace =
          AlarmRequest.newBuilder()
              .setAction(AlarmRequest.AlarmAction.ACTIVATE)
              .setAlarm(AlarmType.NOSPACE);
      AtomicInteger batches = new AtomicInteger();
      Semaphore viewsSinceAlarm = new Semaphore(0);
      Supplier<PublishedView> views =
          () -> {
            viewsSinceAlarm.release(Math.min(1, batches.get()));
            return store.view();
          };
      listKeys(store);
      try (TaskScope scope = TaskScope.open("test")) {
        new KeyIndexer(views, new OperationCounts(), System::nanoTime)
            .start(
                scope,
                (batch, wanted) -> {
                  store.stateMachine().applyMaintenance(batch);
                  store.done(Proposal.newBuilder().setAlarm(noSpace));
                  batches.incrementAndGet();
                  return CompletableFuture.completedFuture(true);
                });
        assertTrue(viewsSinceAlarm.tryAcquire(2, 1, TimeUnit.MINUTES), "the indexer has ended");
      }
      assertEquals(1, batches.get());
    }
  }

  @Test
  void theIndexerOutlastsDamageAndBuildsTheIndexOfAnExistingStore() throws InterruptedException {
    try (StoreUnderTest store = StoreUnderTest.open("memory", directory)) {
      fill(store, LARGE);
      Semaphore committed = new Semaphore(0);
      listKeys(store);
      try (TaskScope scope = TaskScope.open("test")) {
        new KeyIndexer(store.viewsWithDamage(), new OperationCounts(), System::nanoTime)
            .start(
                scope,
                (batch, wanted) -> {
                  if (wanted.getAsBoolean()) {
                    store.stateMachine().applyMaintenance(batch);
                  }
                  committed.release();
                  return CompletableFuture.completedFuture(true);
                });
        do {
          assertTrue(committed.tryAcquire(1, TimeUnit.MINUTES), "no batch is offered");
        } while (nextPass(store, KeyIndexPass.Limits.DEFAULT).isPresent());
      }
      assertTrue(check(store, KeyRange.all(), "built") <= 128);
    }
  }
}
