package io.metastore.store.rocksdb;

import io.metastore.api.storage.StorageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDBException;

/**
 * Merges of all levels, on request. RocksDB's own merges follow the number of deletes and not their
 * size, so without further commits a few large deleted values would keep their space.
 *
 * <p>Thread-safe. One merge runs at a time, and all who ask meanwhile share the next one.
 */
final class FullMerges {
  private final Path directory;
  private final Database database;
  private final Gate gate;
  private final Runnable flush;
  private final BlobCollector blobs;
  private final ReentrantLock running = new ReentrantLock();
  // The merge that has not begun yet, if there is one.
  private final AtomicReference<@Nullable CompletableFuture<Boolean>> next =
      new AtomicReference<>();

  FullMerges(Path directory, Database database, Gate gate, Runnable flush, BlobCollector blobs) {
    this.directory = directory;
    this.database = database;
    this.gate = gate;
    this.flush = flush;
    this.blobs = blobs;
  }

  /** Returns the end of a merge that begins after this call, with true if it was complete. */
  CompletableFuture<Boolean> request() {
    CompletableFuture<Boolean> merged = new CompletableFuture<>();
    CompletableFuture<Boolean> waiting = next.compareAndExchange(null, merged);
    if (waiting != null) {
      return waiting.copy();
    }
    // A platform thread for one long native call. An engine has no scope; its gate waits instead.
    Thread.ofPlatform().name("rocksdb-merge").daemon().start(() -> run(merged));
    return merged.copy();
  }

  boolean isRunning() {
    return running.isLocked();
  }

  /** Ends the running merge and collection early. Called once, after the gate was closed. */
  void cancel() {
    database.options().fullMerge().setCanceled(true);
  }

  private void run(CompletableFuture<Boolean> merged) {
    running.lock();
    try {
      next.set(null);
      merged.complete(merge() && !gate.isClosed());
    } catch (RuntimeException e) {
      if (gate.isClosed()) {
        merged.complete(false);
      } else {
        merged.completeExceptionally(e);
      }
    } finally {
      running.unlock();
    }
  }

  /** Returns false if the disk lacks the room. */
  private boolean merge() {
    if (!gate.tryEnter()) {
      return false;
    }
    try {
      flush.run();
      boolean complete = true;
      for (ColumnFamilyHandle family : database.families()) {
        complete &= blobs.merge(family);
      }
      // Only these merges have told RocksDB which values in its blob files are dead.
      complete &= blobs.erase();
      return complete;
    } catch (IOException e) {
      throw new StorageException(
          "cannot write " + directory + " (" + e + "); free space or make it writable", e);
    } catch (RocksDBException e) {
      throw RocksDbErrors.using(directory, "merge files", e);
    } finally {
      gate.leave();
    }
  }
}
