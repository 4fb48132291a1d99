package io.metastore.store.rocksdb;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageOptions;
import io.metastore.api.storage.StorageView;
import io.metastore.api.storage.WriteBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDBException;

/** Tests of a file whose index has 4 MiB, because the two versions of each long key are alike. */
final class LargeIndexTest {
  private static final int ROWS = 2000;
  private static final int KEY_BYTES = 4 << 10;

  /** Two rows do not fit in a block, so the index must separate the versions of a key. */
  private static final byte[] VALUE = BlobStores.value(0, 4000);

  @TempDir private Path directory;

  private StorageEngine open() {
    return new RocksDbEngineProvider().open(StorageOptions.of(directory));
  }

  private static byte[] key(int row) {
    ByteBuffer key = ByteBuffer.wrap(BlobStores.value(row / 2, KEY_BYTES));
    return key.putInt(0, row / 2).put(KEY_BYTES - 1, (byte) (row % 2)).array();
  }

  private void writeMergedFile(Keyspace keyspace) {
    try (StorageEngine engine = open()) {
      WriteBatch batch = new WriteBatch();
      IntStream.range(0, ROWS).forEach(row -> batch.put(keyspace, key(row), VALUE));
      engine.commit(batch);
      engine.flush();
      engine.reclaimSpace().join();
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"CURRENT", "VERSIONS", "LEASE"})
  void aGetLoadsASmallPartOfTheIndex(Keyspace keyspace) {
    writeMergedFile(keyspace);
    try (StorageEngine engine = open();
        StorageView view = engine.view()) {
      assertArrayEquals(VALUE, view.get(keyspace, key(ROWS / 2)).orElseThrow());

      long loaded = BlobStores.figure(engine, "block_cache_bytes");
      assertTrue(loaded < 3 << 20, loaded + " bytes are in the cache");
    }
  }

  @Test
  void filesThatAwaitTheirMergeHoldNoMemory() throws RocksDBException {
    RocksDbSettings settings = RocksDbSettings.of(StorageOptions.of(directory));
    try (Database database = Database.open(directory, settings, /* create= */ true)) {
      ColumnFamilyHandle family = database.family(Keyspace.VERSIONS);
      database.change(family, "disable_auto_compactions=true");
      for (int file = 0; file < 16; file++) {
        for (int row = 0; row < ROWS / 4; row++) {
          database.rocks().put(family, database.options().write(), key(row), VALUE);
        }
        database.rocks().flush(database.options().flush(), database.families());
      }
      assertArrayEquals(VALUE, database.rocks().get(family, key(1)));

      // The indexes have 16 MiB. The last write buffer counts as pinned until it is freed.
      long pinned = database.options().cache().getPinnedUsage();
      assertTrue(pinned < 12 << 20, pinned + " bytes are pinned");
    }
  }

  /** The first position is in the top level of the index, and the second is in a partition. */
  @ParameterizedTest
  @ValueSource(ints = {8000, 2 << 20})
  void aStoreWithADamagedIndexOpensAndHidesNoRow(int bytesBeforeEnd) throws IOException {
    writeMergedFile(Keyspace.VERSIONS);
    damageFile(bytesBeforeEnd);
    List<byte[]> keys = IntStream.range(0, ROWS).mapToObj(LargeIndexTest::key).toList();
    try (StorageEngine engine = open();
        StorageView view = engine.view()) {
      assertDamage(
          () -> keys.forEach(key -> assertTrue(view.get(Keyspace.VERSIONS, key).isPresent())));
      assertDamage(() -> assertEquals(ROWS, view.getAll(Keyspace.VERSIONS, keys).size()));
      assertDamage(() -> assertEquals(ROWS, count(view, ScanDirection.FORWARD)));
      assertDamage(() -> assertEquals(ROWS, count(view, ScanDirection.BACKWARD)));
      assertDamage(() -> engine.verifications().forEach(Runnable::run));
    }
  }

  private void damageFile(int bytesBeforeEnd) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      Path largest =
          files.max(Comparator.comparingLong(file -> file.toFile().length())).orElseThrow();
      byte[] content = Files.readAllBytes(largest);
      int at = content.length - bytesBeforeEnd;
      content[at] = (byte) ~content[at];
      Files.write(largest, content);
    }
  }

  private static int count(StorageView view, ScanDirection direction) {
    int count = 0;
    try (Cursor rows = view.scan(Keyspace.VERSIONS, KeyRange.all(), direction)) {
      while (rows.next()) {
        count++;
      }
    }
    return count;
  }

  private static void assertDamage(Executable read) {
    StorageException failure = assertThrows(StorageException.class, read);
    assertTrue(failure.isDamage(), failure::toString);
  }
}
