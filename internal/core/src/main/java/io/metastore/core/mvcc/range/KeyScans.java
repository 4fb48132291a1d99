package io.metastore.core.mvcc.range;

import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.ScanDirection;
import io.metastore.core.keyindex.KeyIndexScan;
import io.metastore.core.mvcc.KeyScan;
import io.metastore.core.mvcc.ReadState;
import io.metastore.core.mvcc.RecentScan;
import io.metastore.core.mvcc.RecordPart;
import java.util.function.Function;

/** Choice of the scan for a revision. */
final class KeyScans {
  private KeyScans() {}

  /** Opens a scan of the keys that were live at a readable revision. */
  static KeyScan open(
      ReadState state, KeyRange range, long revision, ScanDirection direction, RecordPart part) {
    Function<KeyRange, KeyScan> plain =
        keys ->
            revision == state.revisionToRead()
                ? new CurrentScan(state.view(), keys, direction, part)
                : new RecentScan(state, keys, revision, direction, part);
    return part == RecordPart.METADATA
        ? new KeyIndexScan(state, range, revision, direction, KeyIndexScan.BYTES_MIN, plain)
        : plain.apply(range);
  }
}
