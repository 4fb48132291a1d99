package io.metastore.client;

import io.metastore.api.Metastore;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Contract of the API on an embedded store with the rocksdb engine. */
@Tag("long")
final class OpenRocksDbTest extends LockAndElectionContract {
  @TempDir private static Path directory;
  private static Metastore opened;

  @BeforeAll
  static void open() {
    opened = Patient.at(directory.resolve("one")).open();
  }

  @AfterAll
  static void close() {
    opened.close();
  }

  @Override
  Metastore store() {
    return opened;
  }

  @Override
  Metastore openAnother() {
    return Patient.at(directory.resolve("another")).open();
  }
}
