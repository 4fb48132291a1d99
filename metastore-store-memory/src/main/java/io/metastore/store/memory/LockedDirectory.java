package io.metastore.store.memory;

import io.metastore.api.file.DurableFiles;
import io.metastore.api.file.LockFile;
import io.metastore.api.storage.StorageException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Stream;

/** Directory of an open engine, which holds a lock on a file in it until it closes. Thread-safe. */
final class LockedDirectory implements AutoCloseable {
  private static final String CHECKPOINT_FILE = "store.checkpoint";
  // Name of the same file in data directories of format 1.
  private static final String FORMER_FILE = "store.image";
  private static final String LOCK = "LOCK";

  private static final byte[] USED =
      "held while the store is open\n".getBytes(StandardCharsets.US_ASCII);

  private final Path directory;
  private final LockFile lockFile;

  private LockedDirectory(Path directory, LockFile lockFile) {
    this.directory = directory;
    this.lockFile = lockFile;
  }

  /** Returns the checkpoint file in the directory of an engine or of a checkpoint. */
  static Path checkpointFile(Path directory) {
    return directory.resolve(CHECKPOINT_FILE);
  }

  /** Returns the checkpoint file of an engine, which may still have its former name. */
  static Path storedFile(Path directory) {
    Path former = directory.resolve(FORMER_FILE);
    return Files.exists(former) && !Files.exists(checkpointFile(directory))
        ? former
        : checkpointFile(directory);
  }

  /**
   * Gives the checkpoint file today's name, durably. Until then the release that wrote it can open
   * the directory.
   */
  void renameFormerFile() throws IOException {
    Path stored = storedFile(directory);
    if (!stored.equals(checkpointFile())) {
      Files.deleteIfExists(temporaryFile(stored));
      DurableFiles.replace(stored, checkpointFile());
    }
  }

  /** Returns the temporary file that is written before it replaces {@code file}. */
  static Path temporaryFile(Path file) {
    return file.resolveSibling(file.getFileName() + ".tmp");
  }

  /**
   * Locks the directory.
   *
   * @throws StorageException when the directory is unusable, locked already, or holds the data of
   *     another engine
   */
  static LockedDirectory open(Path directory) {
    if (!Files.isDirectory(directory)) {
      throw new StorageException(directory + " is not a directory; create it or name another");
    }
    if (!Files.exists(storedFile(directory)) && !isUnused(directory)) {
      throw new StorageException(
          directory
              + " is not empty and holds no store of storage engine memory ("
              + CHECKPOINT_FILE
              + " is missing); name the engine that wrote it, or an empty directory; if the file is"
              + " lost"
              + CheckpointReader.DAMAGE_ADVICE.substring(1));
    }
    try {
      return new LockedDirectory(
          directory, LockFile.take(directory, LOCK, holder -> inUse(directory, holder)));
    } catch (IOException e) {
      throw new StorageException(
          "cannot lock " + directory.resolve(LOCK) + " (" + e + "); make it writable", e);
    }
  }

  private static StorageException inUse(Path directory, String by) {
    return new StorageException(
        directory + " is open already, by " + by + "; stop that one or name another directory");
  }

  /** Records in the lock file that a checkpoint file was written, so that its loss is noticed. */
  void markUsed() throws IOException {
    lockFile.writeIfEmpty(USED);
  }

  /** Returns true when the directory holds at most what an interrupted creation leaves behind. */
  static boolean isUnused(Path directory) {
    if (!Files.exists(directory)) {
      return true;
    }
    Set<Path> unfinished =
        Set.of(
            temporaryFile(checkpointFile(directory)),
            temporaryFile(directory.resolve(FORMER_FILE)));
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        boolean left = unfinished.contains(file) || (file.endsWith(LOCK) && Files.size(file) == 0);
        if (!left) {
          return false;
        }
      }
      return true;
    } catch (IOException e) {
      throw new StorageException("cannot read " + directory + " (" + e + "); make it readable", e);
    }
  }

  /** Deletes the files that a failed write left, as far as possible. */
  static void deleteCheckpointFile(Path directory, boolean directoryToo) {
    deleteQuietly(temporaryFile(checkpointFile(directory)));
    deleteQuietly(checkpointFile(directory));
    if (directoryToo) {
      deleteQuietly(directory);
    }
  }

  // A failure here is dropped: the caller reports the failure that led to this cleanup.
  private static void deleteQuietly(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      return;
    }
  }

  Path path() {
    return directory;
  }

  Path checkpointFile() {
    return checkpointFile(directory);
  }

  @Override
  public void close() {
    try {
      lockFile.close();
    } catch (IOException e) {
      throw new StorageException("cannot unlock " + directory.resolve(LOCK) + " (" + e + ")", e);
    }
  }
}
