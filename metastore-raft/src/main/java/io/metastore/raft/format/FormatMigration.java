package io.metastore.raft.format;

import io.metastore.api.file.ClosedFolders;
import io.metastore.api.file.DurableFiles;
import io.metastore.api.file.FileTrees;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageView;
import io.metastore.core.mvcc.StoreFormat;
import io.metastore.core.mvcc.StoreMeta;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.directory.IdentityFile;
import io.metastore.raft.directory.NodeStorage;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.StartException;
import io.metastore.raft.ratis.file.FormerLog;
import io.metastore.raft.ratis.file.LogFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Migration of a data directory from format 1 to format 2.
 *
 * <pre>
 *   1. check the log, the store and the room         the earlier release still opens the directory,
 *   2. write the converted log beside the old one    and the next migration begins again
 *   3. mark the identity ------------------------------------------------------------------------
 *   4. exchange the logs                             earlier releases refuse the directory, and
 *   5. convert the store, and the file that names it the next migration repeats these steps
 *   6. write the identity of format 2
 * </pre>
 *
 * <p>Belongs to one thread.
 */
public final class FormatMigration {
  private static final Logger LOG = LoggerFactory.getLogger(FormatMigration.class);

  /** Room for the small files, and for the first segment that the member writes afterwards. */
  private static final long RESERVE_BYTES = 2 * LogFiles.ROOM_BYTES;

  /** Surroundings of a migration, which tests replace. */
  public interface Disk {
    /** Returns the free room in the file system of a folder. */
    default long freeBytes(Path folder) throws IOException {
      return Files.getFileStore(folder).getUsableSpace();
    }

    /** Called after each change of the files. */
    default void changed() {}
  }

  private final NodeOptions options;
  private final DataDirectory directory;
  private final Disk disk;
  private final Path member;
  private final Path converted;

  private FormatMigration(NodeOptions options, DataDirectory directory, Disk disk) {
    this.options = options;
    this.directory = directory;
    this.disk = disk;
    this.member = LogFiles.folder(directory.log(), directory.identity().clusterId());
    this.converted = member.resolve("converted");
  }

  /**
   * Migrates the data directory of a member, if it has format 1.
   *
   * @throws StartException if the directory is in use, belongs to another member or is damaged, or
   *     if its disk is full or fails
   */
  public static void run(NodeOptions options) throws StartException {
    run(options, new Disk() {});
  }

  /** Migrates in the given surroundings. */
  public static void run(NodeOptions options, Disk disk) throws StartException {
    Path path = options.member().dataDirectory();
    Optional<DataDirectory.Identity> owner = DataDirectory.owner(path);
    try {
      if (owner.isEmpty() || IdentityFile.in(path).format() >= IdentityFile.INITIAL_FORMAT) {
        return;
      }
      try (DataDirectory directory =
          DataDirectory.open(path, options.member().log(), expected(options, owner.get()))) {
        // Another process may have had the directory in between.
        if (directory.format() < IdentityFile.INITIAL_FORMAT) {
          new FormatMigration(options, directory, disk).migrate();
        }
      }
    } catch (StorageException e) {
      throw options.engine().unusable(e);
    } catch (IOException e) {
      throw NodeStorage.refusal(path, e);
    }
  }

  /** Returns the identity with the name of the options, and their engine, which must be its own. */
  private static DataDirectory.Identity expected(
      NodeOptions options, DataDirectory.Identity owner) {
    return new DataDirectory.Identity(
        owner.clusterId(),
        owner.memberId(),
        options.member().name(),
        options.engine().provider().name(),
        owner.founders(),
        owner.learner());
  }

