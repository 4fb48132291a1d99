package io.metastore.core.mvcc.range;

import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.ScanDirection;
import io.metastore.core.mvcc.KeyRanges;
import io.metastore.core.mvcc.KeyRecord;
import io.metastore.core.mvcc.KeyScan;
import io.metastore.core.mvcc.KnownCounts.Count;
import io.metastore.core.mvcc.LazyKeyValue;
import io.metastore.core.mvcc.ReadState;
import io.metastore.core.mvcc.RecordPart;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reply in the order of the keys, ascending or descending. The scan ends at the first record after
 * the limit. The rest of the range is only counted, and that count is kept for the next page.
 */
final class KeyOrderScan implements RangeScan {
  private final RangeQuery query;
  private final ScanDirection direction;
  // Null before the first record, after the last one, and during a pause.
  private @Nullable KeyScan scan;
  private boolean ended;
  private long left;
  // Number of keys that the scan has passed, with those that a filter left out.
  private long passed;
  private long separateBytes;
  private byte[] lastKey = {};
  private long count;
  private boolean more;

  KeyOrderScan(RangeQuery query) {
    this.query = query;
    direction = query.isDescending() ? ScanDirection.BACKWARD : ScanDirection.FORWARD;
    left = query.limit();
    if (query.request().getCountOnly() || query.range().isEmpty()) {
      count = RangeCounter.count(query.state(), query.range(), query.revision());
      ended = true;
    }
  }

  @Override
  public @Nullable LazyKeyValue next() {
    if (ended) {
      return null;
    }
    KeyScan keys = scan == null ? openRest() : scan;
    scan = keys;
    long throughLastKey = passed;
    KeyRecord record = nextRecord(keys);
    if (record != null && left > 0) {
      left--;
      lastKey = keys.key();
      separateBytes += record.isHeader() ? record.valueLength() : 0;
      return query.toReply(lastKey, record);
    }
    more = record != null;
    count = more ? countWithRestAfter(keys.key()) : passed;
    if (more) {
      keepForNextPage(count - throughLastKey);
    }
    close();
    return null;
  }

  private KeyScan openRest() {
    KeyRange rest =
        passed == 0 ? query.range() : KeyRanges.beyond(query.range(), lastKey, direction);
    return KeyScans.open(query.state(), rest, query.revision(), direction, query.part());
  }

  private @Nullable KeyRecord nextRecord(KeyScan keys) {
    while (keys.next()) {
      passed++;
      KeyRecord record = keys.record();
      if (query.passes(record)) {
        return record;
      }
    }
    return null;
  }

  private long countWithRestAfter(byte[] key) {
    Optional<Long> known = RangeCounter.known(query.state(), query.range(), query.revision());
    KeyRange rest = KeyRanges.beyond(query.range(), key, direction);
    return known.orElseGet(
        () -> passed + RangeCounter.count(query.state(), rest, query.revision()));
  }

  private void keepForNextPage(long rest) {
    ReadState state = query.state();
    if (!state.isFinal(query.revision())) {
      return;
    }
    KeyRange range = query.range();
    long bytesPerKey = separateBytes / passed;
    KeyRange next = KeyRanges.beyond(range, lastKey, direction);
    state.knownCounts().add(next, query.revision(), new Count(rest, bytesPerKey));
    if (direction == ScanDirection.FORWARD) {
      // Some clients begin the next page with the last key, and drop it.
      KeyRange fromLast = new KeyRange(lastKey, range.to());
      state.knownCounts().add(fromLast, query.revision(), new Count(rest + 1, bytesPerKey));
    }
  }

  @Override
  public long expectedSeparateBytes() {
    if (query.part() != RecordPart.WHOLE || query.filters()) {
      return 0;
    }
    return query
        .state()
        .knownCounts()
        .find(query.range(), query.revision())
        .map(known -> Math.min(known.keys(), query.limit()) * known.separateBytesPerKey())
        .orElse(0L);
  }

  @Override
  public long count() {
    return count;
  }

  @Override
  public boolean more() {
    return more;
  }

  @Override
  public void close() {
    ended = true;
    pause();
  }

  @Override
  public void pause() {
    if (scan != null) {
      scan.close();
      scan = null;
    }
  }
}
