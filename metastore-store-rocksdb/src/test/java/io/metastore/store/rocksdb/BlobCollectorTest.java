package io.metastore.store.rocksdb;

import static io.metastore.api.blob.SpaceLimits.NONE;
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
import io.metastore.api.blob.SpaceLimits;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageSizes;
import io.metastore.api.storage.StorageView;
import io.metastore.api.storage.WriteBatch;
import io.metastore.testkit.storage.TestThreads;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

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

  /** The garbage is less than 64 MiB plus 40 % of the data. */
  @Test
  @Tag("long")
  void oldFilesThatAreNearlyDeadAreEmptiedEarly() throws Exception {
    try (BlobFileEngine engine = BlobStores.open(store)) {
      WriteBatch deletes = new WriteBatch();
      for (int n = 0; n < 160; n++) {
        put(engine, n, value(n, (int) MIB));
        if (n < 80 && n % 16 != 0) {
          deletes.delete(Keyspace.CURRENT, key(n));
        }
      }
      engine.flush();
      engine.commit(deletes);
      engine.flush();
      TestThreads.await("free space", () -> engine.sizes().totalBytes() < 135 * MIB);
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
      TestThreads.await("the deletion of a file", () -> blobFiles(store).size() == 2);
      Path kept = blobFiles(store).getFirst();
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
    assertFalse(new BlobSpace(400, 10_000 * MIB, 0, 100 * MIB).isDue(0, NONE));
    assertFalse(new BlobSpace(400, 10_000 * MIB, 2500 * MIB, 100 * MIB).isDue(plenty, NONE));
    assertTrue(new BlobSpace(400, 10_000 * MIB, 2500 * MIB, 100 * MIB).isDue(4000 * MIB, NONE));
    BlobSpace due = new BlobSpace(400, 10_000 * MIB, 3100 * MIB, 100 * MIB);
    assertTrue(due.isDue(plenty, NONE));
    assertEquals(4, due.stepFiles(plenty));
    assertEquals(1, due.stepFiles(300 * MIB));
    assertEquals(0, due.stepFiles(250 * MIB));
    // Each step would rewrite all the small values.
    assertFalse(new BlobSpace(100, 500 * MIB, 400 * MIB, 10_000 * MIB).isDue(plenty, NONE));
  }

  @Test
  void garbageDoesNotKeepTheAlarmOfADiskRaised() throws Exception {
    try (BlobFileEngine engine = BlobStores.open(store)) {
      flushes(engine, 4, (int) MIB);
      engine.limitSpace(new SpaceLimits(Long.MAX_VALUE, -1));
      TestThreads.await("free space", () -> engine.sizes().totalBytes() < 2 * MIB);
      assertColdValues(engine, 4);
    }
  }

  /** Two flushes are too few for RocksDB to merge them. */
  @Test
  void overwrittenValuesDoNotFillTheQuota() throws Exception {
    try (BlobFileEngine engine = BlobStores.open(store)) {
      engine.limitSpace(new SpaceLimits(0, 10 * MIB));
      flushes(engine, 1, 4 * (int) MIB);
      engine.reclaimSpace().get(2, TimeUnit.MINUTES);
      put(engine, 0, value(1, 4 * (int) MIB));
      engine.flush();
      TestThreads.await("a merge", () -> engine.sizes().inUseBytes() < 5 * MIB);
      assertTrue(figure(engine, "compaction_written_bytes") < MIB, "no value is moved");
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"CURRENT", "VERSIONS", "VALUES"})
  void aRequestErasesOneValueAmongManyAndLeavesNewerFilesAlone(Keyspace keyspace) throws Exception {
    try (BlobFileEngine engine = BlobStores.open(store)) {
      for (int file = 0; file < 3; file++) {
        WriteBatch batch = new WriteBatch();
        for (int n = 200 * file; n < 200 * (file + 1); n++) {
          batch.put(keyspace, key(n), value(n, SMALL));
        }
        engine.commit(batch);
        engine.flush();
      }
      Path newest = blobFiles(store).getLast();
      String secret = new String(value(300, SMALL), 1000, 64, StandardCharsets.ISO_8859_1);
      assertTrue(anyFileHas(secret));
      WriteBatch delete = new WriteBatch();
      delete.delete(keyspace, key(300));
      engine.commit(delete);

      engine.reclaimSpace().get(2, TimeUnit.MINUTES);
      assertEquals(0, engine.blobGarbageBytes());
      TestThreads.await("the deletion of files", () -> !anyFileHas(secret));
      assertTrue(blobFiles(store).contains(newest));
    }
  }

  private boolean anyFileHas(String text) {
    for (Path file : blobFiles(store)) {
      try {
        if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
          return true;
        }
      } catch (IOException deletedMeanwhile) {
        // The next look tells.
        return true;
      }
    }
    return false;
  }
}
