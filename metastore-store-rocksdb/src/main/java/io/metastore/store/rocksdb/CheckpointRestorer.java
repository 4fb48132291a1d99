package io.metastore.store.rocksdb;

import io.metastore.api.file.DurableFiles;
import io.metastore.api.storage.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import org.rocksdb.RocksDBException;

/** Restorer of an engine's directory from a checkpoint. Stateless. */
final class CheckpointRestorer {
  private CheckpointRestorer() {}

  static void restore(Path checkpoint, Path directory) {
    Thread caller = Thread.currentThread();
    restore(checkpoint, directory, caller.isInterrupted() ? () -> false : caller::isInterrupted);
  }

  /** Restores, but gives up between two data files if {@code interrupted} says so. */
  static void restore(Path checkpoint, Path directory, BooleanSupplier interrupted) {
    boolean created = !Files.exists(directory);
    // False until the directory is known to hold nobody's files, and again after the restore.
    boolean clears = false;
    try {
      if (!created && !StoreMarkers.isEmpty(directory)) {
        throw new StorageException(
            "cannot restore into " + directory + ": it is not empty; empty it");
      }
      clears = true;
      CheckpointFiles.Listed listed = CheckpointFiles.verify(checkpoint);
      Files.createDirectories(directory);
      for (String name : listed.names()) {
        take(checkpoint.resolve(name), directory.resolve(name));
      }
      if (!verifyData(checkpoint, directory, interrupted)) {
        throw new StorageException("the restore into " + directory + " was interrupted");
      }
      // Marked as a store last: the directory of an interrupted restore does not open.
      StoreMarkers.mark(directory, listed.format());
      DurableFiles.syncName(directory);
      clears = false;
    } catch (IOException e) {
      throw new StorageException(
          "cannot write " + directory + " (" + e + "); free space or make it writable", e);
    } finally {
      if (clears) {
        StoreMarkers.clear(directory, created);
      }
    }
  }

  // Data files are linked: RocksDB never changes one, so both directories can share it.
  private static void take(Path from, Path to) throws IOException {
    if (CheckpointFiles.isData(String.valueOf(from.getFileName()))) {
      try {
        Files.createLink(to, from);
        return;
      } catch (IOException | UnsupportedOperationException e) {
        // On another file system, for example, links are impossible: the file is copied.
        Files.deleteIfExists(to);
      }
    }
    Files.copy(from, to);
    DurableFiles.syncContent(to);
  }

  /** Takes files from a queue and verifies them. Empties the queue if one is damaged. */
  private static Optional<RocksDBException> firstDamage(
      Queue<Path> files,
      Database database,
      BlobFingerprints fingerprints,
      BooleanSupplier interrupted) {
    try {
      while (!interrupted.getAsBoolean()) {
        Path file = files.poll();
        if (file == null) {
          break;
        }
        FileChecks.verify(file, database, fingerprints);
      }
      return Optional.empty();
    } catch (RocksDBException e) {
      files.clear();
      return Optional.of(e);
    }
  }

  /** Returns false if it was interrupted. */
  private static boolean verifyData(Path checkpoint, Path directory, BooleanSupplier interrupted)
      throws IOException {
    BlobFingerprints fingerprints = BlobFingerprints.of(directory);
    try (Database database = Database.openReadOnly(directory)) {
      Queue<Path> files = new ConcurrentLinkedQueue<>(FileChecks.dataFiles(directory, database));
      // Two threads, because a backup or a new member waits for this.
      try (ExecutorService second =
          Executors.newSingleThreadExecutor(
              Thread.ofPlatform().daemon().name("rocksdb-verify").factory())) {
        var other =
            CompletableFuture.supplyAsync(
                () -> firstDamage(files, database, fingerprints, interrupted), second);
        Optional<RocksDBException> damage =
            firstDamage(files, database, fingerprints, interrupted).or(other::join);
        if (damage.isPresent()) {
          throw damage.get();
        }
      }
      // Copies have new times, for which the first start would read them again.
      fingerprints.update(database);
      return files.isEmpty();
    } catch (RocksDBException e) {
      throw new StorageException(
          checkpoint + " is damaged: " + RocksDbErrors.text(e) + "; take another checkpoint", e);
    } catch (StorageException e) {
      throw new StorageException(
          checkpoint + " is damaged: " + e.getMessage() + "; take another checkpoint", e);
    }
  }
}
