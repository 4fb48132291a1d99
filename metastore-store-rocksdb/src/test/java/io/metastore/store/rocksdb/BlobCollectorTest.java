package io.metastore.store.rocksdb;

import static io.metastore.store.rocksdb.BlobStores.blobFiles;
import static io.metastore.store.rocksdb.BlobStores.figure;
import static io.metastore.store.rocksdb.BlobStores.key;
import static io.metastore.store.rocksdb.BlobStores.put;
import static io.metastore.store.rocksdb.BlobStores.value;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.blob.BlobFileEngine;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageSizes;
import io.metastore.api.storage.StorageView;
import io.metastore.api.storage.WriteBatch;
import io.metastore.testkit.storage.TestThreads;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests of the space that blob files take. */
final class BlobCollectorTest {
  private static final long MIB = 1 << 20;
  private static final int SMALL = 4096;

  @TempDir Path store;

  /** Each flush has one value that stays, and one that the next flush replaces. */
  private static void flushes(BlobFileEngine engine, int flushes, int hotBytes) {
    for (int n = 1; n <= flushes; n++) {
      put(engine, 0, value(0, hotBytes));
      put(engine, n, value(n, SMALL));
      engine.flush();
    }
  }

  private static void assertColdValues(BlobFileEngine engine, int flushes) {
    try (StorageView view = engine.view()) {
      for (int n = 1; n <= flushes; n++) {
        assertArrayEquals(value(n, SMALL), view.get(Keyspace.CURRENT, key(n)).orElseThrow());
      }
    }
  }

  @Test
  void garbageIsShownAndFreedOnRequest() throws Exception {
    try (BlobFileEngine engine = BlobStores.open(store)) {
      flushes(engine, 4, (int) MIB);
      TestThreads.await("a merge", () -> engine.blobGarbageBytes() >= 3 * MIB);
      StorageSizes before = engine.sizes();
      assertTrue(before.totalBytes() > 4 * MIB && before.inUseBytes() < 2 * MIB, before::toString);

      engine.reclaimSpace().get(2, TimeUnit.MINUTES);
      assertEquals(0, engine.blobGarbageBytes());
      TestThreads.await("free space", () -> engine.sizes().totalBytes() < 2 * MIB);
      assertColdValues(engine, 4);
    }
  }

  @Test
  @Tag("long")
  void coldValuesDoNotKeepTheSpaceOfHotOnes() throws Exception {
    try (BlobFileEngine engine = BlobStores.open(store)) {
      flushes(engine, 32, 8 * (int) MIB);
      TestThreads.await("free space", () -> engine.sizes().totalBytes() < 110 * MIB);
      assertColdValues(engine, 32);
    }
  }

  @Test
  @Tag("long")
  void garbageIsCollectedWithoutAFurtherCommit() throws Exception {
    try (BlobFileEngine engine = BlobStores.open(store)) {
      WriteBatch deletes = new WriteBatch();
      for (int n = 0; n < 1200; n++) {
        put(engine, n, value(n, 128 << 10));
        if (n % 10 != 0) {
          deletes.delete(Keyspace.CURRENT, key(n));
        }
      }
      engine.commit(deletes);
      engine.flush();
      TestThreads.await("free space", () -> engine.sizes().totalBytes() < 90 * MIB);
    }
  }

  @Test
  @Tag("long")
  void manySmallFilesAreJoined() throws Exception {
    try (BlobFileEngine engine = BlobStores.open(store)) {
      flushes(engine, 80, 1);
      TestThreads.await(
          "fewer files",
          () -> {
            put(engine, -1, new byte[1]);
            return blobFiles(store).size() <= 64;
          });
      assertColdValues(engine, 80);
    }
  }

