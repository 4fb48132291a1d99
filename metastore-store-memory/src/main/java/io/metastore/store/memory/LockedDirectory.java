package io.metastore.store.memory;

import io.metastore.api.storage.StorageException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Directory of an open engine, which holds a lock on a file in it until it closes. Thread-safe. */
final class LockedDirectory implements AutoCloseable {
  private static final String CHECKPOINT_FILE = "store.checkpoint";
  // Name of the same file in data directories of format 1.
  private static final String FORMER_FILE = "store.image";
  private static final String LOCK = "LOCK";

  private static final byte[] USED =
      "held while the store is open\n".getBytes(StandardCharsets.US_ASCII);

  // Directories that this process has open. POSIX drops a process's locks on a file when the
  // process closes any of its descriptors for that file, so a second open in this process must be
  // refused before it touches the lock file.
  private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

  private final Path directory;
  private final Path held;
  // Not a channel: an interrupt of a writing thread would close it and drop the lock.
  private final RandomAccessFile lockFile;

  private LockedDirectory(Path directory, Path held, RandomAccessFile lockFile) {
    this.directory = directory;
    this.held = held;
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
      Files.move(stored, checkpointFile(), StandardCopyOption.ATOMIC_MOVE);
      sync(directory);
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
      Path real = directory.toRealPath();
      if (!HELD.add(real)) {
        throw inUse(directory, "this process");
      }
      RandomAccessFile lockFile = null;
      try {
        lockFile = lock(directory);
        return new LockedDirectory(directory, real, lockFile);
      } finally {
        if (lockFile == null) {
          HELD.remove(real);
        }
      }
    } catch (IOException e) {
      throw new StorageException(
          "cannot lock " + directory.resolve(LOCK) + " (" + e + "); make it writable", e);
    }
  }

  private static RandomAccessFile lock(Path directory) throws IOException {
    RandomAccessFile file = new RandomAccessFile(directory.resolve(LOCK).toFile(), "rw");
    FileLock lock = null;
    try {
      lock = file.getChannel().tryLock();
    } catch (OverlappingFileLockException e) {
      throw inUse(directory, "this process");
    } finally {
      if (lock == null) {
        file.close();
      }
    }
    if (lock == null) {
      throw inUse(directory, "another process");
    }
    return file;
  }

  private static StorageException inUse(Path directory, String by) {
    return new StorageException(
        directory + " is open already, by " + by + "; stop that one or name another directory");
  }

  /** Records in the lock file that a checkpoint file was written, so that its loss is noticed. */
  void markUsed() throws IOException {
    if (lockFile.length() == 0) {
      lockFile.write(USED);
      lockFile.getFD().sync();
    }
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

  /** Flushes a directory, so that its new and renamed files survive a crash of the machine. */
  static void sync(@Nullable Path directory) throws IOException {
    Path synced = directory == null ? Path.of("") : directory;
    // A directory has only a channel, which an interrupt closes: then another one is opened.
    boolean interrupted = Thread.interrupted();
    try {
      while (true) {
        try (FileChannel channel = FileChannel.open(synced, StandardOpenOption.READ)) {
          channel.force(true);
          return;
        } catch (ClosedByInterruptException e) {
          interrupted |= Thread.interrupted();
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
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
    } finally {
      HELD.remove(held);
    }
  }
}
