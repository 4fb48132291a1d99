package io.metastore.store.rocksdb;

import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageEngineProvider;
import io.metastore.api.storage.StorageOptions;
import java.nio.file.Path;
import org.rocksdb.util.Environment;

/**
 * Provider of the RocksDB engine, whose settings are described in docs/memory.md. The first open
 * loads the native library. Thread-safe.
 */
public final class RocksDbEngineProvider implements StorageEngineProvider {
  /** Creates the provider; {@link java.util.ServiceLoader} calls this. */
  public RocksDbEngineProvider() {}

  @Override
  public String name() {
    return "rocksdb";
  }

  @Override
  public StorageEngine open(StorageOptions options) {
    SecondRocksDb.checkJars();
    return RocksDbEngine.open(options.directory(), RocksDbSettings.of(options));
  }

  @Override
  public StorageEngine openDamaged(StorageOptions options) {
    SecondRocksDb.checkJars();
    return RocksDbEngine.openDamaged(options.directory(), RocksDbSettings.of(options));
  }

  @Override
  public boolean hasCheapCheckpoints() {
    // Windows may keep a deleted hard link, and so its folder, while the store has the file open.
    return !Environment.isWindows();
  }

  @Override
  public void restore(Path checkpoint, Path directory) {
    SecondRocksDb.checkJars();
    CheckpointRestorer.restore(checkpoint, directory);
  }
}
