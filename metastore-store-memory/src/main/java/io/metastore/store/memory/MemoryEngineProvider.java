package io.metastore.store.memory;

import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageEngineProvider;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Provider of the memory engine, which has no settings. Thread-safe. */
public final class MemoryEngineProvider implements StorageEngineProvider {
  static final String NAME = "memory";

  /** Creates the provider; {@link java.util.ServiceLoader} calls this. */
  public MemoryEngineProvider() {}

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public boolean keepsDataOnHeap() {
    return true;
  }

  @Override
  public StorageEngine open(StorageOptions options) {
    if (!options.settings().isEmpty()) {
      throw new IllegalArgumentException(
          "unknown setting "
              + options.settings().keySet().stream().sorted().toList()
              + " of storage engine memory: it has no settings");
    }
    return MemoryEngine.open(options.directory());
  }

  @Override
  public void restore(Path checkpoint, Path directory) {
    Path source = LockedDirectory.checkpointFile(checkpoint);
    Path target = LockedDirectory.checkpointFile(directory);
    boolean created = !Files.exists(directory);
    if (!LockedDirectory.isUnused(directory)) {
      throw new StorageException(
          "cannot restore into " + directory + ": it is not empty; empty it");
    }
    if (!Files.isRegularFile(source)) {
      throw new StorageException(
          checkpoint + " holds no checkpoint of storage engine memory: " + source + " is missing");
    }
    // The checkpoint is read in full before anything is written: a damaged one restores nothing.
    Contents contents = CheckpointReader.read(source);
    try {
      Files.createDirectories(directory);
      CheckpointWriter.write(contents, target);
    } catch (IOException e) {
      LockedDirectory.deleteCheckpointFile(directory, created);
      throw new StorageException("cannot write " + target + " (" + e + "); free space there", e);
    } catch (RuntimeException e) {
      LockedDirectory.deleteCheckpointFile(directory, created);
      throw e;
    }
  }
}
