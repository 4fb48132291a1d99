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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Merges of all levels, on request. RocksDB's own merges follow the number of deletes and not their
 * size, so without further commits a few large deleted values would keep their space.
 *
 * <p>Thread-safe. One merge runs at a time, and all who ask meanwhile share the next one.
 */
final class FullMerges {
  private static final Logger LOG = LoggerFactory.getLogger(FullMerges.class);

  private final Path directory;
  private final Database database;
  private final Gate gate;
  private final Runnable flush;
  private final BlobCollector blobs;
  private final ReentrantLock running = new ReentrantLock();
  // The merge that has not begun yet, if there is one.
  private final AtomicReference<@Nullable CompletableFuture<Void>> next = new AtomicReference<>();

  FullMerges(Path directory, Database database, Gate gate, Runnable flush, BlobCollector blobs) {
    this.directory = directory;
    this.database = database;
    this.gate = gate;
    this.flush = flush;
    this.blobs = blobs;
  }

  /** Returns the end of a merge that begins after this call. */
  CompletableFuture<Void> request() {
    CompletableFuture<Void> merged = new CompletableFuture<>();
    CompletableFuture<Void> waiting = next.compareAndExchange(null, merged);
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

  private void run(CompletableFuture<Void> merged) {
    running.lock();
    try {
      next.set(null);
      if (merge() && !gate.isClosed()) {
        LOG.info("removed data is erased from the files in {}", directory);
      }
      merged.complete(null);
    } catch (RuntimeException e) {
      if (gate.isClosed()) {
        merged.complete(null);
      } else {
        merged.completeExceptionally(e);
      }
    } finally {
      running.unlock();
    }
  }

  /** Returns true if all that was removed before this call is erased. */
  boolean merge() {
    if (!gate.tryEnter()) {
      return false;
    }
    try {
      long sequence = database.rocks().getLatestSequenceNumber();
      flush.run();
      // After the flush, which short reads do not outlast.
      boolean complete = !database.hasViewBefore(sequence);
      if (!complete) {
        LOG.info("removed data that a running list or backup can see stays in {}", directory);
      }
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
