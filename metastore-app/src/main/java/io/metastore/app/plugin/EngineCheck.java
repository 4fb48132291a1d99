package io.metastore.app.plugin;

import io.metastore.api.file.FileTrees;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageEngineProvider;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageOptions;
import io.metastore.api.storage.StorageView;
import io.metastore.api.storage.WriteBatch;
import io.metastore.raft.InstalledEngines;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/**
 * Trial run of a storage engine with this Java runtime, this machine's libraries and this disk. It
 * does not replace the contract tests, which check the engine's guarantees. Stateless.
 */
public final class EngineCheck {
  private static final byte[] KEY = "key".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] VALUE = "value".getBytes(StandardCharsets.US_ASCII);

  private EngineCheck() {}

  /**
   * Creates a store in a temporary directory, writes to each keyspace, flushes, opens the store
   * again and reads.
   *
   * @return the reason why the engine does not work, in one line; empty if it works
   * @throws IOException if the temporary directory cannot be created or deleted
   */
  public static Optional<String> failure(StorageEngineProvider provider) throws IOException {
    Path directory = Files.createTempDirectory("metastore-engine-check-");
    try {
      StorageOptions options = StorageOptions.of(Files.createDirectory(directory.resolve("store")));
      try (StorageEngine engine = provider.open(options)) {
        WriteBatch batch = new WriteBatch();
        for (Keyspace keyspace : Keyspace.values()) {
          batch.put(keyspace, KEY, VALUE);
        }
        engine.commit(batch);
        checkHolds(engine);
        engine.flush();
      }
      try (StorageEngine engine = provider.open(options)) {
        checkHolds(engine);
      }
      return Optional.empty();
    } catch (LinkageError | RuntimeException e) {
      // The engine may be foreign code, which may throw any exception.
      return Optional.of(InstalledEngines.reason(e));
    } finally {
      FileTrees.delete(directory);
    }
  }

  private static void checkHolds(StorageEngine engine) {
    try (StorageView view = engine.view()) {
      for (Keyspace keyspace : Keyspace.values()) {
        Optional<byte[]> value = view.get(keyspace, KEY);
        if (value.isEmpty() || !Arrays.equals(value.get(), VALUE)) {
          throw new StorageException("what was committed is not read back");
        }
      }
    }
  }
}
