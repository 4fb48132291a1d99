package io.metastore.store.rocksdb;

import io.metastore.api.storage.StorageException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/**
 * Loader of RocksDB's native library. A distribution has the library as a file; elsewhere it is
 * unpacked from a jar. RocksDB's own loader would leave a copy behind for each killed process, and
 * its errors name no remedy. Thread-safe.
 */
final class NativeLibrary {
  private static final ReentrantLock LOADING = new ReentrantLock();

  // Guarded by LOADING.
  private static boolean loaded;

  // Guarded by LOADING. After a denial, RocksDB would wait for the end of the first attempt.
  private static boolean denied;

  private NativeLibrary() {}

  /**
   * Loads the library unless it is loaded already.
   *
   * @throws StorageException when the library cannot be loaded
   */
  static void load() {
    LOADING.lock();
    try {
      if (denied) {
        throw new IllegalCallerException("native access was denied before");
      }
      if (!loaded) {
        loadFrom(LibrarySource.ofThisPlatform());
        loaded = true;
      }
    } catch (IllegalCallerException e) {
      denied = true;
      Module module = RocksDB.class.getModule();
      String name = module.isNamed() ? module.getName() : "ALL-UNNAMED";
      throw failure("load", e, "start the JVM with --enable-native-access=" + name);
    } finally {
      LOADING.unlock();
    }
    SecondRocksDb.checkLoaded();
  }

  private static void loadFrom(LibrarySource source) {
    if (source.shippedFolder().filter(NativeLibrary::loadInPlace).isPresent()) {
      return;
    }
    String temporary = System.getProperty("java.io.tmpdir");
    try {
      Optional<URL> library = source.find();
      if (library.isPresent()) {
        loadCopy(library.get(), source.fileName());
      } else {
        loadInstalled(source);
      }
    } catch (IOException e) {
      throw failure(
          "unpack",
          e,
          "it needs 20 MB in "
              + temporary
              + ": make that directory writable, or set -Djava.io.tmpdir to another one");
    } catch (UnsatisfiedLinkError e) {
      throw failure(
          "load",
          e,
          "it needs "
              + requirements()
              + "; it is unpacked into "
              + temporary
              + " (-Djava.io.tmpdir), which must allow programs to run");
    }
  }

  /** Loads the library from a folder; returns false when that fails. */
  private static boolean loadInPlace(Path folder) {
    try {
      RocksDB.loadLibrary(List.of(folder.toString()));
      return true;
    } catch (UnsatisfiedLinkError e) {
      // For example when the folder is mounted without permission to run programs.
      return false;
    }
  }

  private static void loadCopy(URL library, String fileName) throws IOException {
    URLConnection connection = library.openConnection();
    // A cached jar would stay open, and Windows could not delete it when the program is redeployed.
    connection.setUseCaches(false);
    try (InputStream content = connection.getInputStream();
        LibraryFolder folder = LibraryFolder.create(fileName)) {
      Files.copy(content, folder.file());
      RocksDB.loadLibrary(List.of(folder.path().toString()));
    }
  }

  /** Loads a library that the user has put on {@code java.library.path}. */
  private static void loadInstalled(LibrarySource source) {
    try {
      // First, because a failure inside RocksDB.loadLibrary would make all later calls wait.
      NativeLibraryLoader.getInstance().loadLibrary(null);
    } catch (IOException | RuntimeException e) {
      throw source.missing(e);
    }
    RocksDB.loadLibrary();
  }

  private static String requirements() {
    if (Environment.isWindows()) {
      return "a JDK for x86-64 and Microsoft's Visual C++ runtime";
    }
    if (Environment.isMac()) {
      return "a recent macOS";
    }
    return Environment.isMuslLibc() ? "libstdc++ (apk add libstdc++)" : "glibc and libstdc++";
  }

  private static StorageException failure(String step, Throwable cause, String remedy) {
    return new StorageException(
        "cannot " + step + " RocksDB's native library (" + cause + "); " + remedy, cause);
  }
}
