package io.metastore.core.keyindex;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.ScanDirection;
import io.metastore.core.mvcc.ChangedKeys;
import io.metastore.core.mvcc.HistoryScan;
import io.metastore.core.mvcc.KeyRanges;
import io.metastore.core.mvcc.KeyRecord;
import io.metastore.core.mvcc.KeyScan;
import io.metastore.core.mvcc.OverlayView;
import io.metastore.core.mvcc.ReadState;
import io.metastore.core.mvcc.RecordPart;
import io.metastore.core.mvcc.Revision;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Scan for readers that need no values. It begins as a plain scan, because a few small records are
 * not worth the look at LOG. When the records that it has passed have cost as much as that look, it
 * continues with the blocks of the index, and scans only between them.
 *
 * <p>LOG names the keys that may differ between a block and the revision of the scan: those that
 * have changed since the index's position, or since that revision if it is older. These keys are
 * read one by one.
 */
public final class KeyIndexScan implements KeyScan {
  /** Size of the records from which a range is worth the index. */
  public static final long BYTES_MIN = 64 << 10;

  /** Cost of a step of a plain scan, as a size of records. */
  private static final int STEP_BYTES = 64;

  /** Cost of a revision in LOG, likewise. */
  private static final int REVISION_BYTES = 1 << 10;

  /** Number of changed keys in a block above which a plain scan costs less than their gets. */
  private static final int CHANGES_MAX = 32;

  private final ReadState state;
  private final long revision;
  private final ScanDirection direction;
  private final Function<KeyRange, KeyScan> plain;
  private KeyScan section;
  private long passedBytes;
  // The index is considered when so much is passed. Long.MAX_VALUE after the decision.
  private long bytesUntilIndex;
  // What follows the section and the block ahead; null if nothing does. Until the index is in use,
  // the whole range.
  private @Nullable KeyRange rest;
  // The part of a block that follows the section.
  private @Nullable KeyBlock ahead;
  // Both are null unless the index is in use.
  private @Nullable Cursor blocks;
  private @Nullable NavigableSet<byte[]> changed;

  /**
   * Opens a scan.
   *
   * @param state held by the caller until the scan is closed
   * @param revision a readable revision
   * @param bytesMin size of the records that a plain scan reads first; at least 1
   * @param plain opens a scan without the index, with the same revision and direction
   */
  public KeyIndexScan(
      ReadState state,
      KeyRange range,
      long revision,
      ScanDirection direction,
      long bytesMin,
      Function<KeyRange, KeyScan> plain) {
    this.state = state;
    this.revision = revision;
    this.direction = direction;
    this.plain = plain;
    bytesUntilIndex = bytesMin;
    rest = range;
    section = plain.apply(range);
  }

  @Override
  public boolean next() {
    if (passedBytes >= bytesUntilIndex && rest != null) {
      considerIndex(KeyRanges.beyond(rest, section.key(), direction));
    }
    while (!section.next()) {
      if (blocks == null || !nextSection()) {
        return false;
      }
    }
    if (bytesUntilIndex != Long.MAX_VALUE) {
      passedBytes += STEP_BYTES + section.storedBytes();
    }
    return true;
  }

  /** Continues with the index, unless it lags too far or has no block in the rest of the range. */
  private void considerIndex(KeyRange range) {
    state.wantKeyIndex();
    bytesUntilIndex = Long.MAX_VALUE;
    Revision after = new Revision(revision + 1, 0);
    Optional<Revision> since =
        KeyIndexRows.position(state.view()).map(at -> at.compareTo(after) < 0 ? at : after);
    long lag = since.map(at -> state.revisionToRead() + 1 - at.main()).orElse(Long.MAX_VALUE);
    if (lag > ChangedKeys.ENTRIES_MAX || range.isEmpty()) {
      return;
    }
    if (passedBytes < lag * REVISION_BYTES) {
      bytesUntilIndex = lag * REVISION_BYTES;
    } else if (KeyIndexRows.hasBlock(state.view(), range)) {
      ChangedKeys keys = ChangedKeys.since(state, since.orElseThrow(), range);
      if (keys.all()) {
        if (state.view() instanceof OverlayView drain) {
          keys.keys().addAll(drain.writtenKeys(range)); // LOG does not have them yet
        }
        changed = keys.keys();
        blocks = KeyIndexRows.blocks(state.view(), range, direction);
        rest = range;
        nextSection();
      }
    }
  }

  private boolean nextSection() {
    KeyBlock block = ahead;
    KeyRange range = rest;
    if (block != null) {
      ahead = null;
      replaceSection(scan(block));
      return true;
    }
    if (range == null) {
      return false;
    }
    block = nextBlock(range);
    ahead = block;
    rest = block == null ? null : side(range, block.range(), !isForward());
    KeyRange gap = block == null ? range : side(range, block.range(), isForward());
    if (gap == null) {
      return nextSection();
    }
    replaceSection(plain.apply(gap));
    return true;
  }

  private boolean isForward() {
    return direction == ScanDirection.FORWARD;
  }

  /** Returns the keys of a range below or above a part of it; null if there can be none. */
  private static @Nullable KeyRange side(KeyRange range, KeyRange part, boolean below) {
    Optional<KeyRange> side =
        below
            ? Optional.of(KeyRange.of(range.from(), part.from()))
            : part.to().map(to -> new KeyRange(to, range.to()));
    return side.filter(keys -> !keys.isEmpty()).orElse(null);
  }

  private void replaceSection(KeyScan next) {
    KeyScan ended = section;
    section = next;
    ended.close();
  }

  /** Returns the part of the next block that lies in a range; null if there is none. */
  private @Nullable KeyBlock nextBlock(KeyRange range) {
    return blocks != null && blocks.next()
        ? KeyIndexRows.block(blocks).within(range).orElse(null)
        : null;
  }

  private KeyScan scan(KeyBlock block) {
    KeyRange range = block.range();
    NavigableSet<byte[]> later = Objects.requireNonNull(changed).tailSet(range.from(), true);
    NavigableSet<byte[]> keys = range.to().map(to -> later.headSet(to, false)).orElse(later);
    return keys.size() > CHANGES_MAX
        ? plain.apply(range)
        : block.scan(
            direction,
            keys,
            key -> HistoryScan.find(state.view(), key, revision, RecordPart.METADATA));
  }

  @Override
  public byte[] key() {
    return section.key();
  }

  @Override
  public KeyRecord record() {
    return section.record();
  }

  @Override
  public long storedBytes() {
    return section.storedBytes();
  }

  @Override
  public void close() {
    section.close();
    if (blocks != null) {
      blocks.close();
    }
  }
}
