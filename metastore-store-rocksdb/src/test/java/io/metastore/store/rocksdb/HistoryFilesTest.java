package io.metastore.store.rocksdb;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageOptions;
import io.metastore.api.storage.StorageView;
import io.metastore.api.storage.WriteBatch;
import io.metastore.testkit.Await;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests of the bytes that the history writes and the blocks that it reads. */
final class HistoryFilesTest {
  private static final int KEYS = 100;
  private static final int VERSIONS_IN_A_FILE = 8;
  private static final int VALUE_BYTES = 256;

  @TempDir private Path directory;

  private StorageEngine open(Map<String, String> settings) {
    return new RocksDbEngineProvider().open(new StorageOptions(directory, settings));
  }

  /** Writes files, each with further versions of all keys. */
  private static void writeFiles(StorageEngine engine, int from, int to) {
    for (int file = from; file < to; file++) {
      WriteBatch batch = new WriteBatch();
      for (int key = 0; key < KEYS; key++) {
        for (int i = 0; i < VERSIONS_IN_A_FILE; i++) {
          batch.put(Keyspace.VERSIONS, version(key, file * VERSIONS_IN_A_FILE + i), value(key));
        }
      }
      engine.commit(batch);
      engine.flush();
    }
  }

  private static byte[] version(int key, int number) {
    return ByteBuffer.allocate(2 * Integer.BYTES).putInt(key).putInt(number).array();
  }

  private static byte[] value(int key) {
    byte[] value = new byte[VALUE_BYTES];
    new Random(key).nextBytes(value);
    return value;
  }

  private static long figure(StorageEngine engine, String name) {
    return Objects.requireNonNull(engine.statistics().get(name), name);
  }

  @ParameterizedTest
  @CsvSource({"lz4, true", "zstd, true", "none, false"})
  void aFlushCompressesSimilarVersions(String compression, boolean compressed) {
    try (StorageEngine engine = open(Map.of("compression", compression))) {
      writeFiles(engine, 0, 1);

      long bytes = figure(engine, "data_file_bytes");
      assertEquals(compressed, bytes < KEYS * VERSIONS_IN_A_FILE * VALUE_BYTES / 2, "" + bytes);
    }
  }

  @Test
  void sixteenFilesShareAMerge() {
    try (StorageEngine engine = open(Map.of())) {
      writeFiles(engine, 0, 15);
      assertEquals(15, figure(engine, "data_files"));

      writeFiles(engine, 15, 16);
      Await.until("the files are merged", () -> figure(engine, "data_files") == 1);
    }
  }

  @Test
  void aLookUpOfAnOldVersionSkipsNewerFiles() {
    try (StorageEngine engine = open(Map.of())) {
      writeFiles(engine, 0, 5);
      try (StorageView view = engine.view()) {
        for (int key = 0; key < KEYS; key++) {
          assertArrayEquals(value(key), view.get(Keyspace.VERSIONS, version(key, 0)).orElseThrow());
        }
      }

      long skipped = figure(engine, "bloom_filter_useful");
      assertTrue(skipped > 3 * KEYS, skipped + " of " + 4 * KEYS);
    }
  }
}
