package io.metastore.raft.backup;

import io.metastore.api.file.ClosedFolders;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageEngineProvider;
import io.metastore.api.storage.StorageException;
import io.metastore.backup.BackupException;
import io.metastore.backup.BackupSource;
import io.metastore.backup.ContentHash;
import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.archive.RestorePoint;
import io.metastore.backup.file.BackupFile;
import io.metastore.core.backup.store.ArchivedStore;
import io.metastore.core.backup.store.StoreSource;
import io.metastore.core.backup.store.StoreWriter;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.message.Member;
import io.metastore.core.message.VersionRecord;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.StoreMeta;
import io.metastore.core.mvcc.StoreState;
import io.metastore.core.mvcc.StoredDescent;
import io.metastore.core.version.ClusterVersion;
import io.metastore.raft.directory.ClusterNote;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.directory.MemberIds;
import io.metastore.raft.directory.RestoredDirectory;
import io.metastore.raft.join.MemberIdentity;
import io.metastore.raft.options.ClusterOptions;
import io.metastore.raft.options.EngineOptions;
import io.metastore.raft.options.FileErrors;
import io.metastore.raft.options.MemberOptions;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.StartException;
import io.metastore.raft.ratis.offline.FoundingLog;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Restore of one member of a new cluster from a backup.
 *
 * @param name name of the member, one of those in the initial cluster
 * @param dataDirectory directory to fill; absent, or without a member's data
 * @param cluster the new cluster; the options must have been checked
 * @param logDirectory directory for the Raft log; empty for a folder of the data directory
 * @param installed finds the engine that reads the checkpoint of another engine
 * @param disablesAuth true to turn authentication off, as {@code auth disable} does
 */
