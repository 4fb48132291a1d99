package io.metastore.app.plugin;

import io.metastore.api.storage.StorageEngineProvider;
import io.metastore.app.config.ServerConfig;
import io.metastore.raft.InstalledEngines;
import io.metastore.raft.InstalledEngines.Installed;
import io.metastore.raft.options.StartException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Storage engines that are installed, by name. They include those of plug-ins. Immutable. */
public final class StorageEngines {
  private final InstalledEngines installed;

  private StorageEngines(InstalledEngines installed) {
    this.installed = installed;
  }

  /**
   * Finds the engines on the module path (or class path), and then those in the folder of plug-ins.
   * If two engines have the same name, the first one is used.
   *
   * @throws StartException if the configured folder does not exist
   */
  public static StorageEngines installed(ServerConfig config) throws StartException {
    Optional<Path> plugins = config.engine().pluginsDirectory();
    if (plugins.isPresent() && !Files.isDirectory(plugins.get())) {
      throw new StartException(config.spelled("plugins-dir") + ": there is no such folder");
    }
    return in(plugins.or(Plugins::ofDistribution).map(Plugins::in).orElse(List.of()));
  }

  /** Finds an engine for a command that has no settings of a server. */
  public static Optional<StorageEngineProvider> ofDistribution(String name) {
    return in(Plugins.ofDistribution().map(Plugins::in).orElse(List.of())).find(name);
  }

  private static StorageEngines in(List<Plugins.Found> plugins) {
    InstalledEngines installed = InstalledEngines.find();
    for (Plugins.Found found : plugins) {
      installed =
          switch (found) {
            case Plugins.Broken(Path folder, String reason) ->
                installed.ignoring("plug-in " + folder, reason);
            case Plugins.Engine(Path folder, StorageEngineProvider provider) ->
                installed.with(provider, "plug-in " + folder);
          };
    }
    return new StorageEngines(installed);
  }

  /** Returns one line for each plug-in that cannot be used. */
  public List<String> warnings() {
    return installed.warnings();
  }

  /** Returns the engine with a name; empty if there is none. */
  public Optional<StorageEngineProvider> find(String name) {
    return installed.named(name).map(OneRocksDb::guarded);
  }

  /** Returns all engines, sorted by name. */
  public List<Installed> all() {
    return installed.all().stream()
        .map(engine -> new Installed(OneRocksDb.guarded(engine.provider()), engine.where()))
        .toList();
  }

  /**
   * Returns the engine with a name.
   *
   * @param spelled the setting as the operator wrote it
   * @throws StartException if there is none; the message lists the installed engines
   */
  public StorageEngineProvider named(String name, String spelled) throws StartException {
    return find(name)
        .orElseThrow(
            () ->
                new StartException(
                    spelled
                        + ": there is no such storage engine; installed: "
                        + installed.names()));
  }
}
