package io.metastore.store.rocksdb;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageOptions;
import io.metastore.api.storage.StorageView;
import io.metastore.api.storage.WriteBatch;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class LongScanTest {
  private static final int VALUE_BYTES = 4096;
  private static final int KEYS = 8 * RocksDbCursor.LONG_SCAN_BYTES / VALUE_BYTES;

  @TempDir Path directory;

  @Test
  void keysAndValuesOfEachLengthAreWhole() {
    byte[] bytes = new byte[600];
    new SplittableRandom(1).nextBytes(bytes);
    WriteBatch puts = new WriteBatch();
    for (int length = 0; length <= bytes.length; length++) {
      puts.put(Keyspace.CURRENT, Arrays.copyOf(bytes, length), Arrays.copyOf(bytes, length));
    }
    try (StorageEngine engine = open()) {
      engine.commit(puts);
      try (StorageView view = engine.view();
          Cursor cursor = view.scan(Keyspace.CURRENT, KeyRange.all(), ScanDirection.FORWARD)) {
        for (int length = 0; length <= bytes.length; length++) {
          assertTrue(cursor.next());
          assertArrayEquals(Arrays.copyOf(bytes, length), cursor.key());
          assertArrayEquals(Arrays.copyOf(bytes, length), cursor.value());
        }
      }
    }
  }

  @ParameterizedTest
  @EnumSource(ScanDirection.class)
  void longScanKeepsItsViewAndBoundsAndDoesNotFillTheCache(ScanDirection direction) {
    WriteBatch puts = new WriteBatch();
    WriteBatch deletes = new WriteBatch();
    for (int i = 0; i <= KEYS + 1; i++) {
      puts.put(Keyspace.CURRENT, key(i), value(i));
      deletes.delete(Keyspace.CURRENT, key(i));
    }
    try (StorageEngine engine = open()) {
      engine.commit(puts);
      engine.flush();
    }

    try (StorageEngine engine = open();
        StorageView view = engine.view();
        Cursor cursor =
            view.scan(Keyspace.CURRENT, KeyRange.of(key(1), key(KEYS + 1)), direction)) {
      engine.commit(deletes);
      long before = cachedBytes(engine);
      for (int step = 0; step < KEYS; step++) {
        int i = direction == ScanDirection.FORWARD ? 1 + step : KEYS - step;
        assertTrue(cursor.next());
        assertArrayEquals(key(i), cursor.key());
        if (i % 2 == 0) {
          assertArrayEquals(value(i), cursor.value());
        } else {
          assertEquals(value(i)[0], cursor.valuePrefix(1)[0]);
        }
      }
      assertFalse(cursor.next());
      long cached = cachedBytes(engine) - before;
      assertTrue(cached < RocksDbCursor.LONG_SCAN_BYTES * 3L / 2, cached + " bytes were cached");
    }
  }

  private StorageEngine open() {
    return new RocksDbEngineProvider().open(StorageOptions.of(directory));
  }

  private static long cachedBytes(StorageEngine engine) {
    return Objects.requireNonNull(engine.statistics().get("block_cache_bytes"));
  }

  private static byte[] key(int i) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(i).array();
  }

  private static byte[] value(int i) {
    byte[] value = new byte[VALUE_BYTES];
    new SplittableRandom(i).nextBytes(value);
    return value;
  }
}
