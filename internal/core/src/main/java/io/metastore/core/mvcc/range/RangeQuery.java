package io.metastore.core.mvcc.range;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.ScanDirection;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeRequest.SortOrder;
import io.metastore.core.message.RangeRequest.SortTarget;
import io.metastore.core.mvcc.HistoryScan;
import io.metastore.core.mvcc.KeyRanges;
import io.metastore.core.mvcc.KeyRecord;
import io.metastore.core.mvcc.KeyScan;
import io.metastore.core.mvcc.LazyKeyValue;
import io.metastore.core.mvcc.ReadState;
import io.metastore.core.mvcc.RecordPart;
import io.metastore.core.mvcc.RevisionGaps;
import java.util.Optional;

/**
 * Range request on a view, with etcd's rules for revision, limit, filters and keys only (behaviours
 * 17 to 27 of the contract; etcd {@code server/etcdserver/txn/range.go}).
 *
 * @param revision the revision to read, which is readable
 */
record RangeQuery(ReadState state, RangeRequest request, long revision) {
  /**
   * Returns the query for a request.
   *
   * @throws MetastoreException if the revision is compacted or does not exist yet
   */
  static RangeQuery of(ReadState state, RangeRequest request) {
    long revision = request.getRevision() <= 0 ? state.revisionToRead() : request.getRevision();
    if (revision > state.revisionToRead()) {
      throw MetastoreException.of(ErrorCode.FUTURE_REV);
    }
    if (RevisionGaps.isCompacted(state, revision)) {
      throw MetastoreException.of(ErrorCode.COMPACTED);
    }
    return new RangeQuery(state, request, revision);
  }

  KeyRange range() {
    return KeyRanges.covered(request.getKey(), request.getRangeEnd());
  }

  /** Returns the largest number of records in the reply. */
  long limit() {
    return request.getLimit() > 0 ? request.getLimit() : Long.MAX_VALUE;
  }

  boolean isDescending() {
    return request.getSortOrder() == SortOrder.DESCEND;
  }

  boolean isInKeyOrder() {
    return request.getSortTarget() == SortTarget.KEY
        || request.getSortTarget() == SortTarget.UNRECOGNIZED;
  }

  boolean isByValue() {
    return request.getSortTarget() == SortTarget.VALUE;
  }

  boolean filters() {
    return KeyRanges.filters(request);
  }

  boolean passes(KeyRecord record) {
    long mod = record.modRevision().main();
    long create = record.createRevision();
    return (request.getMaxModRevision() == 0 || mod <= request.getMaxModRevision())
        && (request.getMinModRevision() == 0 || mod >= request.getMinModRevision())
        && (request.getMaxCreateRevision() == 0 || create <= request.getMaxCreateRevision())
        && (request.getMinCreateRevision() == 0 || create >= request.getMinCreateRevision());
  }

  KeyScan scan(ScanDirection direction, RecordPart part) {
    return KeyScans.open(state, range(), revision, direction, part);
  }

  /** Returns the part of the records that the reply needs. */
  RecordPart part() {
    return request.getKeysOnly() || request.getCountOnly() ? RecordPart.METADATA : RecordPart.WHOLE;
  }

  Optional<KeyRecord> find(byte[] key) {
    return revision == state.revisionToRead()
        ? state.current(key, part())
        : HistoryScan.find(state.view(), key, revision, part());
  }

  /** Returns a record as the reply has it. */
  LazyKeyValue toReply(byte[] key, KeyRecord record) {
    return LazyKeyValue.of(key, record, request.getKeysOnly());
  }
}