public record MemberRestore(
    String name,
    Path dataDirectory,
    EngineOptions engine,
    ClusterOptions cluster,
    Optional<Path> logDirectory,
    Function<String, Optional<StorageEngineProvider>> installed,
    boolean disablesAuth) {
  /** In place of a bump: the store jumps over all revisions that were given out before. */
  public static final long JUMP = -1;

  /** Creates a restore that leaves authentication as it is in the backup. */
  public MemberRestore(
      String name,
      Path dataDirectory,
      EngineOptions engine,
      ClusterOptions cluster,
      Optional<Path> logDirectory,
      Function<String, Optional<StorageEngineProvider>> installed) {
    this(name, dataDirectory, engine, cluster, logDirectory, installed, false);
  }

  /** Creates the restore of a starting member. */
  public static MemberRestore of(NodeOptions options, ClusterOptions cluster) {
    MemberOptions member = options.member();
    return new MemberRestore(
        member.name(),
        member.dataDirectory(),
        options.engine(),
        cluster,
        member.log().directory(),
        LoadedStore::findEngine);
  }

  /** Creates a restore with the Raft log in the data directory. */
  public MemberRestore(
      String name, Path dataDirectory, EngineOptions engine, ClusterOptions cluster) {
    this(name, dataDirectory, engine, cluster, Optional.empty(), LoadedStore::findEngine);
  }

  /**
   * Figures of a restored store.
   *
   * @param revision revision of the backup and its bump, before any jump
   * @param compactedRevision compaction mark; negative if there was no compaction
   * @param keys number of live keys
   * @param hasAlarms true if the backup has raised alarms, which may forbid writes
   */
  public record Restored(long revision, long compactedRevision, long keys, boolean hasAlarms) {
    private static Restored of(BackupHeader header, StoreState state) {
      return new Restored(
          header.getRevision(), state.compactedRevision(), state.keys(), state.alarms() != 0);
    }
  }

  /** New store, and a hash that is the same for all members that restore the same contents. */
  private record Filled(BackupHeader header, StoreState state, long hash) {}

  /** Callback that writes the restored store. */
  @FunctionalInterface
  private interface Filling {
    Filled fill(RestoredDirectory directory) throws IOException, StartException;
  }

  /**
   * Fills the data directory. If this fails, nothing is left of it.
   *
   * @param bump {@link #JUMP}, or the number of revisions by which the store goes ahead of the
   *     backup. If it is not 0, all revisions before are compacted, so that clients that have seen
   *     later revisions than the backup has notice the restore
   * @throws StartException if the directory or the engine cannot be used, or the disk fails
   * @throws BackupException if the backup is damaged
   */
  public Restored run(BackupSource backup, long bump) throws StartException, BackupException {
    NewRevision rule = NewRevision.of(bump, backup.header());
    BackupHeader header = header(backup.header(), rule.bump(), version(backup.header(), rule));
    if (!(backup instanceof BackupFile file && file.isCheckpoint())) {
      return run(rule, directory -> copy(directory, backup, header, rule));
    }
    return run(
        rule,
        directory -> {
          try (LoadedStore loaded = new LoadedStore(directory.temporary(), installed, engine)) {
            try (PublishedView view = StoreMeta.publish(loaded.load(file))) {
              LoadedStore.requireWhole(view);
              if (!loaded.canBecome(file.header())) {
                return ofCheckpoint(
                    header, copy(directory, new StoreSource(view, 0), header, rule).state());
              }
            }
            return move(directory, loaded, header, rule);
          }
        });
  }

  /**
   * Restores a backup for the cluster that replaces the backup's. The old cluster's id counts as
   * that of a removed member, by which its instances learn that they must join the new one.
   *
   * @param lostCluster id of the backup's cluster, or of a later one that is replaced too
   */
  public Restored runAsSuccessor(BackupSource backup, long lostCluster)
      throws StartException, BackupException {
    // Data from before the last recovery lack the jump of that one.
    NewRevision rule = NewRevision.jump(0, backup.header().getClusterId() == lostCluster ? 1 : 2);
    BackupHeader header = successorHeader(backup.header(), lostCluster);
    return run(rule, directory -> copy(directory, backup, header, rule));
  }

  private BackupHeader successorHeader(BackupHeader backup, long lostCluster) {
    return header(backup, 0, backup.getVersion()).toBuilder()
        .addAllRemovedMembers(backup.getRemovedMembersList())
        .addRemovedMembers(backup.getClusterId())
        .addRemovedMembers(lostCluster)
        .build();
  }

  /**
   * Fills the data directory with the contents that a cluster had at one point of an archive. This
   * may need twice the room of the store for some time.
   *
   * @param point must be within the series' coverage
   * @param bump as for a backup
   * @throws StartException if the directory or the engine cannot be used, or the disk fails
   * @throws BackupException if the archive is damaged
   */
  public Restored run(ArchiveSeries series, RestorePoint point, long bump)
      throws StartException, BackupException {
    NewRevision rule = NewRevision.of(bump);
    return replay(
        series, point, rule, backup -> header(backup, rule.bump(), version(backup, rule)));
  }

  /**
   * Restores the end of a series for a recovery, which never raises the cluster version.
   *
   * @param highest highest revision in the whole archive
   * @param lostCluster as for {@link #runAsSuccessor}
   */
  public Restored recover(ArchiveSeries series, long highest, long lostCluster)
      throws StartException, BackupException {
    return replay(
        series,
        RestorePoint.NEWEST,
        NewRevision.jump(highest, 1),
        backup -> successorHeader(backup, lostCluster));
  }

  private Restored replay(
      ArchiveSeries series,
      RestorePoint point,
      NewRevision rule,
      UnaryOperator<BackupHeader> newHeader)
      throws StartException, BackupException {
    return run(
        rule,
        directory -> {
          try (LoadedStore loaded = new LoadedStore(directory.temporary(), installed, engine)) {
            BackupHeader header;
            try (ArchivedStore archived =
                ArchivedStore.<StartException>open(series, point, loaded::load)) {
              BackupSource contents = archived.contents();
              header = newHeader.apply(contents.header());
              if (!loaded.canBecome(contents.header())) {
                Filled copied = copy(directory, contents, header, rule);
                return loaded.isCheckpoint() ? ofCheckpoint(header, copied.state()) : copied;
              }
            }
            return move(directory, loaded, header, rule);
          }
        });
  }

  /**
   * The records of a checkpoint need not be read. The old cluster, the position in its log and the
   * time of the newest revision stand for them.
   */
  private static Filled ofCheckpoint(BackupHeader header, StoreState state) {
    var place = header.toBuilder().clearMembers().clearEngine().clearFiles().clearTimeMillis();
    return new Filled(header, state, ContentHash.of(place.clearDescent().build().toByteArray()));
  }

  private Restored run(NewRevision rule, Filling filling) throws StartException, BackupException {
    try (RestoredDirectory directory =
        RestoredDirectory.begin(dataDirectory, logDirectory.orElse(null))) {
      Filled filled = filling.fill(directory);
      directory.complete(
          found(directory, filled, rule),
          ClusterVersion.of(filled.header().getVersion().getNumber()).orElseThrow());
      RestoredAlarms.warn(name, filled.state());
      return Restored.of(filled.header(), filled.state());
    } catch (BackupException e) {
      throw e;
    } catch (StorageException e) {
      throw engine.unusable(e);
    } catch (IOException e) {
      // A remote target names its address in each failure, and no local path has that form.
      if (String.valueOf(e.getMessage()).contains("://")) {
        throw StartException.unavailable(FileErrors.describe(e));
      }
      throw new StartException(
          FileErrors.kind(e), "data-dir", dataDirectory.toString(), FileErrors.describe(e), e);
    }
  }

  private Filled copy(
      RestoredDirectory directory, BackupSource backup, BackupHeader header, NewRevision rule)
      throws IOException, StartException {
    try (StorageEngine opened = engine.open(ClosedFolders.create(directory.store()));
        StoreWriter writer = new StoreWriter(opened, header)) {
      ContentHash hash = new ContentHash(header, writer);
      backup.copyTo(hash);
      return new Filled(
          header, rule.finish(opened, writer.finish(), isOnlyFounder()), hash.value());
    }
  }

  private Filled move(
      RestoredDirectory directory, LoadedStore loaded, BackupHeader header, NewRevision rule)
      throws IOException, StartException {
    return ofCheckpoint(header, loaded.moveTo(directory.store(), header, rule, isOnlyFounder()));
  }

  private boolean isOnlyFounder() {
    return cluster.initialCluster().size() == 1;
  }

  /** Creates the log of the new member, and returns its identity. */
  private DataDirectory.Identity found(RestoredDirectory directory, Filled filled, NewRevision rule)
      throws IOException, StartException {
    DataDirectory.Identity founder =
        MemberIdentity.ofNewCluster(name, engine.provider().name(), cluster);
    StoreState state = filled.state();
    // Members that will jump must not meet members that will not.
    long hash = rule.jumps() ? ~filled.hash() : filled.hash();
    DataDirectory.Identity identity =
        new DataDirectory.Identity(
            MemberIds.restoredClusterId(
                founder.founders().keySet(), hash, state.appliedIndex(), state.appliedTerm()),
            founder.memberId(),
            founder.name(),
            founder.storage(),
            founder.founders(),
            founder.learner());
    FoundingLog.create(directory.createLog(identity.memberId()), identity, state);
    // Instances that restore one backup each must agree on a founder. A recovery has only one.
    if (identity.founders().size() == 1 && filled.header().getRemovedMembersCount() == 0) {
      ClusterNote.RESTORED.write(dataDirectory, identity.clusterId(), Long.toHexString(hash));
    }
    return identity;
  }

  /**
   * Returns the version of a restored cluster. A restore during an upgrade from version 5 or later
   * does not finalize it, unless all members must know the gap of a jump.
   */
  private static VersionRecord version(BackupHeader backup, NewRevision rule) {
    ClusterVersion kept = rule.jumps() ? ClusterVersion.V8 : ClusterVersion.V5;
    if (backup.getVersion().getNumber() >= kept.number()) {
      return backup.getVersion();
    }
    NewRevision.warnIfRaised(backup.getVersion());
    return ClusterVersion.NEWEST.record();
  }

  /** Returns the state of the new store: that of the backup, in a cluster of the founders. */
  private BackupHeader header(BackupHeader backup, long bump, VersionRecord version) {
    long revision = backup.getRevision() + bump;
    BackupHeader.Builder fields = backup.toBuilder();
    if (disablesAuth && backup.getAuth().getEnabled()) {
      // The header is in the cluster id, so members with and without this reject each other.
      fields.getAuthBuilder().setEnabled(false).setRevision(backup.getAuth().getRevision() + 1);
    }
    return fields
        .setRevision(revision)
        .setCompactedRevision(bump == 0 ? backup.getCompactedRevision() : revision)
        // The position of a store that was never in a log is that of the log's first entry.
        .setAppliedIndex(Math.max(1, backup.getAppliedIndex()))
        .setAppliedTerm(Math.max(1, backup.getAppliedTerm()))
        .setVersion(version)
        .setDescent(
            StoredDescent.after(backup.getClusterId(), backup.getDescent(), backup.getRevision())
                .setFirstRevision(revision))
        .clearSeal()
        .clearMembers()
        .addAllMembers(founders())
        // Founders with the URLs and the token of a removed member have its id.
        .clearRemovedMembers()
        .build();
  }

  private List<Member> founders() {
    List<Member> founders = new ArrayList<>();
    cluster
        .initialCluster()
        .forEach(
            (member, urls) ->
                founders.add(
                    Member.newBuilder()
                        .setID(MemberIds.memberId(urls, cluster.token()))
                        .setName(member)

                        // Sorted, because each member writes this by itself, and all must be equal.
                        .addAllPeerURLs(urls.stream().map(URI::toString).sorted().toList())
                        .build()));
    return founders;
  }
}
