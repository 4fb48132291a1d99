package io.metastore.core.count;

import io.metastore.api.storage.WriteBatch;
import io.metastore.core.mvcc.LogCursor;
import io.metastore.core.mvcc.LogEntry;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.Revision;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Step that brings the count index nearer to the newest revision. It is computed on a view, and
 * committed by the apply thread.
 *
 * <p>A step adds the creations and deletions in LOG to the counts of their spans. If it reaches the
 * end of LOG, the counts are those of the view's CURRENT, and it also splits spans that have grown.
 * A new index is one span with all keys, so the same steps build the index of an existing store.
 *
 * @param batch the changed rows, with the new position; empty if nothing is to be done
 * @param complete true if no further step is needed for the view
 */
public record CountStep(WriteBatch batch, boolean complete) {
  /** Memory of a {@link LogEntry} without the bytes of its key. */
  private static final int ENTRY_OVERHEAD_BYTES = 112;

  /**
   * Computes the next step.
   *
   * @param view the newest published view, held by the caller during the call
   */
  public static CountStep next(PublishedView view, CountLimits limits) {
    Revision end = new Revision(view.revisionToRead() + 1, 0);
    Optional<CountIndex> index = CountIndex.of(view.view());
    if (index.isEmpty()) {
      return begin(view, end, limits);
    }
    CountRows.Header before = index.get().header();
    List<LogEntry> changes = new ArrayList<>();
    Revision position = read(view, before.position(), end, limits, changes).orElse(end);
    Optional<CountStep> step = update(view, before, changes, position, limits);
    while (step.isEmpty()) {
      int half = changes.size() / 2;
      position = changes.get(half).revision();
      changes = changes.subList(0, half);
      step = update(view, before, changes, position, limits);
    }
    return step.get();
  }

  /**
   * Returns the step that moves the index to a position; empty if its batch is too large. Changes
   * that are scattered over a large store rewrite a node each. A single change always fits.
   */
  private static Optional<CountStep> update(
      PublishedView view,
      CountRows.Header before,
      List<LogEntry> changes,
      Revision position,
      CountLimits limits) {
    List<LogEntry> sorted = new ArrayList<>(changes);
    sorted.sort(Comparator.comparing(LogEntry::key, Arrays::compareUnsigned));
    boolean current = position.main() > view.revisionToRead();
    long bytesMax = changes.size() > 1 ? limits.stepBytesMax() / 2 : Long.MAX_VALUE;
    WriteBatch batch = new WriteBatch();
    CountTreeUpdate update =
        new CountTreeUpdate(view.view(), batch, bytesMax, limits, before.nextNode(), current);
    CountEntry root = update.applyToRoot(before.root(), sorted);
    if (update.isTooLarge()) {
      return Optional.empty();
    }
    if (!batch.isEmpty() || !position.equals(before.position())) {
      CountRows.putHeader(batch, new CountRows.Header(position, root, update.nextNode()));
    }
    return Optional.of(new CountStep(batch, current && root.largest() <= limits.spanKeysMax()));
  }

  /** Removes an index that cannot be used, and begins a new one if the store is large enough. */
  private static CountStep begin(PublishedView view, Revision end, CountLimits limits) {
    WriteBatch batch = new WriteBatch();
    CountRows.deleteAll(view.view(), batch);
    // A mirror changes keys without entries in LOG.
    boolean wanted = view.keys() >= limits.keysMin() && !view.state().isMirror();
    if (wanted) {
      CountEntry all = CountEntry.span(new byte[0], view.keys());
      CountRows.putHeader(batch, new CountRows.Header(end, all, CountEntry.SPAN + 1));
    }
    return new CountStep(batch, !wanted);
  }

  /** Reads creations and deletions. Returns the first entry that is left; empty if none is. */
  private static Optional<Revision> read(
      PublishedView view, Revision from, Revision end, CountLimits limits, List<LogEntry> changes) {
    long bytes = 0;
    try (LogCursor log = new LogCursor(view.view(), from, end)) {
      for (int entries = 0; log.next(); entries++) {
        if (entries == limits.stepEntriesMax() || bytes > limits.stepBytesMax() / 2) {
          return Optional.of(log.entry().revision());
        }
        if (log.keysAdded() != 0) {
          changes.add(log.entry());
          bytes += ENTRY_OVERHEAD_BYTES + changes.getLast().key().length;
        }
      }
    }
    return Optional.empty();
  }
}
