package io.metastore.core.mvcc.range;

import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.ScanDirection;
import io.metastore.core.mvcc.HistoryScan;
import io.metastore.core.mvcc.KeyScan;
import io.metastore.core.mvcc.ReadState;
import io.metastore.core.mvcc.RecordPart;

/** Choice of the scan for a revision. */
final class KeyScans {
  private KeyScans() {}

  /** Opens a scan of the keys that were live at a readable revision. */
  static KeyScan open(
      ReadState state, KeyRange range, long revision, ScanDirection direction, RecordPart part) {
    return revision == state.revisionToRead()
        ? new CurrentScan(state.view(), range, direction, part)
        : new HistoryScan(state.view(), range, revision, direction, part);
  }
}
