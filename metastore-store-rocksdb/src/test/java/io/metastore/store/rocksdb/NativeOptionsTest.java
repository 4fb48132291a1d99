package io.metastore.store.rocksdb;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageOptions;
import io.metastore.testkit.Await;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDBException;

final class NativeOptionsTest {
  private static final int KEYS = 1000;
  private static final int VALUE_BYTES = 8 << 10;

  @Test
  void blocksOfMergedFilesLeaveTheCache(@TempDir Path directory) throws Exception {
    try (Database database =
        Database.open(directory, RocksDbSettings.of(StorageOptions.of(directory)), true)) {
      ColumnFamilyHandle family = database.family(Keyspace.CURRENT);
      Cache cache = database.options().cache();
      writeFile(database, family);
      for (int i = 0; i < KEYS; i++) {
        database.rocks().get(family, key(i));
      }
      assertTrue(cache.getUsage() > KEYS * VALUE_BYTES, "the reads have filled the cache");

      writeFile(database, family);
      database.rocks().compactRange(family);
      Await.until("the blocks are gone", () -> cache.getUsage() < KEYS * VALUE_BYTES / 2);
    }
  }

  private static void writeFile(Database database, ColumnFamilyHandle family)
      throws RocksDBException {
    for (int i = 0; i < KEYS; i++) {
      database.rocks().put(family, database.options().write(), key(i), new byte[VALUE_BYTES]);
    }
    database.rocks().flush(database.options().flush(), database.families());
  }

  private static byte[] key(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }
}
