package io.metastore.core.backup.store;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.metastore.backup.BackupSink;
import io.metastore.backup.BackupSource;
import io.metastore.core.apply.AppliedEntries;
import io.metastore.core.auth.AuthState;
import io.metastore.core.auth.AuthTable;
import io.metastore.core.compact.RetainedScan;
import io.metastore.core.member.MemberTable;
import io.metastore.core.member.StoredSeal;
import io.metastore.core.member.StoredVersion;
import io.metastore.core.message.AlarmType;
import io.metastore.core.message.AuthSwitch;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.message.BackupLease;
import io.metastore.core.message.BackupVersion;
import io.metastore.core.message.ClockRecord;
import io.metastore.core.message.Descent;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.Seal;
import io.metastore.core.mirror.MirrorTable;
import io.metastore.core.mvcc.KeyRecord;
import io.metastore.core.mvcc.LeaseRecord;
import io.metastore.core.mvcc.LeaseTable;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.RevisionGaps;
import io.metastore.core.mvcc.StoreState;
import io.metastore.core.mvcc.StoredDescent;
import io.metastore.core.mvcc.VersionKey;
import io.metastore.core.origin.ClockDoubts;
import io.metastore.core.origin.OriginReader;
import io.metastore.core.prefixquota.QuotaRows;
import io.metastore.core.quota.Alarms;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Backup of a store at one point in time, which may be in use. The caller holds the view for as
 * long as it uses the source.
 */
public final class StoreSource implements BackupSource {
  private final PublishedView view;
  private final BackupHeader header;

  /**
   * Creates a source.
   *
   * @param clusterId id of the cluster that the store belongs to; 0 if unknown
   */
  public StoreSource(PublishedView view, long clusterId) {
    this.view = view;
    StoreState state = view.state();
    AuthState auth = AuthTable.read(view.view());
    Descent descent = StoredDescent.of(view.view());
    BackupHeader.Builder fields =
        BackupHeader.newBuilder()
            .setClusterId(clusterId)
            .setRevision(state.revision())
            .setCompactedRevision(state.compactedRevision())
            // The scan below leaves out what is compacted and not removed yet.
            .setPurgedRevision(state.compactedRevision())
            .setAppliedIndex(state.appliedIndex())
            .setAppliedTerm(state.appliedTerm())
            .setRevisionMicros(new OriginReader(view).timeMicros(state.revision()))
            .setKeys(state.keys())
            .setVersion(StoredVersion.of(view.view()))
            .setAuth(
                AuthSwitch.newBuilder().setEnabled(auth.enabled()).setRevision(auth.revision()))
            .addAllUsers(auth.users().values())
            .addAllRoles(auth.roles().values())
            .addAllAlarms(Alarms.list(view.view(), AlarmType.NONE))
            .addAllMembers(MemberTable.list(view.view()))
            .addAllRemovedMembers(MemberTable.removed(view.view()));
    ClockRecord clock = ClockDoubts.stored(view.view());
    if (fields.getRevisionMicros() != 0 && clock.getSerializedSize() > 0) {
      fields.setClock(clock);
    }
    if (QuotaRows.exist(view.view())) {
      fields.setQuotas(QuotaRows.records(view.view()));
    }
    header = (descent.getSerializedSize() == 0 ? fields : fields.setDescent(descent)).build();
  }

  private StoreSource(PublishedView view, BackupHeader header) {
    this.view = view;
    this.header = header;
  }

  /**
   * Returns the same backup with the state that a replay of later entries needs.
   *
   * @param timeMillis a time at which this was the newest view
   */
  public StoreSource forArchive(long timeMillis) {
    Seal seal = StoredSeal.of(view.view());
    BackupHeader.Builder fields = header.toBuilder();
    return new StoreSource(
        view,
        (seal.getSerializedSize() == 0 ? fields : fields.setSeal(seal))
            .setTimeMillis(timeMillis)
            .addAllAppliedOrigins(AppliedEntries.list(view.view()))
            .setMirror(MirrorTable.stored(view.view()))
            .build());
  }

  /** Returns the same backup without the origins of revisions. */
  public StoreSource withoutOrigins() {
    return new StoreSource(view, header.toBuilder().clearRevisionMicros().clearClock().build());
  }

  @Override
  public BackupHeader header() {
    return header;
  }

  @Override
  public void copyTo(BackupSink sink) throws IOException {
    try {
      LeaseTable.forEach(view.view(), lease -> copy(lease, sink));
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    try (RetainedScan versions = new RetainedScan(view, view.state().revision())) {
      while (versions.next()) {
        sink.version(version(VersionKey.decode(versions.key()), versions.value()));
      }
    }
    if (header.getRevisionMicros() != 0) {
      OriginReader origins = new OriginReader(view);
      RevisionGaps gaps = RevisionGaps.of(view.view());
      for (long revision = origins.firstAfter(0);
          revision <= header.getRevision();
          revision = gaps.skip(revision + 1)) {
        if (gaps.lastWritten(revision) == revision) {
          sink.origin(origins.find(revision).orElseThrow());
        }
      }
    }
  }

  private static void copy(LeaseRecord lease, BackupSink sink) {
    try {
      sink.lease(lease(lease));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static BackupLease lease(LeaseRecord lease) {
    return BackupLease.newBuilder()
        .setId(lease.id())
        .setTtlSeconds(lease.ttlSeconds())
        .setRemainingSeconds(lease.remainingSeconds())
        .build();
  }

  static BackupVersion version(VersionKey at, byte[] record) {
    ByteString key = UnsafeByteOperations.unsafeWrap(at.userKey());
    boolean deleted = KeyRecord.isTombstone(record);
    return BackupVersion.newBuilder()
        .setSubRevision(at.revision().sub())
        .setDeleted(deleted)
        .setKeyValue(
            deleted
                ? KeyValue.newBuilder().setKey(key).setModRevision(at.revision().main()).build()
                : KeyRecord.decode(record).toKeyValue(key))
        .build();
  }
}
