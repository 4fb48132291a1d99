package io.metastore.raft.directory;

import io.metastore.api.file.FileTrees;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageException;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.StoreMeta;
import io.metastore.raft.options.EngineOptions;
import io.metastore.raft.options.FileErrors;
import io.metastore.raft.options.StartException;
import io.metastore.raft.ratis.file.LogFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Opening of a node's storage engine, with error messages for operators. Stateless. */
public final class NodeStorage {
  private NodeStorage() {}

  /**
   * Opens the engine of a data directory. Checks the log first: it may hold acknowledged writes
   * that the engine lacks, and a member that has lost log entries must not vote.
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
    Path logFolder = LogFiles.folder(directory.log(), directory.identity().clusterId());
    LogFiles log = LogFiles.read(logFolder);
    long marked = directory.logMark().index();
    Path store = directory.folders().current();
    if (!Files.isDirectory(store)) {
      if (!log.isEmpty() || marked != LogMark.NONE) {
        throw StartException.damaged(store + " is missing");
      }
      Files.createDirectories(store);
    }
    StorageEngine engine = options.open(store, memoryBytes);
    try (PublishedView view = StoreMeta.publish(engine)) {
      long applied = view.state().appliedIndex();
      log.requireAll(store, applied, StoreMeta.installedSnapshotIndex(view.view()), marked);
      log.repair(applied);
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

  /** Removes the log of the cluster that this member has left as the last one; see SoleMember. */
  private static void removeOtherLogs(Path current) throws IOException {
    try (Stream<Path> logs = Files.list(current.getParent())) {
      for (Path log : logs.toList()) {
        if (!log.equals(current)) {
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
