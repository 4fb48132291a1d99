package io.metastore.core.backup.store;

import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageEngine;
import io.metastore.backup.BackupException;
import io.metastore.backup.BackupSink;
import io.metastore.core.auth.AuthTable;
import io.metastore.core.compact.PurgeProgress;
import io.metastore.core.member.MemberTable;
import io.metastore.core.member.StoredSeal;
import io.metastore.core.member.StoredVersion;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.message.BackupLease;
import io.metastore.core.message.BackupVersion;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.OriginRecord;
import io.metastore.core.mvcc.HistoryLoader;
import io.metastore.core.mvcc.LeaseRecord;
import io.metastore.core.mvcc.OverlayView;
import io.metastore.core.mvcc.StoreMeta;
import io.metastore.core.mvcc.StoreState;
import io.metastore.core.mvcc.StoredDescent;
import io.metastore.core.origin.OriginWriter;
import io.metastore.core.prefixquota.QuotaRows;
import io.metastore.core.quota.Alarms;
import io.metastore.core.version.ClusterVersion;

/**
 * Writer of a backup into an empty storage engine. After {@link #finish} the store answers as the
 * original did: reads at every retained revision, watches from the past, leases, permissions and
 * hashes are the same.
 *
 * <p>An engine whose writer was not finished has no usable store; the caller removes its files.
 * Every method throws a {@link io.metastore.api.storage.StorageException} if the engine fails.
 * Belongs to one thread, and does not own the engine.
 */
public final class StoreWriter implements BackupSink, AutoCloseable {
  private final BackupHeader header;
  private final HistoryLoader history;
  private final OriginWriter origins = new OriginWriter();
  private final int alarms;

  /**
   * Starts a store.
   *
   * @param engine must be empty
   * @param header the state of the new store. Members, revisions and the position in the log may
   *     differ from those of the source
   * @throws BackupException if the header contradicts itself
   */
  public StoreWriter(StorageEngine engine, BackupHeader header) throws BackupException {
    requireSupported(header);
    long revision = header.getRevision();
    check(revision >= 1, "its revision is " + revision + ", but must be at least 1");
    check(
        header.getCompactedRevision() <= revision
            && header.getPurgedRevision() <= header.getCompactedRevision()
            && header.getPurgedRevision() >= StoreState.NEVER_COMPACTED,
        "its revisions contradict each other: compacted at "
            + header.getCompactedRevision()
            + ", purged at "
            + header.getPurgedRevision()
            + ", current revision "
            + revision);
    this.header = header;
    history = new HistoryLoader(engine, header.getPurgedRevision());
    OverlayView view = history.view();
    AuthTable.fill(view, header.getAuth(), header.getUsersList(), header.getRolesList());
    int sealed = header.hasSeal() ? StoredSeal.put(view, header.getSeal()) : 0;
    alarms = Alarms.raise(view, header.getAlarmsList()) | sealed;
    writeCluster(view, header);
    if (header.hasQuotas()) {
      QuotaRows.write(view, header.getQuotas(), 0);
    }
    if (header.getPurgedRevision() != StoreState.NEVER_COMPACTED) {
      view.put(
          Keyspace.META,
          StoreMeta.PURGE_KEY,
          PurgeProgress.completed(header.getPurgedRevision()).encoded());
    }
  }

  static void writeCluster(OverlayView view, BackupHeader header) {
    header.getMembersList().forEach(member -> MemberTable.put(view, member));
    header.getRemovedMembersList().forEach(id -> MemberTable.remove(view, id));
    StoredVersion.raise(view, header.getVersion());
    if (header.hasDescent()) {
      StoredDescent.put(view, header.getDescent());
    }
  }

  static StoreState state(BackupHeader header, long keys, int alarms) {
    return new StoreState(
        header.getAppliedIndex(),
        header.getAppliedTerm(),
        header.getRevision(),
        header.getCompactedRevision(),
        keys,
        alarms);
  }

  /**
   * Checks that this release supports the cluster version of a backup.
   *
   * @throws BackupException if the backup is of a later release
   */
  public static void requireSupported(BackupHeader header) throws BackupException {
    if (header.getVersion().getNumber() > ClusterVersion.NEWEST.number()) {
      throw BackupException.newerFormat(
          "the backup is of a later release: "
              + ClusterVersion.misfit(header.getVersion()).orElseThrow());
    }
  }

  private static void check(boolean valid, String fault) throws BackupException {
    if (!valid) {
      throw new BackupException("the backup is damaged: " + fault);
    }
  }

  @Override
  public void lease(BackupLease lease) throws BackupException {
    check(lease.getId() != 0 && lease.getTtlSeconds() > 0, "lease " + lease);
    history.add(new LeaseRecord(lease.getId(), lease.getTtlSeconds(), lease.getRemainingSeconds()));
  }

  @Override
  public void version(BackupVersion version) throws BackupException {
    KeyValue key = version.getKeyValue();
    long revision = key.getModRevision();
    check(
        revision > 0
            && revision <= header.getRevision()
            && (version.getDeleted()
                || (key.getVersion() > 0
                    && key.getCreateRevision() > 0
                    && key.getCreateRevision() <= revision)),
        "a version of a key has the revision "
            + revision
            + ", created at "
            + key.getCreateRevision()
            + ", with the newest revision "
            + header.getRevision());
    check(!key.getKey().isEmpty(), "revision " + revision + " has a version without a key");
    check(history.add(version), "revision " + revision + " comes after a newer one of its key");
  }

  @Override
  public void origin(OriginRecord origin) throws BackupException {
    long revision = origin.getRevision();
    // A restore that bumps the revision compacts all of them.
    if (revision >= Math.max(1, header.getCompactedRevision())) {
      check(
          revision <= header.getRevision() && origins.restore(history.view(), origin),
          "the origin of revision " + revision + " is out of order");
      history.flushIfLarge();
    }
  }

  /**
   * Completes the store and makes it durable.
   *
   * @return the state of the store
   */
  public StoreState finish() {
    StoreState state = state(header, history.keys(), alarms);
    origins.finishRestore(history.view(), header.getClock());
    history.finish(state);
    return state;
  }

  /** Frees the resources of the writer, whether or not it was finished. */
  @Override
  public void close() {
    history.close();
  }
}