  private void migrate() throws IOException, StartException {
    long began = System.nanoTime();
    boolean resumed = IdentityFile.in(directory.path()).migrating();
    LogLine.info(LOG)
        .addKeyValue("name", options.member().name())
        .addKeyValue("data-dir", directory.path())
        .addKeyValue("resumed", resumed)
        .log("migrating the data directory from format 1 to format 2");
    Path store = directory.folders().formerCurrent();
    try (StorageEngine engine = resumed ? open(store) : prepare(store)) {
      exchangeLogs();
      StoreFormat.migrate(engine);
      disk.changed();
    }
    if (!store.endsWith("store")) {
      directory.folders().makeCurrent(store);
      disk.changed();
    }
    // Snapshots for other members, which a crash may have left.
    FileTrees.delete(directory.path().resolve("images"));
    directory.raiseFormat(IdentityFile.INITIAL_FORMAT, "");
    disk.changed();
    LogLine.info(LOG)
        .addKeyValue("name", options.member().name())
        .addKeyValue("took-ms", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began))
        .log("data directory migrated; releases of format 1 no longer open it");
  }

  private StorageEngine open(Path store) throws StartException {
    if (!Files.isDirectory(store)) {
      throw StartException.damaged(store + " is missing");
    }
    return options.engine().open(store, options.tuning().memoryBytes());
  }

  /** Takes the steps up to the mark in the identity. Returns the open engine. */
  private StorageEngine prepare(Path store) throws IOException, StartException {
    if (!Files.isDirectory(directory.log())) {
      throw StartException.damaged(directory.log() + " is missing");
    }
    FormerLog log = FormerLog.read(member);
    if (!Files.exists(member)) {
      // The first start ended before it had a log.
      ClosedFolders.create(store);
    }
    FileTrees.delete(converted);
    requireRoom(directory.log(), log.convertedBytes());
    requireRoom(directory.path(), flushBytes(store));
    StorageEngine engine = open(store);
    try (StorageView view = engine.view()) {
      log.requireAll(
          store,
          StoreFormat.migratedState(view).appliedIndex(),
          StoreMeta.installedSnapshotIndex(view));
      convert(log);
      IdentityFile.markMigrating(directory);
      disk.changed();
      return engine;
    } catch (IOException | RuntimeException | StartException e) {
      engine.close();
      throw e;
    }
  }

  /** Returns the room for a flush of one record. The memory engine writes its whole file again. */
  private long flushBytes(Path store) throws IOException {
    long bytes = 0;
    if (directory.identity().storage().equals("memory") && Files.isDirectory(store)) {
      try (Stream<Path> files = Files.list(store)) {
        for (Path file : files.toList()) {
          bytes += Files.size(file);
        }
      }
    }
    return bytes;
  }

  // The old log is deleted before the store is flushed, so the two needs do not add up.
  private void requireRoom(Path folder, long bytes) throws IOException, StartException {
    long free = disk.freeBytes(folder);
    if (free < bytes + RESERVE_BYTES) {
      throw new StartException(
          StartException.Kind.DISK,
          "data-dir",
          directory.path().toString(),
          ("the migration from format 1 needs %d MiB in %s, and %d MiB are free: free space and"
                  + " start again; the data is unchanged")
              .formatted(Math.ceilDiv(bytes + RESERVE_BYTES, 1 << 20), folder, free >> 20),
          null);
    }
  }

  private void convert(FormerLog log) throws IOException, StartException {
    Files.createDirectories(converted);
    disk.changed();
    try {
      log.convertTo(converted, disk::changed);
    } catch (IOException | StartException e) {
      // The earlier release may need the room.
      FileTrees.delete(converted);
      throw e;
    }
    DurableFiles.syncDirectory(member);
    DurableFiles.syncDirectory(directory.log());
    LogLine.info(LOG)
        .addKeyValue("name", options.member().name())
        .addKeyValue("entries", log.entries())
        .log("log converted");
  }

  private void exchangeLogs() throws IOException {
    Path current = FormerLog.files(member);
    if (Files.exists(converted)) {
      FileTrees.delete(current);
      disk.changed();
      DurableFiles.rename(converted, current);
      disk.changed();
    }
    DurableFiles.syncDirectory(member);
  }
}
