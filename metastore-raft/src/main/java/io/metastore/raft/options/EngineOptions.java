package io.metastore.raft.options;

import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.memory.MemoryShare;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageEngineProvider;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageOptions;
import io.metastore.api.storage.StorageView;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Storage engine of a node.
 *
 * @param provider opens the engine
 * @param settings the engine's own settings; it refuses those that it does not know
 */
public record EngineOptions(StorageEngineProvider provider, Map<String, String> settings) {
  public EngineOptions {
    settings = Map.copyOf(settings);
  }

  /** Opens the engine of a member that has the JVM to itself; see {@link #open(Path, long)}. */
  public StorageEngine open(Path store) throws StartException {
    return open(store, MemoryBudget.ofHeap().bytes());
  }

  /**
   * Opens the engine.
   *
   * @param store the engine's folder, which exists
   * @param memoryBytes memory budget of the member
   * @throws StartException if the engine refuses its settings or its data, which are then unchanged
   */
  public StorageEngine open(Path store, long memoryBytes) throws StartException {
    long share = new MemoryBudget(memoryBytes).bytes(MemoryShare.ENGINE);
    try {
      StorageEngine engine =
          provider.open(
              new StorageOptions(store, settings, DescriptorShares.ofProcess().engine(), share));
      requireValues(engine);
      return engine;
    } catch (StorageException e) {
      throw unusable(e);
    } catch (IllegalArgumentException e) {
      throw new StartException("storage-option", written(), String.valueOf(e.getMessage()), e);
    } catch (LinkageError e) {
      throw new StartException(
          "storage",
          provider.name(),
          "cannot be used: it was built for another release of MetaStore or of Java (" + e + ")",
          e);
    }
  }

  /**
   * Closes and refuses an engine with a fixed list of keyspaces. It would otherwise stop all
   * members at the first large value after the upgrade is final, when no way leads back.
   */
  private void requireValues(StorageEngine engine) throws StartException {
    try (StorageView view = engine.view()) {
      var _ = view.get(Keyspace.VALUES, new byte[1]);
    } catch (StorageException unreadable) {
      // A store that cannot be read may still be repaired.
      return;
    } catch (LinkageError | RuntimeException e) {
      engine.close();
      throw new StartException(
          "storage",
          provider.name(),
          "cannot read the keyspace VALUES ("
              + e
              + "); install a version of the engine that has it",
          e);
    }
  }

  /** Returns the refusal of a start because the engine or its data cannot be used. */
  public StartException unusable(StorageException e) {
    return new StartException(
        FileErrors.kind(e), "storage", provider.name(), String.valueOf(e.getMessage()), e);
  }

  private String written() {
    return settings.entrySet().stream()
        .map(setting -> setting.getKey() + "=" + setting.getValue())
        .sorted()
        .collect(Collectors.joining(","));
  }
}
