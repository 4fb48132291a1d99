package io.metastore.store.rocksdb;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageOptions;
import io.metastore.api.storage.WriteBatch;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
}
