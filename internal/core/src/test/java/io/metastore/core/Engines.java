package io.metastore.core;

import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.memory.MemoryShare;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageEngineProvider;
import io.metastore.api.storage.StorageOptions;
import io.metastore.core.backup.send.SnapshotSender;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.mvcc.PublishedView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ServiceLoader;
import java.util.function.Supplier;

/** Storage engines for the tests of core. */
public final class Engines {
  static {
    // Core receives its engine from outside, so its module descriptor does not use the service.
    Engines.class.getModule().addUses(StorageEngineProvider.class);
  }

  private Engines() {}

  /** Returns the provider with a name. */
  public static StorageEngineProvider named(String name) {
    return ServiceLoader.load(StorageEngineProvider.class).stream()
        .map(ServiceLoader.Provider::get)
        .filter(provider -> provider.name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  /** Returns a sender of snapshots of a store, without threads until one is requested. */
  public static SnapshotSender snapshots(Supplier<PublishedView> views) {
    Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
    return new SnapshotSender(
        "test",
        views,
        () -> 1,
        temporary,
        MemoryBudget.ofHeap().pool(MemoryShare.SNAPSHOT_SORT),
        NodeMetrics.NONE);
  }

  /** Opens the memory engine in a directory, which is created if it is missing. */
  public static StorageEngine open(Path directory) throws IOException {
    return named("memory").open(StorageOptions.of(Files.createDirectories(directory)));
  }
}
