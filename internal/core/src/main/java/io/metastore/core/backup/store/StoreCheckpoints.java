package io.metastore.core.backup.store;

import io.metastore.api.file.ClosedFolders;
import io.metastore.api.file.DurableFiles;
import io.metastore.api.file.FileTrees;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageEngineProvider;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageOptions;
import io.metastore.api.storage.StorageView;
import io.metastore.backup.checkpoint.CheckpointFolder;
import io.metastore.backup.file.CheckpointBackup;
import io.metastore.core.member.StoredVersion;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.message.SnapshotFile;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.StoreMeta;
import io.metastore.core.version.ClusterVersion;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Maker of the checkpoints that backups consist of. It restores and opens each one on trial. That
 * finds a damaged file, and tells the exact state in the checkpoint while commits go on.
 *
 * <p>Thread-safe.
 */
public final class StoreCheckpoints {
  /** Beginning of the names of the folders, which a number follows. */
  public static final String FOLDER = "backup-checkpoint-";

  // The trial reads a few records, and must fit beside the member's own engine.
  private static final int TRIAL_OPEN_FILES = 20;
  private static final long TRIAL_MEMORY_BYTES = 16L << 20;

  private final StorageEngineProvider provider;
  private final StorageEngine engine;
  private final Path directory;
  private final long clusterId;
  private final InstantSource clock;
  private final Runnable suspect;
  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by lock, which also lets only one trial run.
  private long folders;

  /**
   * Creates the maker.
   *
   * @param directory gets the folders; on the disk of the engine
   * @param suspect called if the engine refuses a checkpoint, so that the member verifies its files
   */
  public StoreCheckpoints(
      StorageEngineProvider provider,
      StorageEngine engine,
      Path directory,
      long clusterId,
      InstantSource clock,
      Runnable suspect) {
    this.suspect = suspect;
    this.provider = provider;
    this.engine = engine;
    this.directory = directory;
    this.clusterId = clusterId;
    this.clock = clock;
  }

  /** Returns false if a backup must copy the records, for the engine or for earlier releases. */
  public boolean areUsable() {
    try (StorageView view = engine.view()) {
      return provider.hasCheapCheckpoints()
          && StoredVersion.of(view).getNumber() >= ClusterVersion.V6.number();
    }
  }

  /**
   * Makes a checkpoint, which the caller closes.
   *
   * @throws StorageException if a file of the store is damaged
   */
  public CheckpointBackup take() throws IOException {
    try {
      lock.lockInterruptibly();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("the backup was interrupted", e);
    }
    var folder = new CheckpointFolder(directory.resolve(FOLDER + ++folders));
    Path trial = directory.resolve(FOLDER + ++folders);
    try {
      // The engine creates the folder with the umask's mode, so it does that within a closed one.
      Path hidden = ClosedFolders.create(trial).resolve("checkpoint");
      engine.checkpoint(hidden);
      ClosedFolders.close(hidden);
      DurableFiles.rename(hidden, folder.path());
      long timeMillis = clock.millis();
      BackupHeader.Builder header =
          tryOut(folder, trial).toBuilder().setTimeMillis(timeMillis).setEngine(provider.name());
      for (SnapshotFile file : folder.files()) {
        header.addFilesBuilder().setName(file.getName()).setBytes(file.getBytes());
      }
      return new CheckpointBackup(header.build(), folder);
    } catch (IOException | RuntimeException | Error e) {
      FileTrees.delete(folder.path());
      FileTrees.delete(trial);
      throw e;
    } finally {
      lock.unlock();
    }
  }

  private BackupHeader tryOut(CheckpointFolder checkpoint, Path trial) throws IOException {
    if (Thread.currentThread().isInterrupted()) {
      throw new InterruptedIOException("the backup was interrupted");
    }
    try {
      provider.restore(checkpoint.path(), trial);
      var options = new StorageOptions(trial, Map.of(), TRIAL_OPEN_FILES, TRIAL_MEMORY_BYTES);
      try (StorageEngine copy = provider.open(options);
          PublishedView view = StoreMeta.publish(copy)) {
        return new StoreSource(view, clusterId).header();
      }
    } catch (StorageException e) {
      if (!Thread.currentThread().isInterrupted()) {
        suspect.run();
      }
      throw e;
    } finally {
      FileTrees.delete(trial);
    }
  }
}
