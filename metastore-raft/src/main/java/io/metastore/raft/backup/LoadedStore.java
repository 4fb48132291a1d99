package io.metastore.raft.backup;

import io.metastore.api.file.ClosedFolders;
import io.metastore.api.file.DurableFiles;
import io.metastore.api.file.FileTrees;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageEngineProvider;
import io.metastore.api.storage.StorageException;
import io.metastore.backup.BackupException;
import io.metastore.backup.BackupSource;
import io.metastore.backup.DiskRoom;
import io.metastore.backup.checkpoint.CheckpointFolder;
import io.metastore.backup.file.BackupFile;
import io.metastore.backup.snapshot.SnapshotFile;
import io.metastore.backup.snapshot.SnapshotStatus;
import io.metastore.core.backup.store.ArchivedStore;
import io.metastore.core.backup.store.StoreAdoption;
import io.metastore.core.backup.store.StoreSource;
import io.metastore.core.backup.store.StoreWriter;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.message.CheckpointEntry;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.StoreMeta;
import io.metastore.core.mvcc.StoreState;
import io.metastore.raft.options.EngineOptions;
import io.metastore.raft.options.StartException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Snapshot in an engine, in a temporary folder. Closing it removes the folder. Belongs to one
 * thread.
 */
public final class LoadedStore implements Closeable {
  private final Path folder;
  private final Function<String, Optional<StorageEngineProvider>> installed;
  private final @Nullable EngineOptions wanted;
  private @Nullable StorageEngine engine;
  // Name of the engine whose checkpoint was loaded; empty if records were loaded.
  private String checkpointOf = "";

  /**
   * Creates the store without contents.
   *
   * @param wanted engine of the restore; null if only a checkpoint is read
   */
  LoadedStore(
      Path folder,
      Function<String, Optional<StorageEngineProvider>> installed,
      @Nullable EngineOptions wanted) {
    this.folder = folder;
    this.installed = installed;
    this.wanted = wanted;
  }

  /**
   * Reads all records of a snapshot file, and returns its figures. A checkpoint is unpacked for
   * that, in {@link SnapshotFile#scratch}.
   */
  public static SnapshotStatus status(
      SnapshotFile file, Function<String, Optional<StorageEngineProvider>> installed)
      throws IOException, StartException {
    if (!(file.contents() instanceof BackupFile backup && backup.isCheckpoint())) {
      return SnapshotStatus.of(file);
    }
    long bytes = backup.header().getFilesList().stream().mapToLong(CheckpointEntry::getBytes).sum();
    Path place = file.scratch(2 * bytes);
    new DiskRoom(place).take(bytes);
    try (ScratchFolder scratch = ScratchFolder.in(place, "metastore-status");
        var loaded = new LoadedStore(scratch.path().resolve("loaded"), installed, null);
        PublishedView view = StoreMeta.publish(loaded.load(backup))) {
      BackupSource records = new StoreSource(view, backup.header().getClusterId());
      return SnapshotStatus.of(file, records);
    }
  }

  /** Replaces the contents by those of a snapshot, and returns the engine. */
  StorageEngine load(BackupFile snapshot) throws IOException, StartException {
    StoreWriter.requireSupported(snapshot.header());
    if (!snapshot.isCheckpoint()) {
      return ArchivedStore.fill(openEmpty(), snapshot);
    }
    clear();
    checkpointOf = snapshot.header().getEngine();
    EngineOptions options = hasWantedFiles() ? Objects.requireNonNull(wanted) : other();
    CheckpointFolder checkpoint = new CheckpointFolder(folder.resolve("checkpoint"));
    snapshot.unpack(checkpoint);
    try {
      options.provider().restore(checkpoint.path(), ClosedFolders.create(store()));
    } catch (StorageException e) {
      throw options.unusable(e);
    }
    FileTrees.delete(checkpoint.path());
    engine = options.open(store());
    return engine;
  }

  /** Removes the contents, and returns the wanted engine. */
  StorageEngine openEmpty() throws IOException, StartException {
    clear();
    engine = Objects.requireNonNull(wanted).open(ClosedFolders.create(store()));
    return engine;
  }

  private void clear() throws IOException {
    closeEngine();
    FileTrees.deleteContents(ClosedFolders.create(folder));
    checkpointOf = "";
  }

  /** Refuses a store that a migration had not filled yet. */
  static void requireWhole(PublishedView view) throws BackupException {
    if (view.state().isPartial()) {
      throw new BackupException(
          "the backup has only a part of the data of a migration; use a later one");
    }
  }

  private EngineOptions other() throws StartException {
    return new EngineOptions(
        installed
            .apply(checkpointOf)
            .orElseThrow(
                () ->
                    new StartException(
                        "the backup has the files of the storage engine "
                            + checkpointOf
                            + ", which must be installed to read them")),
        Map.of());
  }

  /** Returns the engine with a name, if it is on the module path or the class path. */
  public static Optional<StorageEngineProvider> findEngine(String name) {
    return ServiceLoader.load(StorageEngineProvider.class, LoadedStore.class.getClassLoader())
        .stream()
        .map(ServiceLoader.Provider::get)
        .filter(provider -> provider.name().equals(name))
        .findFirst();
  }

  private Path store() {
    return folder.resolve("store");
  }

  boolean isCheckpoint() {
    return !checkpointOf.isEmpty();
  }

  private boolean hasWantedFiles() {
    return wanted != null && wanted.provider().name().equals(checkpointOf);
  }

  /** Returns true if the files are those of the wanted engine, and have nothing after a state. */
  boolean canBecome(BackupHeader state) {
    try (PublishedView view = StoreMeta.publish(Objects.requireNonNull(engine))) {
      return hasWantedFiles() && view.state().appliedIndex() == state.getAppliedIndex();
    }
  }

  /** Makes the files the store of a new cluster, and moves them. No view may be open. */
  StoreState moveTo(Path store, BackupHeader header, NewRevision rule, boolean isOnlyFounder)
      throws IOException {
    StorageEngine open = Objects.requireNonNull(engine);
    StoreState state = rule.finish(open, StoreAdoption.run(open, header), isOnlyFounder);
    closeEngine();
    DurableFiles.replace(store(), store);
    return state;
  }

  private void closeEngine() {
    StorageEngine open = engine;
    engine = null;
    if (open != null) {
      open.close();
    }
  }

  @Override
  public void close() throws IOException {
    try {
      closeEngine();
    } finally {
      FileTrees.delete(folder);
    }
  }
}
