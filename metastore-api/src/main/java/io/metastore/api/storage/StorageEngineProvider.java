package io.metastore.api.storage;

import java.lang.module.ModuleDescriptor;
import java.nio.file.Path;

/**
 * Entry point of a storage engine, found by {@link java.util.ServiceLoader}. It needs a public
 * constructor without parameters, or a provider method. Either must be cheap, because every
 * installed provider is instantiated to read its name.
 *
 * <p>Thread-safe.
 */
public interface StorageEngineProvider {
  /**
   * Returns the name that selects the engine in {@code --storage}: lower-case letters, digits and
   * hyphens, beginning with a letter.
   */
  String name();

  /**
   * Returns the version of the engine, for display. By default it is the version of the module that
   * contains the provider, outside of a named module the one in the jar's manifest.
   */
  default String version() {
    ModuleDescriptor module = getClass().getModule().getDescriptor();
    String version =
        module == null
            ? getClass().getPackage().getImplementationVersion()
            : module.rawVersion().orElse(null);
    return version == null ? "development" : version;
  }

  /**
   * Opens the store in a directory. An empty directory gets a new store.
   *
   * @throws StorageException if the directory cannot be read or written, is open already in this or
   *     another process, or contains damaged data or the data of another engine; its contents are
   *     then unchanged
   * @throws IllegalArgumentException if a setting is unknown or has a value that cannot be used
   */
  StorageEngine open(StorageOptions options);

  /**
   * Opens a store that {@link #open} has refused, so that its readable rows can be saved. The
   * engine may refuse commits. A read that needs a damaged or missing file must fail. By default,
   * this calls {@link #open}.
   *
   * @throws StorageException if nothing can be read
   */
  default StorageEngine openDamaged(StorageOptions options) {
    return open(options);
  }

  /**
   * Fills an empty directory from a {@linkplain StorageEngine#checkpoint checkpoint} of the same
   * engine. {@link #open} then finds the checkpoint's contents there. An interrupt that arrives
   * during the call may make it fail; the thread stays interrupted.
   *
   * @param checkpoint directory of the checkpoint, which is not changed
   * @param directory directory to fill; must be empty or absent
   * @throws StorageException if the checkpoint is incomplete or damaged, or if the directory cannot
   *     be written; the directory then contains no store
   */
  void restore(Path checkpoint, Path directory);

  /**
   * Returns true if a checkpoint, its {@link #restore} on the same disk, and opening the result
   * take little space and memory, whatever the size of the store. Hard links achieve that.
   *
   * <p>Backups then consist of the checkpoint's files. So every later version of the engine must
   * restore these files, and open the result without settings. By default, a backup copies the
   * records.
   */
  default boolean hasCheapCheckpoints() {
    return false;
  }

  /**
   * Returns true if the engine's {@linkplain StorageEngine#sizes size} is taken from the Java heap.
   * A member then refuses puts before the data fill the heap. The default is false.
   */
  default boolean keepsDataOnHeap() {
    return false;
  }
}
