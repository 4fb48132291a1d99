package io.metastore.app.plugin;

import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageEngineProvider;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageOptions;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReference;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.jspecify.annotations.Nullable;

/**
 * Lets a process load only one version of RocksDB's native library. Class loaders do not keep two
 * versions apart: the system's linker merges some of their variables, and the process crashes. The
 * first engine that needs its library gets it. Thread-safe.
 */
final class OneRocksDb {
  private static final String OF_SERVER = "the server's RocksDB";

  private static final AtomicReference<@Nullable String> LOADED = new AtomicReference<>();

  private OneRocksDb() {}

  /**
   * Called before a plug-in loads the library of the RocksDB in one of its jars.
   *
   * @throws StorageException if the process has another version
   */
  static void claim(Path jar, ClassLoader server) {
    claim(hasClassesOf(server, jar) ? OF_SERVER : "the RocksDB in " + jar);
  }

  private static void claim(String wanted) {
    String loaded = LOADED.compareAndExchange(null, wanted);
    if (loaded != null && !loaded.equals(wanted)) {
      throw new StorageException(
          wanted
              + " cannot run in one process with "
              + loaded
              + "; `metastore engines NAME` tests one engine alone, and a plug-in must not load"
              + " its RocksDB before it opens a store");
    }
  }

  /** The version cannot be asked for before the library is loaded. */
  private static boolean hasClassesOf(ClassLoader server, Path jar) {
    try (JarFile own = new JarFile(jar.toFile())) {
      for (JarEntry entry : own.stream().toList()) {
        if (entry.getName().matches("org/rocksdb/.*\\.class")) {
          try (InputStream ofPlugin = own.getInputStream(entry);
              InputStream ofServer = server.getResourceAsStream(entry.getName())) {
            if (ofServer == null
                || !Arrays.equals(ofPlugin.readAllBytes(), ofServer.readAllBytes())) {
              return false;
            }
          }
        }
      }
      return true;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns a provider that claims the library first if it is the server's engine rocksdb. */
  static StorageEngineProvider guarded(StorageEngineProvider provider) {
    return provider instanceof PluginProvider || !provider.name().equals("rocksdb")
        ? provider
        : new GuardedProvider(provider);
  }

  /** The server's engine rocksdb. */
  record GuardedProvider(StorageEngineProvider own) implements StorageEngineProvider {
    @Override
    public String name() {
      return own.name();
    }

    @Override
    public String version() {
      return own.version();
    }

    @Override
    public StorageEngine open(StorageOptions options) {
      claim(OF_SERVER);
      return own.open(options);
    }

    @Override
    public StorageEngine openDamaged(StorageOptions options) {
      claim(OF_SERVER);
      return own.openDamaged(options);
    }

    @Override
    public void restore(Path checkpoint, Path directory) {
      claim(OF_SERVER);
      own.restore(checkpoint, directory);
    }

    @Override
    public boolean hasCheapCheckpoints() {
      return own.hasCheapCheckpoints();
    }

    @Override
    public boolean keepsDataOnHeap() {
      return own.keepsDataOnHeap();
    }
  }
}
