package io.metastore.core.mvcc;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageView;
import io.metastore.core.message.RangeRequest;
import java.util.List;

/**
 * Finds out whether the scans of one request are short together, by passing their first rows.
 * Belongs to one thread.
 */
public final class ScanProbe {
  private static final int ROWS_MAX = 1024;
  private static final int BYTES_MAX = 1 << 20;

  private final StorageView view;
  private int rows;
  private long bytes;

  /** Creates a probe of a view, which the caller holds. */
  public ScanProbe(StorageView view) {
    this.view = view;
  }

  /** Returns true if the request is still short with these ranges. */
  public boolean fits(List<RangeRequest> requests) {
    return requests.stream().allMatch(this::fits);
  }

  private boolean fits(RangeRequest request) {
    KeyRange keys = KeyRanges.covered(request.getKey(), request.getRangeEnd());
    // The count index counts the keys after a page.
    boolean page =
        request.getLimit() > 0
            && request.getSortTarget() == RangeRequest.SortTarget.KEY
            && !KeyRanges.filters(request);
    boolean descends = request.getSortOrder() == RangeRequest.SortOrder.DESCEND;
    boolean values =
        !request.getCountOnly()
            && (!request.getKeysOnly() || request.getSortTarget() == RangeRequest.SortTarget.VALUE);
    return keys.isEmpty()
        || (fits(
                Keyspace.CURRENT,
                keys,
                descends ? ScanDirection.BACKWARD : ScanDirection.FORWARD,
                page ? request.getLimit() : ROWS_MAX,
                values)
            && (request.getRevision() <= 0
                || fits(
                    Keyspace.VERSIONS,
                    VersionKey.of(keys),
                    ScanDirection.FORWARD,
                    ROWS_MAX,
                    values)));
  }

  /** Returns true if the request is still short with all rows of a range. */
  boolean fits(Keyspace keyspace, KeyRange range) {
    return fits(keyspace, range, ScanDirection.FORWARD, ROWS_MAX, false);
  }

  /** With {@code values}, a record counts with its separate value. */
  private boolean fits(
      Keyspace keyspace, KeyRange range, ScanDirection direction, long limit, boolean values) {
    try (Cursor cursor = view.scan(keyspace, range, direction)) {
      for (int passed = 0; passed <= limit && cursor.next(); passed++) {
        bytes +=
            cursor.key().length + (values ? KeyRecord.valueLength(cursor) : cursor.valueLength());
        if (++rows > ROWS_MAX || bytes > BYTES_MAX) {
          return false;
        }
      }
      return true;
    }
  }
}
