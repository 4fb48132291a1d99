package io.metastore.api.storage;

import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.memory.MemoryShare;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;

/**
 * Options for opening a storage engine.
 *
 * @param directory the engine's own directory. It exists, may be empty, and is written by this
 *     engine only
 * @param settings settings of the engine by name. For an unknown name or an unusable value, the
 *     engine throws an {@link IllegalArgumentException} that names it and the allowed ones
 * @param openFilesMax approximate number of files that the engine may have open at a time. The log
 *     and the connections of clients need the rest of the process's file descriptors
 * @param memoryBytes the engine's share of the member's memory budget: the size of its caches and
 *     write buffers, unless its settings name one
 */
public record StorageOptions(
    Path directory, Map<String, String> settings, int openFilesMax, long memoryBytes) {
  /** Limit for callers that do not divide the process's file descriptors. */
  private static final int OPEN_FILES_DEFAULT = 1024;

  /** Copies the map. */
  public StorageOptions {
    Objects.requireNonNull(directory, "directory");
    settings = Map.copyOf(settings);
  }

  /** Creates options for an engine whose member has the JVM to itself. */
  public StorageOptions(Path directory, Map<String, String> settings, int openFilesMax) {
    this(directory, settings, openFilesMax, MemoryBudget.ofHeap().bytes(MemoryShare.ENGINE));
  }

  /** Creates options with the default limit of open files. */
  public StorageOptions(Path directory, Map<String, String> settings) {
    this(directory, settings, OPEN_FILES_DEFAULT);
  }

  /** Returns options with the default of every setting. */
  public static StorageOptions of(Path directory) {
    return new StorageOptions(directory, Map.of());
  }
}
