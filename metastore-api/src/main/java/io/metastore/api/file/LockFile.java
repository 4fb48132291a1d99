package io.metastore.api.file;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * Locked file, which has one holder at a time in all processes. The lock ends with its process, and
 * survives an interrupt. Any thread may close it.
 */
public final class LockFile implements Closeable {
  // POSIX drops a process's locks on a file when any of its descriptors for the file is closed, so
  // a second lock in this process must be refused before it touches the file.
  private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

  // Windows lets nobody else read locked bytes, so the lock is far behind the content.
  private static final long LOCKED_BYTE = 1L << 30;

  private final Path path;

  // Not a channel: an interrupt of a writing thread would close it and drop the lock.
  private final RandomAccessFile file;
  private final AtomicBoolean closed = new AtomicBoolean();

  private LockFile(Path path, RandomAccessFile file) {
    this.path = path;
    this.file = file;
  }

  /**
   * Locks a file in an existing directory, without waiting. Creates the file if it is missing.
   *
   * @param inUse makes the error for a lock that "this process" or "another process" holds
   */
  public static <E extends Exception> LockFile take(
      Path directory, String name, Function<String, E> inUse) throws IOException, E {
    Path path = directory.toRealPath().resolve(name);
    if (!HELD.add(path)) {
      throw inUse.apply("this process");
    }
    LockFile lock;
    try {
      // Unlike RandomAccessFile, this call tells the cause of a failure by the exception's type.
      Files.newByteChannel(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE).close();
      lock = new LockFile(path, new RandomAccessFile(path.toFile(), "rw"));
    } catch (IOException | RuntimeException e) {
      HELD.remove(path);
      throw e;
    }
    boolean locked = false;
    try {
      locked = lock.file.getChannel().tryLock(LOCKED_BYTE, 1, false) != null;
    } catch (OverlappingFileLockException e) {
      throw inUse.apply("this process");
    } finally {
      if (!locked) {
        lock.close();
      }
    }
    if (!locked) {
      throw inUse.apply("another process");
    }
    return lock;
  }

  /** Writes and syncs the file if it is empty. For one thread at a time. */
  public void writeIfEmpty(byte[] content) throws IOException {
    if (file.length() == 0) {
      file.write(content);
      file.getFD().sync();
    }
  }

  /** Deletes the file and ends the lock. */
  public void delete() throws IOException {
    // Windows deletes no open file. Elsewhere this order could delete the file of the next holder.
    if (FileCalls.WINDOWS) {
      close();
    }
    FileTrees.delete(path);
    close();
  }

  /** Ends the lock. Closing again is harmless. */
  @Override
  public void close() throws IOException {
    if (!closed.getAndSet(true)) {
      try {
        file.close();
      } finally {
        HELD.remove(path);
      }
    }
  }
}
