package io.metastore.store.rocksdb;

import io.metastore.api.storage.StorageException;
import java.io.File;
import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReader;
import java.lang.module.ModuleReference;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.FileSystemNotFoundException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/**
 * Finds RocksDB's native library for one platform (ADR 75).
 *
 * @param resource name of the library in its jar
 * @param fileName name by which RocksDB 11.8 looks for the library in a folder
 */
record LibrarySource(String resource, String fileName) {
  /** For each library, what follows {@code metastore-rocksdbjni} in the name of its artifact. */
  private static final Map<String, String> ARTIFACT_ENDINGS =
      Map.of(
          "librocksdbjni-linux64.so", "",
          "librocksdbjni-linux-aarch64.so", "",
          "librocksdbjni-linux64-musl.so", "-musl",
          "librocksdbjni-linux-aarch64-musl.so", "-musl",
          "librocksdbjni-osx-x86_64.jnilib", "-macos",
          "librocksdbjni-osx-arm64.jnilib", "-macos",
          "librocksdbjni-win64.dll", "-windows");

  /**
   * Returns the source for this JVM.
   *
   * @throws StorageException if RocksDB does not know the platform
   */
  static LibrarySource ofThisPlatform() {
    try {
      return new LibrarySource(
          Environment.getJniLibraryFileName("rocksdb"),
          Environment.getJniLibraryFileName("rocksdbjni"));
    } catch (UnsupportedOperationException e) {
      throw unsupported(e);
    }
  }

  /** Returns the folder {@code native} beside {@code lib} in a distribution; empty elsewhere. */
  Optional<Path> shippedFolder() {
    CodeSource source = RocksDB.class.getProtectionDomain().getCodeSource();
    if (source == null || source.getLocation() == null) {
      return Optional.empty();
    }
    try {
      Path jar = Path.of(source.getLocation().toURI());
      return Optional.of(jar.resolveSibling("../native").normalize())
          .filter(folder -> Files.exists(folder.resolve(fileName)));
    } catch (URISyntaxException | IllegalArgumentException | FileSystemNotFoundException e) {
      // The class was not loaded from a file.
      return Optional.empty();
    }
  }

  /** Returns the library in a distribution, on the class path or on the module path. */
  Optional<URL> find() throws IOException {
    Optional<Path> shipped = shippedFolder();
    if (shipped.isPresent()) {
      return Optional.of(shipped.get().resolve(fileName).toUri().toURL());
    }
    URL own = RocksDB.class.getResource("/" + resource);
    URL found = own != null ? own : RocksDB.class.getClassLoader().getResource(resource);
    return found != null ? Optional.of(found) : inUnresolvedModule();
  }

  // No module requires that of a platform, because a program may leave it out. So the JVM does not
  // resolve the module, and no class loader sees its files.
  private Optional<URL> inUnresolvedModule() throws IOException {
    Path[] modulePath =
        Stream.of(System.getProperty("jdk.module.path", "").split(File.pathSeparator, -1))
            .filter(entry -> !entry.isEmpty())
            .map(Path::of)
            .toArray(Path[]::new);
    Optional<ModuleReference> module =
        ModuleFinder.compose(ModuleFinder.ofSystem(), ModuleFinder.of(modulePath))
            .find("org.rocksdb" + ARTIFACT_ENDINGS.getOrDefault(resource, "").replace('-', '.'));
    if (module.isEmpty()) {
      return Optional.empty();
    }
    try (ModuleReader files = module.get().open()) {
      Optional<URI> found = files.find(resource);
      return found.isEmpty() ? Optional.empty() : Optional.of(found.get().toURL());
    }
  }

  /** Returns the error for a library that is nowhere. */
  StorageException missing(Throwable cause) {
    String ending = ARTIFACT_ENDINGS.get(resource);
    return ending == null
        ? unsupported(cause)
        : new StorageException(
            "RocksDB's native library "
                + resource
                + " is missing; add io.metastore:metastore-rocksdbjni"
                + ending
                + " to the program's jars, or use the engine memory",
            cause);
  }

  private static StorageException unsupported(Throwable cause) {
    String platform = System.getProperty("os.name") + " on " + System.getProperty("os.arch");
    return new StorageException(
        "MetaStore has no native library of RocksDB for " + platform + "; use the engine memory",
        cause);
  }
}
