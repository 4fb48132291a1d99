package io.metastore.store.rocksdb;

import io.metastore.api.storage.StorageException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URISyntaxException;
import java.nio.file.FileSystemNotFoundException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/**
 * Loader of RocksDB's native library. A distribution has the library in the folder {@code native}
 * beside that of the jars; elsewhere it is unpacked from RocksDB's jar. RocksDB's own loader would
 * unpack it at every start, to a file that a killed process leaves behind; this one deletes the
 * file as soon as the library is loaded. Thread-safe.
 */
final class NativeLibrary {
  /** Name of the library in the jar. */
  private static final String RESOURCE = "/" + Environment.getJniLibraryFileName("rocksdb");

  /** File name by which RocksDB 11.8 looks for the library in a folder. */
  private static final String FILE = Environment.getJniLibraryFileName("rocksdbjni");

  private static final ReentrantLock UNPACKING = new ReentrantLock();
  // Guarded by UNPACKING.
  private static boolean unpacked;

  private NativeLibrary() {}

  /**
   * Loads the library unless it is loaded already.
   *
   * @throws StorageException when the library cannot be loaded
   */
  static void load() {
    try {
      Optional<Path> shipped = shipped();
      if (shipped.isEmpty() || !isLoaded(shipped.get())) {
        loadUnpacked();
      }
    } catch (IOException | UnsatisfiedLinkError | RuntimeException e) {
      throw new StorageException(
          "cannot load RocksDB's native library ("
              + e
              + "); it is unpacked into "
              + System.getProperty("java.io.tmpdir")
              + ", which must allow programs to run: set -Djava.io.tmpdir to another directory",
          e);
    }
    SecondRocksDb.checkLoaded();
  }

  /** Returns the folder {@code native} beside {@code lib} in a distribution; empty elsewhere. */
  private static Optional<Path> shipped() {
    CodeSource source = RocksDB.class.getProtectionDomain().getCodeSource();
    if (source == null || source.getLocation() == null) {
      return Optional.empty();
    }
    try {
      Path jar = Path.of(source.getLocation().toURI());
      return Optional.of(jar.resolveSibling("../native").normalize())
          .filter(folder -> Files.exists(folder.resolve(FILE)));
    } catch (URISyntaxException | IllegalArgumentException | FileSystemNotFoundException e) {
      // The class was not loaded from a file.
      return Optional.empty();
    }
  }

  /** Loads the library from a folder; returns false when that fails. */
  private static boolean isLoaded(Path folder) {
    try {
      RocksDB.loadLibrary(List.of(folder.toString()));
      return true;
    } catch (UnsatisfiedLinkError e) {
      // For example when the folder is mounted without permission to run programs.
      return false;
    }
  }

  private static void loadUnpacked() throws IOException {
    UNPACKING.lock();
    try {
      if (!unpacked) {
        unpack();
        unpacked = true;
      }
    } finally {
      UNPACKING.unlock();
    }
  }

  private static void unpack() throws IOException {
    // The jar of a distribution has no library.
    Optional<Path> shipped = shipped();
    try (InputStream library =
        shipped.isPresent()
            ? Files.newInputStream(shipped.get().resolve(FILE))
            : RocksDB.class.getResourceAsStream(RESOURCE)) {
      if (library == null) {
        // RocksDB's own loader fails with a message that names what is missing.
        RocksDB.loadLibrary();
        return;
      }
      Path folder = Files.createTempDirectory("metastore-rocksdb");
      Path file = folder.resolve(FILE);
      try {
        Files.copy(library, file);
        RocksDB.loadLibrary(List.of(folder.toString()));
      } finally {
        // The loaded library stays in memory without its file.
        Files.deleteIfExists(file);
        Files.delete(folder);
      }
    }
  }
}
