package io.metastore.store.rocksdb;

import io.metastore.api.blob.BlobFileEngine;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageOptions;
import io.metastore.api.storage.WriteBatch;
import java.io.File;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;

/** Stores with blob files, for tests. */
final class BlobStores {
  private BlobStores() {}

  static BlobFileEngine open(Path directory) {
    return open(StorageOptions.of(directory));
  }

  static BlobFileEngine open(StorageOptions options) {
    BlobFileEngine engine = (BlobFileEngine) new RocksDbEngineProvider().open(options);
    engine.allowBlobFiles();
    return engine;
  }

  static byte[] key(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }

  /** Returns a value that does not compress. */
  static byte[] value(long seed, int bytes) {
    byte[] value = new byte[bytes];
    new Random(seed).nextBytes(value);
    return value;
  }

  static void put(StorageEngine engine, int key, byte[] value) {
    WriteBatch batch = new WriteBatch();
    batch.put(Keyspace.CURRENT, key(key), value);
    engine.commit(batch);
  }

  static List<Path> blobFiles(Path directory) {
    return Stream.of(directory.toFile().listFiles((folder, name) -> name.endsWith(".blob")))
        .map(File::toPath)
        .sorted()
        .toList();
  }

  static long figure(StorageEngine engine, String name) {
    return Objects.requireNonNull(engine.statistics().get(name), name);
  }
}
