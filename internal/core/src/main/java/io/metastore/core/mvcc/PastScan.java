package io.metastore.core.mvcc;

import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.ScanDirection;
import org.jspecify.annotations.Nullable;

/**
 * Scan of the keys that were live at an older revision. It begins as a {@link HistoryScan}, for
 * which the engine reads each old version, needed or not. When these versions have cost more than
 * reading LOG would, it goes on as a {@link RecentScan}.
 */
public final class PastScan implements KeyScan {
  /** Number of entries of LOG that cost as much as one large version. */
  private static final int ENTRIES_PER_VERSION = 64;

  /** Number of large versions that cost as much as opening the cursors again. */
  private static final int VERSIONS_MIN = 8;

  private final ReadState state;
  private final KeyRange range;
  private final long revision;
  private final ScanDirection direction;
  private final RecordPart part;
  private KeyScan scan;
  // Null once the choice is made.
  private @Nullable HistoryScan first;

  /** Opens a scan that reads one part of each record. */
  public PastScan(
      ReadState state, KeyRange range, long revision, ScanDirection direction, RecordPart part) {
    this.state = state;
    this.range = range;
    this.revision = revision;
    this.direction = direction;
    this.part = part;
    HistoryScan history = new HistoryScan(state.view(), range, revision, direction, part);
    scan = history;
    first = state.revisionToRead() - revision <= RecentScan.CHANGES_MAX ? history : null;
  }

  @Override
  public boolean next() {
    if (first != null
        && first.largeVersions()
            > VERSIONS_MIN + (state.revisionToRead() - revision) / ENTRIES_PER_VERSION) {
      first = null;
      KeyRange rest = KeyRanges.beyond(range, scan.key(), direction);
      RecentScan.open(state, rest, revision, direction, part).ifPresent(this::goOnWith);
    }
    return scan.next();
  }

  private void goOnWith(KeyScan next) {
    scan.close();
    scan = next;
  }

  @Override
  public byte[] key() {
    return scan.key();
  }

  @Override
  public KeyRecord record() {
    return scan.record();
  }

  @Override
  public long storedBytes() {
    return scan.storedBytes();
  }

  @Override
  public void close() {
    scan.close();
  }
}
