package example.lmdb;

import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageEngineProvider;
import io.metastore.api.storage.StorageOptions;
import java.nio.file.Path;

/** Provider of an engine on LMDB. It is only for tests, because each flush copies all data. */
public final class LmdbProvider implements StorageEngineProvider {
  @Override
  public String name() {
    return "lmdb";
  }

  @Override
  public StorageEngine open(StorageOptions options) {
    if (!options.settings().isEmpty()) {
      throw new IllegalArgumentException("unknown settings " + options.settings().keySet());
    }
    return LmdbEngine.open(options.directory());
  }

  @Override
  public void restore(Path checkpoint, Path directory) {
    Images.restore(checkpoint, directory);
  }
}
