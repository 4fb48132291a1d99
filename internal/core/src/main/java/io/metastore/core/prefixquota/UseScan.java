package io.metastore.core.prefixquota;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.core.compact.Retention;
import io.metastore.core.message.QuotaCorrection;
import io.metastore.core.message.QuotaCounters;
import io.metastore.core.message.QuotaRecord;
import io.metastore.core.mvcc.KeyRecord;
import io.metastore.core.mvcc.ReadState;
import io.metastore.core.mvcc.RecordPart;
import io.metastore.core.mvcc.VersionKey;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Count of a quota's use on one view. It skips versions that wait for the purge, so each member
 * would get the same result. Stateless.
 */
final class UseScan {
  /** Row of VERSIONS. */
  private record OldVersion(VersionKey at, boolean tombstone, long bytes) {}

  private UseScan() {}

  /**
   * Counts a quota of a view. A compaction changes only the history, so the live keys are read only
   * for the first count.
   */
  static QuotaCorrection correction(ReadState state, QuotaRecord quota)
      throws InterruptedException {
    KeyRange keys = KeyRange.prefix(quota.getLimits().getPrefix().toByteArray());
    QuotaCounters stored = quota.getUse();
    QuotaCounters live = quota.getCounted() ? stored : live(state, keys);
    return QuotaCorrection.newBuilder()
        .setSerial(quota.getSerial())
        .setMark(state.compactedRevision())
        .setDifference(
            QuotaCounters.newBuilder()
                .setKeys(live.getKeys() - stored.getKeys())
                .setLiveBytes(live.getLiveBytes() - stored.getLiveBytes())
                .setHistoryBytes(historyBytes(state, keys) - stored.getHistoryBytes()))
        .build();
  }

  private static QuotaCounters live(ReadState state, KeyRange keys) throws InterruptedException {
    long count = 0;
    long bytes = 0;
    try (Cursor rows = state.view().scan(Keyspace.CURRENT, keys, ScanDirection.FORWARD)) {
      while (next(rows)) {
        count++;
        bytes += QuotaAccount.versionBytes(rows.key().length, KeyRecord.valueLength(rows));
      }
    }
    return QuotaCounters.newBuilder().setKeys(count).setLiveBytes(bytes).build();
  }

  private static long historyBytes(ReadState state, KeyRange keys) throws InterruptedException {
    long bytes = 0;
    try (Cursor rows =
        state.view().scan(Keyspace.VERSIONS, VersionKey.of(keys), ScanDirection.FORWARD)) {
      for (OldVersion version = nextVersion(rows); version != null; ) {
        OldVersion following = nextVersion(rows);
        bytes += isRetained(state, version, following) ? version.bytes() : 0;
        version = following;
      }
    }
    return bytes;
  }

  private static @Nullable OldVersion nextVersion(Cursor rows) throws InterruptedException {
    if (!next(rows)) {
      return null;
    }
    VersionKey at = VersionKey.decode(rows.key());
    return new OldVersion(
        at,
        KeyRecord.isTombstone(rows.valuePrefix(2)),
        QuotaAccount.versionBytes(at.userKey().length, KeyRecord.valueLength(rows)));
  }

  private static boolean isRetained(
      ReadState state, OldVersion version, @Nullable OldVersion following) {
    VersionKey at = version.at();
    long mark = state.compactedRevision();
    if (Retention.isAlwaysRetained(at.revision(), mark)) {
      return true;
    }
    long replacedAt =
        following != null && Arrays.equals(following.at().userKey(), at.userKey())
            ? following.at().revision().main()
            : state
                .current(at.userKey(), RecordPart.METADATA)
                .map(live -> live.modRevision().main())
                .orElse(Long.MAX_VALUE);
    return Retention.isRetained(at.revision(), version.tombstone(), replacedAt, mark);
  }

  private static boolean next(Cursor rows) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    return rows.next();
  }
}
