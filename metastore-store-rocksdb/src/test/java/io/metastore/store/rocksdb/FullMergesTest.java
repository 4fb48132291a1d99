package io.metastore.store.rocksdb;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageOptions;
import io.metastore.api.storage.StorageView;
import io.metastore.api.storage.WriteBatch;
import io.metastore.testkit.storage.TestThreads;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Test of the merges that free space on request. */
final class FullMergesTest {
  @TempDir Path folder;

  private static void put(StorageEngine engine, int bytes) {
    byte[] value = new byte[bytes];
    new Random(1).nextBytes(value);
    WriteBatch batch = new WriteBatch();
    batch.put(Keyspace.CURRENT, new byte[] {1}, value);
    engine.commit(batch);
  }

  @Test
  void anOverwrittenValueIsFreedAndTheCloseEndsAllRequests() throws Exception {
    CompletableFuture<Void> late;
    try (StorageEngine engine = new RocksDbEngineProvider().open(StorageOptions.of(folder))) {
      put(engine, 1_000_000);
      engine.flush();
      put(engine, 1);
      engine.reclaimSpace().get(2, TimeUnit.MINUTES);
      long bytes = engine.statistics().getOrDefault("live_data_file_bytes", Long.MAX_VALUE);
      assertTrue(bytes < 100_000, bytes + " bytes");

      put(engine, 1_000_000);
      CompletableFuture<Void> first = engine.reclaimSpace();
      late = CompletableFuture.allOf(first, engine.reclaimSpace());
    }
    late.get(2, TimeUnit.MINUTES);
  }

  @Tag("long")
  @ParameterizedTest
  @EnumSource(names = {"CURRENT", "VALUES"})
  void aValueThatAViewKeepsIsFreedAfterTheViewWithoutAFurtherCommit(Keyspace keyspace)
      throws Exception {
    try (StorageEngine engine = BlobStores.open(folder)) {
      WriteBatch batch = new WriteBatch();
      batch.put(keyspace, BlobStores.key(1), BlobStores.value(1, 1_000_000));
      engine.commit(batch);
      engine.flush();
      StorageView list = engine.view();
      batch.clear();
      batch.delete(keyspace, BlobStores.key(1));
      engine.commit(batch);
      // RocksDB merges only files that are older than every view, and a member always has one.
      batch.clear();
      batch.put(Keyspace.META, BlobStores.key(1), new byte[1]);
      engine.commit(batch);
      StorageView published = engine.view();
      engine.reclaimSpace().get(2, TimeUnit.MINUTES);
      assertTrue(engine.sizes().inUseBytes() > 1_000_000, engine.sizes()::toString);

      list.close();

      TestThreads.await("the space is free", () -> engine.sizes().inUseBytes() < 500_000);
      published.close();
    }
  }
}
