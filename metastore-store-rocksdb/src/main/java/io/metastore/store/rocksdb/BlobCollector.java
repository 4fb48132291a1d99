package io.metastore.store.rocksdb;

import io.metastore.api.blob.SpaceLimits;
import io.metastore.api.storage.StorageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Garbage collection of blob files. RocksDB deletes a blob file only when all its values are dead.
 * Its own collection would make every merge move the oldest values, even in a store without
 * garbage. So it is on only during a step of this class, which merges a family and empties its
 * oldest files. {@link BlobSpace} has the rules, and {@link HiddenGarbage} those for finding the
 * garbage.
 *
 * <p>Thread-safe.
 */
final class BlobCollector {
  private static final Logger LOG = LoggerFactory.getLogger(BlobCollector.class);
  private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** A column family with blob files, and the size of its garbage at the last look. */
  private record Family(ColumnFamilyHandle handle, HiddenGarbage hidden, AtomicLong garbageBytes) {}

  /** Rule for the number of the oldest files that should still be emptied. */
  private interface Goal {
    long files(BlobSpace space) throws RocksDBException;
  }

  private final Path directory;
  private final Database database;
  private final BlobFingerprints fingerprints;
  private final Gate gate;
  private final List<Family> families;
  private volatile SpaceLimits limits = SpaceLimits.NONE;

  // Held during a step. Fair, so that a request need not wait for a whole automatic collection.
  private final ReentrantLock stepping = new ReentrantLock(true);

  // Set during a look, and during the collection that it starts. Only its holder writes the time.
  private final AtomicBoolean busy = new AtomicBoolean();
  private volatile long nextLookNanos = System.nanoTime();

  BlobCollector(Path directory, Database database, BlobFingerprints fingerprints, Gate gate) {
    this.directory = directory;
    this.database = database;
    this.fingerprints = fingerprints;
    this.gate = gate;
    this.families =
        database.blobFamilies().stream()
            .filter(handle -> database.isWritable())
            .map(
                handle ->
                    new Family(handle, new HiddenGarbage(System.nanoTime()), new AtomicLong()))
            .toList();
  }

  void limit(SpaceLimits limits) {
    this.limits = limits;
  }

  /**
   * Starts a collection if one is due. Most calls only read the clock. The caller is inside the
   * gate.
   */
  void look() throws RocksDBException {
    long now = System.nanoTime();
    if (now - nextLookNanos < 0 || !busy.compareAndSet(false, true)) {
      return;
    }
    boolean started = false;
    try {
      nextLookNanos = now + LOOK_NANOS;
      for (Family family : families) {
        BlobSpace space = space(family);
        boolean changed =
            family.garbageBytes().getAndSet(space.garbageBytes()) != space.garbageBytes();
        if ((changed && space.hasMuchGarbage()) || isDue(space) || isMergeDue(family, space)) {
          // A platform thread for long native calls. An engine has no scope; its gate waits
          // instead.
          Thread.ofPlatform().name("rocksdb-collect").daemon().start(this::run);
          started = true;
          return;
        }
      }
    } finally {
      if (!started) {
        busy.set(false);
      }
    }
  }

  private BlobSpace space(Family family) throws RocksDBException {
    return BlobSpace.of(database.rocks(), family.handle());
  }

  private boolean isDue(BlobSpace space) {
    return space.files() > 0 && space.isDue(freeBytes(), limits);
  }

  private long dueFiles(Family family, BlobSpace space) throws RocksDBException {
    if (isDue(space)) {
      return space.files();
    }
    return space.hasMuchGarbage() ? files(family).countCheap(space.tableBytes()) : 0;
  }

  private GarbageFiles files(Family family) throws RocksDBException {
    return GarbageFiles.of(database.rocks(), family.handle());
  }

