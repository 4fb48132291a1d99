package io.metastore.store.rocksdb;

import io.metastore.api.blob.BlobFileEngine;
import io.metastore.api.blob.SpaceLimits;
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
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.rocksdb.Checkpoint;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDBException;

/** Storage engine on an open RocksDB. Thread-safe as {@link StorageEngine} says. */
final class RocksDbEngine implements BlobFileEngine {
  private final Path directory;
  private final Database database;
  private final FullMerges merges;
  private final BlobCollector blobs;
  private final BlobFingerprints fingerprints;

  // Entered by a call for its duration, and by a view from its opening until it is freed.
  private final CompletableFuture<Void> empty = new CompletableFuture<>();
  private final Gate gate = new Gate(() -> empty.complete(null));
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  private final FileWriteRate fileRate;
  private final EmptySpans emptySpans = new EmptySpans();

  // Open views, which close frees.
  private final Set<RocksDbView> views = ConcurrentHashMap.newKeySet();

  // One checkpoint is written at a time: RocksDB prepares each under the same temporary name.
  private final ReentrantLock checkpointLock = new ReentrantLock();

  // One flush runs at a time, as each writes the manifest's checksum.
  private final ReentrantLock flushLock = new ReentrantLock();

  private final ReentrantLock formatLock = new ReentrantLock();
  // Written under formatLock.
  private volatile DiskFormat format;

  private RocksDbEngine(Path directory, Database database, BlobFingerprints fingerprints) {
    this.format = StoreMarkers.format(directory);
    this.directory = directory;
    this.database = database;
    this.fingerprints = fingerprints;
    this.fileRate =
        new FileWriteRate(database.options().fileRate(), this::delaysWrites, this::backlogBytes);
    this.blobs = new BlobCollector(directory, database, fingerprints, gate);
    this.merges = new FullMerges(directory, database, gate, this::flush, blobs);
  }

  static RocksDbEngine open(Path directory, RocksDbSettings settings) {
    boolean create = StoreMarkers.isNew(directory);
    Database database = null;
    boolean opened = false;
    try {
      // RocksDB compares paths as text to find a second open in this process.
      Path real = directory.toRealPath();
      StoreMarkers.requireNative(real);
      if (create) {
        StoreMarkers.beginCreation(real);
      } else {
        ManifestChecksum.check(real);
      }
      BlobFingerprints fingerprints = BlobFingerprints.of(real);
      fingerprints.setAsideWrongFiles();
      LeftBlobFiles left = LeftBlobFiles.in(real);
      database = Database.open(real, settings, create);
      left.deleteUnused(database);
      if (create) {
        StoreMarkers.endCreation(real);
      }
      ManifestChecksum.write(real);
      RocksDbEngine engine = new RocksDbEngine(directory, database, fingerprints);
      opened = true;
      return engine;
    } catch (IOException e) {
      throw new StorageException(
          "cannot write " + directory + " (" + e + "); free space or make it writable", e);
    } finally {
      if (!opened && database != null) {
        database.close();
      }
    }
  }

  static RocksDbEngine openDamaged(Path directory, RocksDbSettings settings) {
    if (StoreMarkers.isNew(directory)) {
      return open(directory, settings);
    }
    try {
      BlobFingerprints fingerprints = BlobFingerprints.of(directory);
      fingerprints.setAsideWrongFiles();
      return new RocksDbEngine(directory, Database.openDamaged(directory, settings), fingerprints);
    } catch (IOException e) {
      throw new StorageException(
          "cannot check " + directory + " (" + e + "); make it readable and writable", e);
    }
  }

  @Override
  public void commit(WriteBatch batch) {
    if (batch.isEmpty()) {
      enter();
      gate.leave();
      return;
    }
    enter();
    try (var encoded = new org.rocksdb.WriteBatch(BatchEncoder.capacityBytes(batch))) {
      batch.forEach(new BatchEncoder(directory, database, encoded, this::requireValues));
      fileRate.addCommit(batch.bytes());
      blobs.look();
      emptySpans.beginCommit(batch);
      database.rocks().write(database.options().write(), encoded);
    } catch (RocksDBException e) {
      throw RocksDbErrors.using(directory, "commit", e);
    } finally {
      emptySpans.endCommit();
      gate.leave();
    }
  }

  private void requireValues() {
    if (!format.includes(DiskFormat.VALUES)) {
      raise(DiskFormat.VALUES);
    }
  }

  private long backlogBytes() {
    try {
      return merges.isRunning() ? Long.MAX_VALUE : RocksDbFigures.pendingMergeBytes(database);
    } catch (RocksDBException e) {
      throw RocksDbErrors.using(directory, "commit", e);
    }
  }

  private boolean delaysWrites() {
    try {
      return RocksDbFigures.delaysWrites(database);
    } catch (RocksDBException e) {
      throw RocksDbErrors.using(directory, "commit", e);
    }
  }

  @Override
  public StorageView view() {
    enter();
    boolean made = false;
    try {
      RocksDbView view = new RocksDbView(database, directory, emptySpans, this::forget);
      made = true;
      views.add(view);
      if (gate.isClosed()) {
        // A concurrent close may have gone through the open views before this one was added.
        view.close();
      }
      return view;
    } finally {
      if (!made) {
        gate.leave();
      }
    }
  }

