package io.metastore.raft.directory;

import io.metastore.api.file.ClosedFolders;
import io.metastore.api.file.FileTrees;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageException;
import io.metastore.core.member.MemberTable;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.StoreMeta;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.options.EngineOptions;
import io.metastore.raft.options.FileErrors;
import io.metastore.raft.options.StartException;
import io.metastore.raft.ratis.file.DamagedLog;
import io.metastore.raft.ratis.file.LogFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opening of a node's storage engine, with error messages for operators. Stateless. */
public final class NodeStorage {
  private static final Logger LOG = LoggerFactory.getLogger(NodeStorage.class);

  private NodeStorage() {}

  /**
   * Opens the engine of a data directory. Checks the log too: it may hold acknowledged writes that
   * the engine lacks, and a member that has lost log entries must not vote.
   *
   * @param memoryBytes memory budget of the member
   * @throws StartException if the engine cannot be opened, or a part of the data is damaged or
   *     missing; the data are then unchanged
   * @throws IOException if the log cannot be read or repaired
   */
  public static StorageEngine open(EngineOptions options, DataDirectory directory, long memoryBytes)
      throws StartException, IOException {
    if (directory.format() < IdentityFile.INITIAL_FORMAT) {
      throw DataDirectory.refused(
          directory.path(),
          "has format 1: start the member once with this release, which migrates the directory");
    }
    LogPlace.requireMounted(directory);
    Path logFolder = LogFiles.folder(directory.log(), directory.identity().clusterId());

    long marked = directory.logMark().index();
    Path store = directory.folders().current();
    if (!Files.isDirectory(store)) {
      if (!LogFiles.read(logFolder).isEmpty() || marked != LogMark.NONE) {
        throw StartException.damaged(store + " is missing");
      }
      ClosedFolders.create(store);
    }
    StorageEngine engine = options.open(store, memoryBytes);
    try {
      try {
        prepareLog(logFolder, store, engine, marked);
      } catch (StartException | IOException damage) {
        if (!dropApplied(logFolder, store, engine, marked, damage)) {
          throw damage;
        }
        prepareLog(logFolder, store, engine, marked);
      }
      directory.folders().removeOthers(store);
      removeOtherLogs(logFolder);
      return engine;
    } catch (StorageException e) {
      engine.close();
      throw options.unusable(e);
    } catch (IOException | RuntimeException | StartException | Error e) {
      engine.close();
      throw e;
    }
  }

  private static void prepareLog(Path folder, Path store, StorageEngine engine, long marked)
      throws IOException, StartException {
    LogFiles log = LogFiles.read(folder);
    try (PublishedView view = StoreMeta.publish(engine)) {
      long applied = view.state().appliedIndex();
      log.requireAll(store, applied, StoreMeta.installedSnapshotIndex(view.view()), marked);
      log.repair(applied);
    }
  }

  /** Removes damaged entries that the store has. Returns false if the damage is not only there. */
  private static boolean dropApplied(
      Path folder, Path store, StorageEngine engine, long marked, Exception damage) {
    try (PublishedView view = StoreMeta.publish(engine)) {
      boolean alone = MemberTable.withoutReplicas(view.view()).size() == 1;
      Runnable standAlone = () -> StoreMeta.recordInstalledSnapshot(engine);
      new DamagedLog(folder)
          .dropApplied(
              new DamagedLog.Store(store, view.state().appliedIndex(), marked, alone, standAlone));
    } catch (IOException | StartException e) {
      damage.addSuppressed(e);
      return false;
    }
    LogLine.warn(LOG)
        .asEvent()
        .addKeyValue("because", String.valueOf(damage.getMessage()).split("; ", 2)[0])
        .log("damaged entries removed from the log; the store has them all, but check the disk");
    return true;
  }

  /** Removes the logs under other cluster ids, which a change of that id may have left. */
  private static void removeOtherLogs(Path current) throws IOException {
    try (Stream<Path> logs = Files.list(current.getParent())) {
      for (Path log : logs.toList()) {
        if (!log.equals(current)
            && !log.endsWith(LogFiles.OWNER)
            && !log.endsWith(LogFiles.OWNER_LOCK)) {
          FileTrees.delete(log);
        }
      }
    }
  }

  /** Returns the exception that reports a failed start to the operator. */
  public static StartException refusal(Path dataDirectory, Exception failure) {
    if (failure instanceof StartException refusal) {
      return refusal;
    }
    String rootCause = FileErrors.describeRootCause(failure);
    String reason =
        failure.getCause() == null ? rootCause : failure.getMessage() + " (" + rootCause + ")";
    return new StartException(
        FileErrors.kind(failure), "data-dir", dataDirectory.toString(), reason, failure);
  }
}