  @Test
  void mergesAfterACollectionMoveNoValues() throws Exception {
    try (BlobFileEngine engine = BlobStores.open(store)) {
      flushes(engine, 2, (int) MIB);
      engine.reclaimSpace().get(2, TimeUnit.MINUTES);
      long before = figure(engine, "compaction_written_bytes");
      Path kept = blobFiles(store).getLast();
      for (int n = 0; n < 4; n++) {
        put(engine, 1, new byte[1]);
        engine.flush();
      }
      TestThreads.await("a merge", () -> figure(engine, "compaction_written_bytes") > before);
      engine.reclaimSpace().get(2, TimeUnit.MINUTES);
      assertTrue(blobFiles(store).contains(kept));
    }
  }

  /** Collections in several steps, while values change and a view holds the earlier ones. */
  @Test
  @Tag("long")
  void noValueChangesByACollection() throws Exception {
    Random random = new Random(122);
    Map<Integer, Integer> seeds = new HashMap<>();
    int bytes = 256 << 10;
    try (BlobFileEngine engine = BlobStores.open(store)) {
      for (int round = 0; round < 4; round++) {
        Map<Integer, Integer> held = Map.copyOf(seeds);
        try (StorageView view = engine.view()) {
          var reclaimed = engine.reclaimSpace();
          for (int n = 0; n < 500; n++) {
            int key = random.nextInt(600);
            seeds.put(key, random.nextInt());
            put(engine, key, value(seeds.getOrDefault(key, 0), bytes));
          }
          reclaimed.get(5, TimeUnit.MINUTES);
          assertValues(view, held, bytes);
        }
      }
      engine.reclaimSpace().get(5, TimeUnit.MINUTES);
      long live = figure(engine, "live_data_file_bytes");
      assertTrue(live < 1.02 * seeds.size() * bytes, live + " bytes");
    }
    try (BlobFileEngine engine = BlobStores.open(store);
        StorageView view = engine.view()) {
      assertValues(view, seeds, bytes);
    }
  }

  private static void assertValues(StorageView view, Map<Integer, Integer> seeds, int bytes) {
    seeds.forEach(
        (key, seed) ->
            assertArrayEquals(
                value(seed, bytes), view.get(Keyspace.CURRENT, key(key)).orElseThrow()));
  }

  @Test
  void aLargeStoreIsCollectedOnlyForMuchGarbageAndInSmallSteps() {
    long plenty = Long.MAX_VALUE;
    assertFalse(new BlobSpace(400, 10_000 * MIB, 0, 100 * MIB).isDue(0));
    assertFalse(new BlobSpace(400, 10_000 * MIB, 2500 * MIB, 100 * MIB).isDue(plenty));
    assertTrue(new BlobSpace(400, 10_000 * MIB, 2500 * MIB, 100 * MIB).isDue(4000 * MIB));
    BlobSpace due = new BlobSpace(400, 10_000 * MIB, 3100 * MIB, 100 * MIB);
    assertTrue(due.isDue(plenty));
    assertEquals(4, due.stepFiles(plenty));
    assertEquals(1, due.stepFiles(300 * MIB));
    assertEquals(0, due.stepFiles(250 * MIB));
    // Each step would rewrite all the small values.
    assertFalse(new BlobSpace(100, 500 * MIB, 400 * MIB, 10_000 * MIB).isDue(plenty));
  }

  /** The free space is that from which a member with such a store accepts puts again (ADR 12). */
  @Test
  void garbageDoesNotKeepTheAlarmOfADiskRaised() {
    assertTrue(new BlobSpace(8, 126 * MIB, 42 * MIB, MIB).isDue(290 * MIB));
    assertTrue(new BlobSpace(64, 2000 * MIB, 300 * MIB, MIB).isDue(2400 * MIB));
    assertTrue(new BlobSpace(400, 10_000 * MIB, 700 * MIB, MIB).isDue(2450 * MIB));
    assertFalse(new BlobSpace(8, 126 * MIB, 42 * MIB, MIB).isDue(1000 * MIB));
    assertFalse(new BlobSpace(400, 10_000 * MIB, 700 * MIB, MIB).isDue(4000 * MIB));
  }
}
