package io.metastore.store.memory;

import io.metastore.api.file.DurableFiles;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageSizes;
import io.metastore.api.storage.StorageView;
import io.metastore.api.storage.WriteBatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;

/** Storage engine with its contents on the heap. Thread-safe as {@link StorageEngine} says. */
final class MemoryEngine implements StorageEngine {
  private final LockedDirectory directory;

  // Held while a checkpoint file is written, one at a time; guards the two fields below.
  private final ReentrantLock checkpointLock = new ReentrantLock();
  private long flushedEdit;
  private boolean directoryClosed;

  // Written by the committing thread; close replaces the contents too.
  private long edits;
  private volatile Contents contents;

  private volatile boolean closed;
  private volatile long checkpointBytes;

  private MemoryEngine(LockedDirectory directory, Contents contents) throws IOException {
    this.directory = directory;
    this.contents = contents;
    this.checkpointBytes = Files.size(LockedDirectory.storedFile(directory.path()));
  }

  static MemoryEngine open(Path path) {
    LockedDirectory directory = LockedDirectory.open(path);
    MemoryEngine engine = null;
    try {
      engine = open(directory);
      return engine;
    } catch (IOException e) {
      throw new StorageException(
          "cannot write "
              + directory.checkpointFile()
              + " ("
              + e
              + "); free space or make it writable",
          e);
    } finally {
      if (engine == null) {
        directory.close();
      }
    }
  }

  private static MemoryEngine open(LockedDirectory directory) throws IOException {
    Contents contents;
    Path stored = LockedDirectory.storedFile(directory.path());
    if (Files.exists(stored)) {
      contents = CheckpointReader.read(stored);
      Files.deleteIfExists(LockedDirectory.temporaryFile(directory.checkpointFile()));
    } else {
      // Written at once, so that a store that lost this file is not taken for an empty one.
      contents = Contents.empty();
      CheckpointWriter.write(contents, directory.checkpointFile());
    }
    directory.markUsed();
    return new MemoryEngine(directory, contents);
  }

  @Override
  public void commit(WriteBatch batch) {
    checkOpen();
    if (batch.isEmpty()) {
      return;
    }
    // Every edit gets a number of its own, even if the batch fails half-way for lack of memory: its
    // nodes must never pass for those of another edit.
    edits++;
    ContentsEdit edit = new ContentsEdit(contents, edits);
    batch.forEach(edit);
    contents = edit.done();
  }

  @Override
  public StorageView view() {
    checkOpen();
    return new MemoryView(this, contents);
  }

  @Override
  public void flush() {
    checkpointLock.lock();
    try {
      checkOpen();
      directory.renameFormerFile();
      Contents flushed = contents;
      if (flushed.edit() != flushedEdit) {
        CheckpointWriter.write(flushed, directory.checkpointFile());
        flushedEdit = flushed.edit();
        checkpointBytes = Files.size(directory.checkpointFile());
      }
    } catch (IOException e) {
      throw new StorageException(
          "cannot write " + directory.checkpointFile() + " (" + e + "); free space on the disk", e);
    } finally {
      checkpointLock.unlock();
    }
  }

  @Override
  public void checkpoint(Path target) {
    checkpointLock.lock();
    try {
      checkOpen();
      Contents written = contents;
      Files.createDirectory(target);
      boolean done = false;
      try {
        CheckpointWriter.write(written, LockedDirectory.checkpointFile(target));
        DurableFiles.syncName(target);
        done = true;
      } finally {
        if (!done) {
          LockedDirectory.deleteCheckpointFile(target, true);
        }
      }
    } catch (IOException e) {
      throw new StorageException(
          "cannot write checkpoint "
              + target
              + " ("
              + e
              + "); name a new directory in an existing parent, on a disk with enough free space",
          e);
    } finally {
      checkpointLock.unlock();
    }
  }

  @Override
  public List<Runnable> verifications() {
    checkOpen();
    return List.of(this::verify);
  }

  private void verify() {
    checkpointLock.lock();
    try {
      if (!closed) {
        CheckpointReader.verify(LockedDirectory.storedFile(directory.path()));
      }
    } catch (StorageException e) {
      if (!e.isDamage() && !e.isNewerFormat()) {
        throw e;
      }
      // The heap has the only intact copy, which must not end with the process.
      flushedEdit = -1;
      flush();
      throw StorageException.damage(
          directory.checkpointFile() + " was damaged, and has been written anew; check the disk",
          e);
    } finally {
      checkpointLock.unlock();
    }
  }

  @Override
  public StorageSizes sizes() {
    checkOpen();
    long bytes = contents.heapBytes();
    return new StorageSizes(bytes, bytes);
  }

  @Override
  public Map<String, Long> statistics() {
    checkOpen();
    Contents now = contents;
    return Map.of(
        "entries", now.entries(),
        "heap_bytes", now.heapBytes(),
        "checkpoint_bytes", checkpointBytes);
  }

  @Override
  public void close() {
    closed = true;
    // Waits for a checkpoint file that is being written.
    checkpointLock.lock();
    try {
      if (!directoryClosed) {
        directoryClosed = true;
        contents = Contents.empty();
        directory.close();
      }
    } finally {
      checkpointLock.unlock();
    }
  }

  boolean isClosed() {
    return closed;
  }

  private void checkOpen() {
    if (closed) {
      throw new IllegalStateException("storage engine is closed: " + directory.path());
    }
  }
}
