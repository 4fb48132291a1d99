package io.metastore.store.rocksdb;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageOptions;
import io.metastore.api.storage.WriteBatch;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RocksDbFiguresTest {
  @Test
  void filesWhoseRangesOverlapAreAllInUse(@TempDir Path directory) {
    Random random = new Random(1);
    try (StorageEngine engine = new RocksDbEngineProvider().open(StorageOptions.of(directory))) {
      for (byte file = 0; file < 2; file++) {
        WriteBatch batch = new WriteBatch();
        for (byte key = 0; key < 10; key++) {
          byte[] value = new byte[100_000];
          random.nextBytes(value);
          batch.put(Keyspace.CURRENT, new byte[] {key, file}, value);
        }
        engine.commit(batch);
        engine.flush();
      }
      assertTrue(engine.sizes().inUseBytes() >= 2_000_000, engine.sizes()::toString);
    }
  }
}
