package io.metastore.app.plugin;

import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageEngineProvider;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageOptions;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Provider of a plug-in, whose calls run in the plug-in's {@link PluginContext}. Thread-safe if
 * that provider is.
 *
 * @param jarVersion the version in the descriptor or in the name of the provider's jar
 */
record PluginProvider(StorageEngineProvider own, PluginContext context, Optional<String> jarVersion)
    implements StorageEngineProvider {
  @Override
  public String name() {
    return context.get(own::name);
  }

  @Override
  public String version() {
    return jarVersion.filter(any -> hasDefaultVersion()).orElseGet(() -> context.get(own::version));
  }

  /** The default method knows the jar's version only if the jar is a module. */
  private boolean hasDefaultVersion() {
    try {
      return own.getClass().getMethod("version").getDeclaringClass() == StorageEngineProvider.class;
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException(own.getClass() + " has no method version", e);
    }
  }

  @Override
  public StorageEngine open(StorageOptions options) {
    return new PluginEngine(explained(() -> own.open(options)), context);
  }

  @Override
  public StorageEngine openDamaged(StorageOptions options) {
    return new PluginEngine(explained(() -> own.openDamaged(options)), context);
  }

  @Override
  public void restore(Path checkpoint, Path directory) {
    var _ =
        explained(
            () -> {
              own.restore(checkpoint, directory);
              return directory;
            });
  }

  @Override
  public boolean hasCheapCheckpoints() {
    return context.get(own::hasCheapCheckpoints);
  }

  @Override
  public boolean keepsDataOnHeap() {
    return context.get(own::keepsDataOnHeap);
  }

  private <T> T explained(Supplier<T> call) {
    try {
      return context.get(call);
    } catch (LinkageError | RuntimeException e) {
      Optional<String> missing = MissingParts.classIn(e);
      if (missing.isEmpty()) {
        throw e;
      }
      StorageException failure = new StorageException(missing.get());
      // Not as the cause, whose text would be added to the message.
      failure.addSuppressed(e);
      throw failure;
    }
  }
}
