package example.lmdb;

import io.metastore.api.storage.StorageEngineProvider;
import io.metastore.testkit.storage.StorageEngineContract;
import java.nio.file.Path;

/** Runs the tests of the storage SPI on this engine. */
final class LmdbEngineTest extends StorageEngineContract {
  @Override
  protected StorageEngineProvider provider() {
    return new LmdbProvider();
  }

  @Override
  protected boolean isData(Path file) {
    return file.endsWith(Images.IMAGE);
  }
}
