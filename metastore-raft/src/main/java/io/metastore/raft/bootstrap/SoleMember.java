package io.metastore.raft.bootstrap;

import io.metastore.api.file.ClosedFolders;
import io.metastore.api.file.DurableFiles;
import io.metastore.api.storage.StorageEngine;
import io.metastore.core.apply.LocalProposals;
import io.metastore.core.apply.StateMachine;
import io.metastore.core.member.MemberTable;
import io.metastore.core.member.StoredVersion;
import io.metastore.core.mvcc.RevisionJump;
import io.metastore.core.mvcc.StoreState;
import io.metastore.core.mvcc.StoredDescent;
import io.metastore.core.version.ClusterVersion;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.backup.MemberRestore;
import io.metastore.raft.backup.NewRevision;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.directory.MemberFiles;
import io.metastore.raft.directory.MemberIds;
import io.metastore.raft.directory.NodeStorage;
import io.metastore.raft.join.MemberIdentity;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.PeerUrls;
import io.metastore.raft.options.StartException;
import io.metastore.raft.ratis.offline.FoundingLog;
import io.metastore.raft.ratis.offline.LogReplay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Change of a member into the only one of a new cluster, because the majority of its cluster is
 * lost. The member applies its whole log: entries of which it does not know whether they are
 * committed may have been acknowledged by the others. Its revision then {@linkplain RevisionJump
 * jumps} over those that only the others had, unless the operator keeps it.
 *
 * <p>The new cluster has another id, so that a lost member that comes back is a stranger and cannot
 * lead this one. The store is changed first, and no longer fits the old cluster then. So every
 * start completes a change that a crash has interrupted.
 *
 * <p>A file records the change until a start without the option. Otherwise an option that was
 * forgotten in a start script would part the member from the next cluster as well.
 */
final class SoleMember {
  private static final Logger LOG = LoggerFactory.getLogger(SoleMember.class);
  private static final String SETTING = "force-new-cluster";

  private SoleMember() {}

  /**
   * Prepares a start: changes the member if the options say so, and it was not done before.
   *
   * @throws StartException if the data directory has no member, or its data cannot be used
   */
  static void prepare(NodeOptions options) throws StartException {
    Path path = options.member().dataDirectory();
    Path done = path.resolve(MemberFiles.FORCED);
    try {
      boolean forced = Files.exists(done);
      boolean wanted = options.cluster().forceNew();
      if ((wanted && !forced) || Files.exists(path.resolve(MemberFiles.FORCING))) {
        found(options, path);
      } else if (wanted) {
        LogLine.warn(LOG)
            .addKeyValue("name", options.member().name())
            .log(
                "--force-new-cluster was done at an earlier start, and is not repeated; leave it out. If the majority is lost again, this member will exit and name the step to take");
      }
      // Otherwise the path may not even be a directory, which is checked later.
      if (!wanted && Files.exists(done)) {
        Files.delete(done);
      }
    } catch (IOException e) {
      throw NodeStorage.refusal(path, e);
    }
  }

  private static void found(NodeOptions options, Path path) throws StartException, IOException {
    DataDirectory.Identity old =
        MemberIdentity.stored(options)
            .orElseThrow(
                () ->
                    new StartException(
                        SETTING,
                        "true",
                        path
                            + " holds no member: to start a new member, leave out --force-new-cluster"));
    DataDirectory.Identity sole =
        new DataDirectory.Identity(
            // Random, so that two copies of one directory become two clusters.
            MemberIds.restoredClusterId(List.of(old.memberId()), new SecureRandom().nextLong()),
            old.memberId(),
            old.name(),
            old.storage(),
            Map.of(old.memberId(), PeerUrls.address(options.member().advertisePeerUrls())),
            false);
    try (DataDirectory directory = DataDirectory.open(path, options.member().log(), old)) {
      FoundingLog.create(directory, sole, changeStore(options, directory));
      directory.moveTo(sole);
      DurableFiles.replace(path.resolve(MemberFiles.FORCING), path.resolve(MemberFiles.FORCED));
    }
    LogLine.warn(LOG)
        .asEvent()
        .addKeyValue("name", old.name())
        .addKeyValue("old-cluster-id", MemberIds.hex(old.clusterId()))
        .addKeyValue("cluster-id", MemberIds.hex(sole.clusterId()))
        .log("this member is now the only one of a new cluster");
  }

  /** Checks and repairs the data, and makes them those of the new cluster. Returns their state. */
  private static StoreState changeStore(NodeOptions options, DataDirectory directory)
      throws StartException, IOException {
    try (StorageEngine engine =
        NodeStorage.open(options.engine(), directory, options.tuning().memoryBytes())) {
      Path marker = directory.path().resolve(MemberFiles.FORCING);
      // The start that completes an interrupted change may lack the options.
      boolean keepsRevision =
          options.cluster().forceNew()
              ? options.cluster().recovery().keepsRevision()
              : Files.size(marker) > 0;
      StoreState state;
      try (StateMachine store = StateMachine.open(engine, LocalProposals.NONE)) {
        requireData(directory, store.state());
        DurableFiles.write(marker, keepsRevision ? new byte[] {1} : new byte[0]);
        ClosedFolders.close(marker);
        DurableFiles.syncDirectory(directory.path());
        LogReplay.applyAll(directory, store);
        state = store.state();
      }
      DataDirectory.Identity old = directory.identity();
      // Without a removed member, the store would count as one that has always been alone.
      MemberTable.removeUnlisted(
          engine, old.founders().keySet().stream().filter(id -> id != old.memberId()).toList());
      StoredDescent.leave(engine, old.clusterId());
      if (state.isMirror()) {
        return state; // The revisions of a migration are those of its source.
      }
      if (keepsRevision) {
        RevisionJump.atFirstEntry(engine, false);
        return state;
      }
      // An older version would cost the history, of which this may be the last copy.
      NewRevision.warnIfRaised(StoredVersion.raise(engine, ClusterVersion.V8));
      return NewRevision.of(MemberRestore.JUMP).jumpNow(engine);
    }
  }

  private static void requireData(DataDirectory directory, StoreState state)
      throws StartException, IOException {
    if (state.appliedIndex() == 0 && !LogReplay.hasCommandsAfter(directory, 0)) {
      throw new StartException(
          SETTING,
          "true",
          "the member in "
              + directory.path()
              + " has no data of its cluster: use the option on a member that has data. To start"
              + " an empty cluster instead, move the directory away, and that of --wal-dir too."
              + " Then start without --force-new-cluster, with --initial-cluster-state=new and"
              + " with only this member in --initial-cluster");
    }
  }
}