  private boolean isMergeDue(Family family, BlobSpace space) throws RocksDBException {
    if (space.files() == 0) {
      return false;
    }
    long inUse = RocksDbFigures.sizes(database).inUseBytes();
    long room = limits.roomBytes(inUse, freeBytes());
    return family.hidden().isMergeDue(space, inUse, room, System.nanoTime())
        && RocksDbFigures.hasUnmergedTables(database, family.handle());
  }

  private long freeBytes() {
    return directory.toFile().getUsableSpace();
  }

  private void run() {
    if (!gate.tryEnter()) {
      return;
    }
    boolean done = false;
    try {
      boolean hadRoom = true;
      for (Family family : families) {
        if (isMergeDue(family, space(family))) {
          hadRoom &= merge(family.handle());
        }
        hadRoom &= collect(family, space -> dueFiles(family, space));
      }
      done = hadRoom;
    } catch (RocksDBException | IOException | StorageException e) {
      // After damage or a failed write, RocksDB also refuses the next commit.
      if (!gate.isClosed()) {
        LOG.warn("cannot free the space of removed values in {}: {}", directory, e.getMessage());
      }
    } finally {
      gate.leave();
      nextLookNanos = System.nanoTime() + (done ? LOOK_NANOS : RETRY_NANOS);
      busy.set(false);
    }
  }

  /**
   * Merges all tables of a column family. The caller is inside the gate.
   *
   * @return false if the disk lacks the room
   */
  boolean merge(ColumnFamilyHandle handle) throws RocksDBException {
    // A merge writes its files before it deletes the old ones, and a full disk stops RocksDB.
    long needed = 2 * database.rocks().getLongProperty(handle, "rocksdb.live-sst-files-size");
    if (needed > freeBytes()) {
      LOG.warn("some files in {} are not merged: that needs {} free bytes", directory, needed);
      return false;
    }
    compact(handle);
    return true;
  }

  private void compact(ColumnFamilyHandle handle) throws RocksDBException {
    database.rocks().compactRange(handle, null, null, database.options().fullMerge());
    for (Family family : families) {
      if (family.handle().equals(handle)) {
        family.hidden().uncovered(RocksDbFigures.sizes(database).inUseBytes(), System.nanoTime());
      }
    }
  }

  /**
   * Empties each blob file that has known garbage, however little: a removed value may be a secret.
   * The caller is inside the gate.
   *
   * @return false if a step lacked the disk space
   */
  boolean erase() throws RocksDBException, IOException {
    boolean done = true;
    for (Family family : families) {
      long last = files(family).newestWithGarbage();
      done &= collect(family, space -> files(family).countUpTo(last));
    }
    return done;
  }

  private boolean collect(Family family, Goal goal) throws RocksDBException, IOException {
    // Commits may make garbage as fast as it is collected. Twice the files, because a step empties
    // fewer than it was asked to if others die meanwhile.
    long filesLeft = 2 * space(family).files();
    while (filesLeft > 0 && !gate.isClosed()) {
      stepping.lock();
      try {
        BlobSpace space = space(family);
        long wanted = goal.files(space);
        if (space.files() == 0 || wanted == 0) {
          return true;
        }
        long files = Math.min(wanted, space.stepFiles(freeBytes()));
        if (files == 0) {
          LOG.warn(
              "removed values stay in {}, because the disk lacks the room to move others",
              directory);
          return false;
        }
        step(family.handle(), files, space.files());
        // Now, while the kernel caches the new files.
        fingerprints.update(database);
        filesLeft -= files;
      } finally {
        stepping.unlock();
      }
    }
    return true;
  }

  private void step(ColumnFamilyHandle family, long oldest, long files) throws RocksDBException {
    // RocksDB rounds the share of the files down. It has no decimal point, which RocksDB would
    // expect in the form of the process's locale.
    long millionths = Math.min(1_000_000, (2 * oldest + 1) * 500_000 / files);
    try {
      database.change(
          family,
          "enable_blob_garbage_collection=true",
          "blob_garbage_collection_age_cutoff=" + millionths + "e-6");
      compact(family);
    } finally {
      database.change(family, "enable_blob_garbage_collection=false");
    }
  }
}
