package io.metastore.raft.backup;

import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Range;
import io.metastore.api.error.RefusedException;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageEngineProvider;
import io.metastore.api.storage.StorageException;
import io.metastore.backup.BackupException;
import io.metastore.backup.BackupSource;
import io.metastore.backup.DiskRoom;
import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.archive.RestorePoint;
import io.metastore.backup.file.BackupFile;
import io.metastore.core.backup.store.ArchivedStore;
import io.metastore.core.backup.store.StoreAtPoint;
import io.metastore.core.backup.store.StoreWriter;
import io.metastore.core.message.CheckpointEntry;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.StoreMeta;
import io.metastore.protocol.typed.FromMessages;
import io.metastore.protocol.typed.ToMessages;
import io.metastore.raft.options.EngineOptions;
import io.metastore.raft.options.StartException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keys of a backup at one point. They are read from a copy of its store in a {@link ScratchFolder},
 * without a member. Load one backup, read it, and close this also after a failure. Belongs to one
 * thread.
 *
 * <p>Loading throws a {@link RefusedException} if the backup lacks the point, and a {@link
 * BackupException} if it is damaged. Loading and reading throw a {@link StorageException} if the
 * copy fails.
 */
public final class BackupKeys implements Closeable {
  private final DiskRoom room;
  private final ScratchFolder folder;
  private final LoadedStore loaded;
  // Set by the loading.
  private @Nullable ArchivedStore archived;
  private @Nullable PublishedView view;
  private @Nullable StoreAtPoint store;

  /**
   * Creates the folder of the copy.
   *
   * @param parent folder for temporary files
   * @param engine takes the records of a backup that is no checkpoint
   * @param installed finds the engine that reads a checkpoint
   */
  public BackupKeys(
      Path parent,
      EngineOptions engine,
      Function<String, Optional<StorageEngineProvider>> installed)
      throws IOException {
    room = new DiskRoom(parent);
    folder = ScratchFolder.in(parent, "metastore-restore");
    loaded = new LoadedStore(folder.path().resolve("loaded"), installed, engine);
  }

  /** Loads a point that is within the coverage of a series. */
  public void load(ArchiveSeries series, RestorePoint point) throws IOException, StartException {
    archived =
        ArchivedStore.<StartException>open(
            series,
            point,
            base -> base.isCheckpoint() ? unpack(base) : ArchivedStore.fill(empty(), base));
    // The archive has found the revision of a time itself.
    read(archived.acquire(), new RestorePoint(point.revision(), Long.MAX_VALUE));
  }

  /** Loads a point in the history of a snapshot, which is read only once. */
  public void load(BackupSource snapshot, RestorePoint point) throws IOException, StartException {
    boolean isCheckpoint = snapshot instanceof BackupFile file && file.isCheckpoint();
    read(StoreMeta.publish(isCheckpoint ? unpack((BackupFile) snapshot) : fill(snapshot)), point);
  }

  private void read(PublishedView held, RestorePoint point) throws BackupException {
    view = held;
    LoadedStore.requireWhole(held);
    store = new StoreAtPoint(held, point);
  }

  private StorageEngine empty() throws IOException, StartException {
    return new BoundedEngine(loaded.openEmpty(), room);
  }

  private StorageEngine unpack(BackupFile checkpoint) throws IOException, StartException {
    room.take(
        checkpoint.header().getFilesList().stream().mapToLong(CheckpointEntry::getBytes).sum());
    return new BoundedEngine(loaded.load(checkpoint), room);
  }

  private StorageEngine fill(BackupSource records) throws IOException, StartException {
    StorageEngine engine = empty();
    try (StoreWriter writer = new StoreWriter(engine, records.header())) {
      records.copyTo(writer);
      var _ = writer.finish();
    }
    return engine;
  }

  /** Returns the revision of the point, as the backup's cluster has counted it. */
  public long revision() {
    return Objects.requireNonNull(store).revision();
  }

  /** Returns when that revision was made; empty if the backup does not say. */
  public Optional<Instant> time() {
    return Objects.requireNonNull(store).time();
  }

  /** Returns entries in key order. The stream reads while it is consumed, and needs no close. */
  public Stream<KeyValue> stream(Keys keys) {
    return Objects.requireNonNull(store)
        .read(ToMessages.range(Range.of(keys)))
        .map(FromMessages::entry);
  }

  @Override
  @SuppressWarnings("try") // The resources are only closed, the last one first.
  public void close() throws IOException {
    try (folder;
        loaded;
        ArchivedStore machine = archived;
        PublishedView held = view;
        StoreAtPoint scans = store) {
      archived = null;
      view = null;
      store = null;
    }
  }
}
