package io.metastore.store.rocksdb;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Garbage collection of blob files. RocksDB deletes a blob file only when all its values are dead.
 * Its own collection would make every merge move the oldest values, even in a store without
 * garbage. So it is on only during a step of this class, which merges a family and empties its
 * oldest files. {@link BlobSpace} has the rules.
 *
 * <p>Thread-safe.
 */
final class BlobCollector {
  private static final Logger LOG = LoggerFactory.getLogger(BlobCollector.class);
  private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final Path directory;
  private final Database database;
  private final Gate gate;

  // Held during a step. Fair, so that a request need not wait for a whole automatic collection.
  private final ReentrantLock stepping = new ReentrantLock(true);

  // Set during a look, and during the collection that it starts. Only its holder writes the time.
  private final AtomicBoolean busy = new AtomicBoolean();
  private volatile long nextLookNanos = System.nanoTime();

  BlobCollector(Path directory, Database database, Gate gate) {
    this.directory = directory;
    this.database = database;
    this.gate = gate;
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
      for (ColumnFamilyHandle family : database.blobFamilies()) {
        if (isDue(BlobSpace.of(database.rocks(), family))) {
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

  private boolean isDue(BlobSpace space) {
    return space.files() > 0 && space.isDue(freeBytes());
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
      done = collect(this::isDue);
    } catch (RocksDBException e) {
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
   * Takes steps while a family needs them. The caller is inside the gate.
   *
   * @return false if a step lacked the disk space
   */
  boolean collect(Predicate<BlobSpace> needsStep) throws RocksDBException {
    boolean done = true;
    for (ColumnFamilyHandle family : database.blobFamilies()) {
      done &= collect(family, needsStep);
    }
    return done;
  }

  private boolean collect(ColumnFamilyHandle family, Predicate<BlobSpace> needsStep)
      throws RocksDBException {
    // Commits may make garbage as fast as it is collected. Twice the files, because a step empties
    // fewer than it was asked to if others die meanwhile.
    long filesLeft = 2 * BlobSpace.of(database.rocks(), family).files();
    while (filesLeft > 0 && !gate.isClosed()) {
      stepping.lock();
      try {
        BlobSpace space = BlobSpace.of(database.rocks(), family);
        if (space.files() == 0 || !needsStep.test(space)) {
          return true;
        }
        long files = space.stepFiles(freeBytes());
        if (files == 0) {
          LOG.warn(
              "removed values stay in {}, because the disk lacks the room to move others",
              directory);
          return false;
        }
        step(family, files, space.files());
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
      database.rocks().compactRange(family, null, null, database.options().fullMerge());
    } finally {
      database.change(family, "enable_blob_garbage_collection=false");
    }
  }
}
