package io.metastore.core.mvcc;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageView;
import java.util.Arrays;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Scan of the keys that were live at a recent revision, which does not pass the rows of VERSIONS. A
 * key that was live then is either in CURRENT, or LOG has its deletion. Only the keys that have
 * changed since need a seek in VERSIONS.
 */
final class RecentScan implements KeyScan {
  /** Each change since the revision costs an entry of LOG, and may cost a seek. */
  static final int CHANGES_MAX = 16_384;

  private static final int DELETED_BYTES_MAX = 64 << 10;

  private final StorageView view;
  private final long revision;
  private final RecordPart part;
  private final Comparator<byte[]> order;
  // The keys that were deleted since the revision, and that the scan has yet to pass.
  private final NavigableSet<byte[]> deleted;
  private final Cursor current;
  private boolean currentIsUsed = true;
  private boolean currentLeft;

  private byte[] key = {};
  private @Nullable KeyRecord record;
  private long storedBytes;

  private RecentScan(
      StorageView view,
      Cursor current,
      long revision,
      RecordPart part,
      NavigableSet<byte[]> deleted) {
    this.view = view;
    this.current = current;
    this.revision = revision;
    this.part = part;
    this.deleted = deleted;
    this.order = Objects.requireNonNull(deleted.comparator())::compare;
  }

  /** Opens a scan; empty if too much has changed since the revision. */
  static Optional<KeyScan> open(
      ReadState state, KeyRange range, long revision, ScanDirection direction, RecordPart part) {
    if (!state.isFinal(revision) || !state.unlogged().isEmpty()) {
      return Optional.empty();
    }
    StorageView view = state.view();
    return deletedSince(view, range, revision)
        .map(keys -> direction == ScanDirection.FORWARD ? keys : keys.descendingSet())
        .map(
            keys ->
                new RecentScan(
                    view, view.scan(Keyspace.CURRENT, range, direction), revision, part, keys));
  }

  private static Optional<NavigableSet<byte[]>> deletedSince(
      StorageView view, KeyRange range, long revision) {
    NavigableSet<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
    long bytes = 0;
    Revision end = new Revision(Long.MAX_VALUE, 0);
    try (LogCursor log = new LogCursor(view, new Revision(revision + 1, 0), end)) {
      for (int changes = 1; log.next(); changes++) {
        LogEntry change = log.entry();
        if (change.delete() && range.contains(change.key()) && keys.add(change.key())) {
          bytes += change.key().length;
        }
        if (changes > CHANGES_MAX || bytes > DELETED_BYTES_MAX) {
          return Optional.empty();
        }
      }
    }
    return Optional.of(keys);
  }

  @Override
  public boolean next() {
    storedBytes = 0;
    for (record = null; record == null; ) {
      if (currentIsUsed) {
        currentLeft = current.next();
      }
      currentIsUsed =
          currentLeft && (deleted.isEmpty() || order.compare(current.key(), deleted.first()) <= 0);
      if (!currentIsUsed && deleted.isEmpty()) {
        return false;
      }
      key = currentIsUsed ? current.key() : deleted.first();
      deleted.remove(key);
      if (currentIsUsed) {
        record = KeyRecord.decode(part.read(current));
        storedBytes += current.valueLength();
      }
      if (record == null || record.modRevision().main() > revision) {
        record = HistoryScan.findVersion(view, key, revision, part);
      }
    }
    return true;
  }

  @Override
  public byte[] key() {
    return key;
  }

  @Override
  public KeyRecord record() {
    return Objects.requireNonNull(record, "the scan is not at a key");
  }

  @Override
  public long storedBytes() {
    return storedBytes;
  }

  @Override
  public void close() {
    current.close();
  }
}
