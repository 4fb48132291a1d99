package io.metastore.store.rocksdb;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Temporary folder for a copy of the native library. Windows cannot delete a loaded library, and a
 * process can be killed while it copies. So closing also deletes what earlier processes have left.
 *
 * @param fileName name of the copy
 */
record LibraryFolder(Path path, String fileName) implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LibraryFolder.class);
  private static final String PREFIX = "metastore-rocksdb";

  /** Age from which a copy is either loaded or abandoned. */
  private static final Duration LOADING_MAX = Duration.ofMinutes(10);

  static LibraryFolder create(String fileName) throws IOException {
    // The JVM loads a library only by an absolute path.
    return new LibraryFolder(Files.createTempDirectory(PREFIX).toAbsolutePath(), fileName);
  }

  Path file() {
    return path.resolve(fileName);
  }

  /** Deletes as much as possible. A loaded library stays in memory without its file. */
  @Override
  public void close() {
    try (DirectoryStream<Path> folders =
        Files.newDirectoryStream(path.resolveSibling("."), PREFIX + "[0-9]*")) {
      for (Path folder : folders) {
        if (isLeftOver(folder)) {
          delete(folder);
        }
      }
    } catch (IOException | DirectoryIteratorException e) {
      LOG.debug("earlier copies of RocksDB's library stay until the next start", e);
    }
    delete(path);
  }

  private boolean isLeftOver(Path folder) throws IOException {
    Instant now = Files.getLastModifiedTime(path).toInstant();
    return Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)
        && Files.getOwner(folder, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(path))
        && Files.getLastModifiedTime(folder).toInstant().isBefore(now.minus(LOADING_MAX));
  }

  private void delete(Path folder) {
    try {
      // Not by FileTrees, which would wait for Windows to release a loaded library.
      Files.deleteIfExists(folder.resolve(fileName));
      Files.deleteIfExists(folder);
    } catch (IOException e) {
      LOG.debug("{} stays until a later start: {}", folder, e.toString());
    }
  }
}
