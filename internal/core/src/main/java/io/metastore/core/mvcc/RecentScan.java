package io.metastore.core.mvcc;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import java.util.Arrays;
import java.util.NavigableSet;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Scan at an older revision that is quick if few keys have changed since, as for the later pages of
 * a list. <b>A key that LOG does not name after the revision has its record of then in CURRENT, or
 * was not live.</b> So the scan can leave out VERSIONS, and read the changed keys one by one.
 *
 * <p>It begins as a {@link HistoryScan}. It looks at LOG, and later changes its way, only when its
 * steps in VERSIONS have cost as much as each of these will.
 */
public final class RecentScan implements KeyScan {
  /** Number of steps in VERSIONS that cost as much as opening LOG. */
  private static final int LOOK_STEPS = 32;

  /** Number of entries of LOG that cost as much as one step. */
  private static final int ENTRIES_PER_STEP = 4;

  private final ReadState state;
  private final KeyRange range;
  private final long revision;
  private final ScanDirection direction;
  private final RecordPart part;
  private final HistoryScan history;
  // Number of steps in VERSIONS at which the scan next considers LOG.
  private long stepsAwaited;
  // Null before the look at LOG.
  private @Nullable NavigableSet<byte[]> changed;
  private KeyScan scan;

  /**
   * Opens a scan.
   *
   * @param state held by the caller until the scan is closed
   * @param revision a readable revision
   */
  public RecentScan(
      ReadState state, KeyRange range, long revision, ScanDirection direction, RecordPart part) {
    this.state = state;
    this.range = range;
    this.revision = revision;
    this.direction = direction;
    this.part = part;
    long lag = state.revisionToRead() - revision;
    // The view of a drain has changes that are not in LOG yet.
    boolean logged = lag <= ChangedKeys.ENTRIES_MAX && !(state.view() instanceof OverlayView);
    stepsAwaited = logged ? LOOK_STEPS + lag : Long.MAX_VALUE;
    history = new HistoryScan(state.view(), range, revision, direction, part);
    scan = history;
  }

  @Override
  public boolean next() {
    if (history.versionsRead() >= stepsAwaited) {
      considerLog(KeyRanges.beyond(range, history.key(), direction));
    }
    return scan.next();
  }

  private void considerLog(KeyRange rest) {
    long steps = history.versionsRead();
    stepsAwaited = Long.MAX_VALUE;
    if (changed == null) {
      long entriesMax = Math.min(ENTRIES_PER_STEP * steps, ChangedKeys.ENTRIES_MAX);
      ChangedKeys logged =
          ChangedKeys.since(state, new Revision(revision + 1, 0), rest, entriesMax);
      if (!logged.all()) {
        return;
      }
      changed = logged.keys();
    }
    long cost = (long) HistoryScan.STEPS_MAX * changed.size();
    if (steps < cost) {
      stepsAwaited = cost;
      return;
    }
    changed.removeIf(key -> !rest.contains(key));
    scan = new WithoutVersions(state.view().scan(Keyspace.CURRENT, rest, direction), changed);
    history.close();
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

  /** Merge of CURRENT with the changed keys. */
  private final class WithoutVersions implements KeyScan {
    private final Cursor current;
    // Those that are still ahead, in the order of the scan.
    private final NavigableSet<byte[]> ahead;
    // False while the cursor is at a row that was not returned yet, or at its end.
    private boolean moves = true;
    private boolean currentLeft;
    private byte[] key = {};
    private @Nullable KeyRecord record;
    private long storedBytes;

    WithoutVersions(Cursor current, NavigableSet<byte[]> keys) {
      this.current = current;
      ahead = direction == ScanDirection.FORWARD ? keys : keys.descendingSet();
    }

    @Override
    public boolean next() {
      record = null;
      storedBytes = 0;
      while (record == null) {
        currentLeft = moves ? current.next() : currentLeft;
        if (!currentLeft && ahead.isEmpty()) {
          moves = false;
          return false;
        }
        int order = ahead.isEmpty() ? -1 : currentLeft ? compare(current.key(), ahead.first()) : 1;
        moves = order <= 0;
        if (order < 0) {
          key = current.key();
          record = KeyRecord.decode(part.read(current));
        } else {
          key = ahead.removeFirst();
          record = HistoryScan.find(state.view(), key, revision, part).orElse(null);
        }
        storedBytes += moves ? current.valueLength() : 0;
      }
      return true;
    }

    private int compare(byte[] one, byte[] other) {
      return direction == ScanDirection.FORWARD
          ? Arrays.compareUnsigned(one, other)
          : Arrays.compareUnsigned(other, one);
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
}