  private void forget(RocksDbView view) {
    views.remove(view);
    gate.leave();
  }

  @Override
  public void flush() {
    enter();
    flushLock.lock();
    try {
      flushAll();
      ManifestChecksum.write(directory);
      fingerprints.update(database);
    } catch (RocksDBException e) {
      throw RocksDbErrors.using(directory, "flush", e);
    } catch (IOException e) {
      throw new StorageException(
          "cannot flush in " + directory + " (" + e + "); free space or make it writable", e);
    } finally {
      flushLock.unlock();
      gate.leave();
    }
  }

  private void flushAll() throws RocksDBException {
    fileRate.hurry();
    // All families in one call, as separate calls would flush them up to different commits.
    database.rocks().flush(database.options().flush(), database.families());
  }

  @Override
  public void checkpoint(Path target) {
    enter();
    checkpointLock.lock();
    boolean created = false;
    boolean done = false;
    Path absolute = target.toAbsolutePath();
    Path parent = absolute.getParent();
    try (Checkpoint checkpoint = Checkpoint.create(database.rocks())) {
      if (Files.exists(target)) {
        throw new StorageException("cannot write checkpoint " + target + ": it exists; remove it");
      }
      if (parent == null || !Files.isDirectory(parent)) {
        throw new StorageException(
            "cannot write checkpoint " + target + ": its parent does not exist; create it");
      }
      StoreMarkers.requireNative(absolute);
      // A checkpoint holds only flushed files, as RocksDB's own log is off.
      flushAll();
      fingerprints.update(database);
      BlobFingerprints.Copy known = fingerprints.copy();
      checkpoint.createCheckpoint(absolute.toString());
      created = true;
      known.writeTo(target);
      CheckpointFiles.write(target, format);
      DurableFiles.syncName(absolute);
      done = true;
    } catch (RocksDBException e) {
      throw new StorageException(
          "cannot write checkpoint " + target + ": " + RocksDbErrors.text(e) + "; free space there",
          e);
    } catch (IOException e) {
      throw new StorageException(
          "cannot write checkpoint " + target + " (" + e + "); free space there", e);
    } finally {
      if (created && !done) {
        StoreMarkers.clear(target, true);
      }
      checkpointLock.unlock();
      gate.leave();
    }
  }

  @Override
  public CompletableFuture<Boolean> erase() {
    return whileOpen("merge files", merges::request);
  }

  @Override
  public List<Runnable> verifications() {
    return whileOpen("list files", new FileChecks(directory, database, fingerprints, gate)::steps);
  }

  @Override
  public void allowBlobFiles() {
    enter();
    try {
      raise(DiskFormat.BLOBS);
    } finally {
      gate.leave();
    }
  }

  private void raise(DiskFormat wanted) {
    formatLock.lock();
    try {
      if (!format.includes(wanted)) {
        // The marker comes first, so that no earlier release can open a store with such data.
        StoreMarkers.mark(directory, wanted);
        for (ColumnFamilyHandle family : database.blobFamilies()) {
          database.change(family, "enable_blob_files=true");
        }
        format = wanted;
      }
    } catch (IOException | RocksDBException e) {
      throw new StorageException(
          "cannot raise the format of "
              + directory
              + " ("
              + e
              + "); free space or make it writable",
          e);
    } finally {
      formatLock.unlock();
    }
  }

  @Override
  public void limitSpace(SpaceLimits limits) {
    blobs.limit(limits);
  }

  @Override
  public long blobGarbageBytes() {
    return whileOpen("read sizes", () -> RocksDbFigures.blobGarbageBytes(database));
  }

  @Override
  public boolean lacksBlobs() {
    return whileOpen(
        "list files", new FileChecks(directory, database, fingerprints, gate)::lacksBlobs);
  }

  @Override
  public StorageSizes sizes() {
    return whileOpen(
        "read sizes",
        () -> {
          // Merges find garbage after the last commit too. A member asks for its size every second.
          blobs.look();
          return RocksDbFigures.sizes(database);
        });
  }

  @Override
  public Map<String, Long> statistics() {
    return whileOpen("read statistics", () -> RocksDbFigures.statistics(database));
  }

  @Override
  public boolean hasSlowReads() {
    return database.latency().isSlow();
  }

  @Override
  public void close() {
    boolean first = gate.close();
    if (!first) {
      closed.join();
      return;
    }
    try {
      merges.cancel();
      views.forEach(RocksDbView::close);
      // Not interruptible: the running calls end soon, and RocksDB must not be freed before.
      empty.join();
      database.close();
    } finally {
      closed.complete(null);
    }
  }

  private interface NativeCall<T> {
    T run() throws RocksDBException;
  }

  /** Runs a call while RocksDB cannot be freed. The action names it in an error. */
  private <T> T whileOpen(String action, NativeCall<T> call) {
    enter();
    try {
      return call.run();
    } catch (RocksDBException e) {
      throw RocksDbErrors.using(directory, action, e);
    } finally {
      gate.leave();
    }
  }

  private void enter() {
    if (!gate.tryEnter()) {
      throw new IllegalStateException("storage engine is closed: " + directory);
    }
  }
}
