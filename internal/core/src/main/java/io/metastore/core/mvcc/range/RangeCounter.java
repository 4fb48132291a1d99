package io.metastore.core.mvcc.range;

import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.ScanDirection;
import io.metastore.core.count.CountIndex;
import io.metastore.core.mvcc.KeyRanges;
import io.metastore.core.mvcc.KeyScan;
import io.metastore.core.mvcc.KnownCounts;
import io.metastore.core.mvcc.LogCursor;
import io.metastore.core.mvcc.LogEntry;
import io.metastore.core.mvcc.ReadState;
import io.metastore.core.mvcc.RecordPart;
import io.metastore.core.mvcc.Revision;
import java.util.Optional;

/**
 * Counter of the keys in a range at a revision, which reads only the ends of the range.
 *
 * <p>The {@link CountIndex} has the number of keys in the whole spans of the range, at its
 * position. The creations and deletions in LOG between that position and the revision are added or
 * subtracted. The two ends of the range are scanned.
 *
 * <pre>
 *   index at 10: 500 keys in the spans       LOG  8 create   9 delete   11 create   12 create
 *   at revision 11: 500 + 1                  at revision 8: 500 + 1, for the delete at 9
 * </pre>
 *
 * <p>If LOG has too many entries in between, a scan is quicker. A client may spread the pages of a
 * list over several members, so the count that an earlier page has left in {@link KnownCounts} may
 * be some pages too large. Then only those pages are scanned, and otherwise the whole range.
 *
 * <p>Stateless; runs on any thread that holds the view.
 */
public final class RangeCounter {
  /** Number of entries of LOG that cost as much as one key of a scan. */
  private static final int ENTRIES_PER_KEY = 4;

  private RangeCounter() {}

  /**
   * Returns the number of keys that were live in a range at a revision.
   *
   * @param state held by the caller during the call
   * @param revision a readable revision
   */
  public static long count(ReadState state, KeyRange range, long revision) {
    return known(state, range, revision)
        .orElseGet(
            () ->
                CountIndex.of(state.view())
                    .flatMap(index -> byIndex(state, index, range, revision))
                    .orElseGet(() -> scan(state, range, revision)));
  }

  /** Returns the count if it costs no read. */
  static Optional<Long> known(ReadState state, KeyRange range, long revision) {
    if (range.isEmpty()) {
      return Optional.of(0L);
    }
    return revision == state.revisionToRead() && KeyRanges.isEverything(range)
        ? Optional.of(state.keys())
        : state.knownCounts().find(range, revision).map(KnownCounts.Count::keys);
  }

  private static Optional<Long> byIndex(
      ReadState state, CountIndex index, KeyRange range, long revision) {
    return index.within(range).map(spans -> bySpans(state, index, range, spans, revision));
  }

  private static long bySpans(
      ReadState state, CountIndex index, KeyRange range, CountIndex.Spans spans, long revision) {
    Optional<KnownCounts.Wider> wider = state.knownCounts().findWider(range, revision);
    long excessKeys =
        wider
            .map(known -> index.within(known.excess()).map(CountIndex.Spans::keys).orElse(0L))
            .orElse(Long.MAX_VALUE);
    long entriesMax = ENTRIES_PER_KEY * Math.min(spans.keys(), excessKeys);
    Optional<Long> inner = inSpans(state, spans, index.position(), revision, entriesMax);
    if (inner.isPresent()) {
      return inner.get() + atEnds(state, range, spans.range(), revision);
    }
    return wider
        .filter(known -> excessKeys < spans.keys())
        .map(known -> known.keys() - scan(state, known.excess(), revision))
        .orElseGet(() -> scan(state, range, revision));
  }

  private static long atEnds(ReadState state, KeyRange range, KeyRange inner, long revision) {
    return scan(state, KeyRange.of(range.from(), inner.from()), revision)
        + inner.to().map(to -> scan(state, new KeyRange(to, range.to()), revision)).orElse(0L);
  }

  /** Returns the number of keys in spans at a revision; empty if that takes too many entries. */
  private static Optional<Long> inSpans(
      ReadState state, CountIndex.Spans spans, Revision position, long revision, long entriesMax) {
    Revision after = new Revision(revision + 1, 0);
    boolean later = after.compareTo(position) >= 0;
    Revision from = later ? position : after;
    Revision to = later ? after : position;
    long entriesLeft = entriesMax;
    if (to.main() - from.main() > entriesLeft) {
      return Optional.empty();
    }
    long added = 0;
    try (LogCursor log = new LogCursor(state.view(), from, to)) {
      while (log.next()) {
        if (entriesLeft-- == 0) {
          return Optional.empty();
        }
        if (spans.range().contains(log.entry().key())) {
          added += log.entry().keysAdded();
        }
      }
    }
    for (LogEntry entry : state.unlogged()) {
      if (entry.revision().compareTo(to) < 0 && spans.range().contains(entry.key())) {
        added += entry.keysAdded();
      }
    }
    return Optional.of(spans.keys() + (later ? added : -added));
  }

  private static long scan(ReadState state, KeyRange range, long revision) {
    long count = 0;
    if (!range.isEmpty()) {
      try (KeyScan scan =
          KeyScans.open(state, range, revision, ScanDirection.FORWARD, RecordPart.METADATA)) {
        while (scan.next()) {
          count++;
        }
      }
    }
    return count;
  }
}
