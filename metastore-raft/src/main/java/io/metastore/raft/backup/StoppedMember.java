package io.metastore.raft.backup;

import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.storage.StorageEngine;
import io.metastore.backup.BackupSource;
import io.metastore.core.apply.LocalProposals;
import io.metastore.core.apply.StateMachine;
import io.metastore.core.backup.store.StoreSource;
import io.metastore.core.member.MemberTable;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.prefixquota.QuotaRows;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.directory.DirectoryAccess;
import io.metastore.raft.directory.LogMark;
import io.metastore.raft.directory.NodeStorage;
import io.metastore.raft.directory.SetAside;
import io.metastore.raft.options.EngineOptions;
import io.metastore.raft.options.StartException;
import io.metastore.raft.ratis.offline.LogReplay;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Store of a member that does not run, for a backup. It has all writes that the member has
 * acknowledged, because it applies the log as the member would at its start. Of a cluster's log
 * that is the part that the member knows to be committed; the last tenth of a second before a crash
 * may be missing.
 *
 * <p>While this is open the member cannot start. Nothing in its data directory changes. Belongs to
 * one thread.
 */
public final class StoppedMember implements AutoCloseable {
  private final DataDirectory directory;
  private final StorageEngine engine;
  private final StateMachine store;
  private final PublishedView view;

  private StoppedMember(
      DataDirectory directory, StorageEngine engine, StateMachine store, PublishedView view) {
    this.directory = directory;
    this.engine = engine;
    this.store = store;
    this.view = view;
  }

  /** Returns true if a directory belongs to a member, or to an instance that joins anew. */
  public static boolean isOrWasIn(Path dataDirectory) {
    return isIn(dataDirectory) || SetAside.wasUsed(dataDirectory);
  }

  /** Returns true if a directory belongs to a member, running or not. */
  public static boolean isIn(Path dataDirectory) {
    return DataDirectory.holdsMember(dataDirectory);
  }

  /**
   * Checks that this process can use the files of a data directory, which need not exist.
   *
   * @throws StartException with the file, its owner, and the command that mends it
   */
  public static void requireAccess(Path dataDirectory) throws StartException {
    DirectoryAccess.require(dataDirectory);
  }

  /**
   * Returns the name of the engine that a member uses.
   *
   * @throws StartException if the directory belongs to no member
   */
  public static String engineName(Path dataDirectory) throws StartException {
    return owner(dataDirectory).storage();
  }

  private static DataDirectory.Identity owner(Path dataDirectory) throws StartException {
    return DataDirectory.owner(dataDirectory)
        .orElseThrow(
            () ->
                new StartException(
                    "data-dir", dataDirectory.toString(), "is not the data directory of a member"));
  }

  /**
   * Opens the store of a member.
   *
   * @throws StartException if the member runs, or its data cannot be used
   * @throws IOException if the data directory cannot be unlocked afterwards
   */
  public static StoppedMember open(Path dataDirectory, EngineOptions options)
      throws StartException, IOException {
    return open(dataDirectory, options, /* wholeLog= */ false);
  }

  /** Opens the store with all entries of the log, which lost members may have acknowledged. */
  public static StoppedMember openWithWholeLog(Path dataDirectory, EngineOptions options)
      throws StartException, IOException {
    return open(dataDirectory, options, /* wholeLog= */ true);
  }

  /**
   * Opens a copy of all that is readable in damaged data, with all entries of the log.
   *
   * @param scratch empty folder for the copy, which the caller deletes after the close
   * @param names returns a key as text for people
   * @param missing gets a phrase for each thing that the copy lacks, or may lack
   */
  public static StoppedMember salvage(
      Path dataDirectory,
      EngineOptions options,
      Path scratch,
      Function<byte[], String> names,
      Consumer<String> missing)
      throws StartException, IOException {
    DataDirectory directory = DataDirectory.open(dataDirectory, owner(dataDirectory));
    try {
      StorageEngine copy = options.open(scratch);
      try {
        new Salvage(directory, names, missing).copy(options, copy);
        // After the log, whose writes must meet the use that they met in the cluster.
        QuotaRows.forgetUse(copy);
        StateMachine store = StateMachine.open(copy, LocalProposals.NONE);
        return new StoppedMember(directory, copy, store, store.acquire());
      } catch (IOException | RuntimeException | StartException e) {
        copy.close();
        throw e;
      }
    } catch (IOException | RuntimeException | StartException e) {
      directory.close();
      throw NodeStorage.refusal(dataDirectory, e);
    }
  }

  private static StoppedMember open(Path dataDirectory, EngineOptions options, boolean wholeLog)
      throws StartException, IOException {
    DataDirectory directory = DataDirectory.open(dataDirectory, owner(dataDirectory));
    try {
      return open(
          directory, NodeStorage.open(options, directory, MemoryBudget.ofHeap().bytes()), wholeLog);
    } catch (IOException | RuntimeException | StartException e) {
      directory.close();
      throw NodeStorage.refusal(dataDirectory, e);
    }
  }

  private static StoppedMember open(DataDirectory directory, StorageEngine engine, boolean wholeLog)
      throws StartException, IOException {
    try {
      StateMachine store = StateMachine.open(engine, LocalProposals.NONE);
      long committed = wholeLog ? Long.MAX_VALUE : lastCommitted(directory, store);
      if (committed == LogMark.NONE
          && LogReplay.hasCommandsAfter(directory, store.state().appliedIndex())) {
        throw new StartException(
            "data-dir",
            directory.path().toString(),
            "does not say which entries of its log are committed: start the member once with a"
                + " majority, or with --force-new-cluster");
      }
      LogReplay.apply(directory, store, committed);
      return new StoppedMember(directory, engine, store, store.acquire());
    } catch (IOException | RuntimeException | StartException e) {
      engine.close();
      throw e;
    }
  }

  /** Returns the index up to which the log is committed, as far as the member knows. */
  private static long lastCommitted(DataDirectory directory, StateMachine store) {
    int members = store.query(MemberTable::withoutReplicas).size();
    if (members == 0) {
      members = directory.identity().founders().size();
    }
    // What the only voter has on its disk is on a majority of disks.
    return members == 1 && !directory.identity().replica()
        ? Long.MAX_VALUE
        : directory.logMark().index();
  }

  /** Returns the contents of the store. They are valid until this is closed. */
  public BackupSource contents() {
    return new StoreSource(view, directory.identity().clusterId());
  }

  @Override
  public void close() throws IOException {
    try (directory;
        engine;
        store) {
      view.close();
    }
  }
}
