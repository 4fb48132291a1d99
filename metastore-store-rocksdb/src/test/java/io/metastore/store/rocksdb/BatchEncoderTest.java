package io.metastore.store.rocksdb;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageOptions;
import io.metastore.api.storage.StorageView;
import io.metastore.api.storage.WriteBatch;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class BatchEncoderTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(ints = {1, 1 << 20})
  void operationsKeepTheirOrderAndKeyspaceAtAnySize(int valueBytes) {
    byte[] key = {1};
    byte[] value = new byte[valueBytes];
    WriteBatch batch = new WriteBatch();
    batch.delete(Keyspace.VERSIONS, key);
    batch.put(Keyspace.VERSIONS, key, value);
    batch.put(Keyspace.CURRENT, key, value);
    batch.delete(Keyspace.CURRENT, key);
    try (StorageEngine engine = new RocksDbEngineProvider().open(StorageOptions.of(directory))) {
      engine.commit(batch);
      try (StorageView view = engine.view()) {
        assertArrayEquals(value, view.get(Keyspace.VERSIONS, key).orElseThrow());
        assertTrue(view.get(Keyspace.CURRENT, key).isEmpty());
      }
    }
  }
}
