package io.metastore.core.count;

import io.metastore.api.storage.StorageView;
import io.metastore.core.mvcc.LogCursor;
import io.metastore.core.mvcc.Revision;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Creations and deletions that one {@link CountStep} has read from LOG.
 *
 * <p>Whenever they fill the step's memory, those of each span are replaced by their sum. So the
 * number of changed spans limits a step, and not the number of writes since the last one.
 *
 * @param deltas in the order of their keys
 * @param position first entry of LOG that was not read
 * @param entries number of entries that were read, overwrites included
 * @param creations number of creations among them
 */
record CountChanges(List<Delta> deltas, Revision position, long entries, long creations) {
  /** Change of the number of keys in the span that contains a key. */
  // Nothing compares these records.
  @SuppressWarnings("ArrayRecordComponent")
  record Delta(byte[] key, long keys) {
    long bytes() {
      return (long) DELTA_OVERHEAD_BYTES + key.length;
    }
  }

  /** Memory of a {@link Delta} without the bytes of its key. */
  private static final int DELTA_OVERHEAD_BYTES = 64;

  private static final Comparator<Delta> BY_KEY = (a, b) -> Arrays.compareUnsigned(a.key, b.key);

  /** Reads LOG from the position of an index, until the end or a limit is reached. */
  static CountChanges read(
      StorageView view, CountRows.Header index, Revision end, long entriesMax, CountLimits limits) {
    List<Delta> deltas = new ArrayList<>();
    Revision position = end;
    long entries = 0;
    long creations = 0;
    long bytes = 0;
    try (LogCursor log = new LogCursor(view, index.position(), end)) {
      for (; log.next(); entries++) {
        boolean full = exceeds(deltas.size(), bytes, limits);
        if (full) {
          deltas.sort(BY_KEY);
          List<Delta> sums = new ArrayList<>();
          sumBySpan(view, index.root(), deltas, sums);
          deltas = sums;
          bytes = sums.stream().mapToLong(Delta::bytes).sum();
          // Unless half of the memory is free again, summing would cost more than reading.
          full = exceeds(2L * deltas.size(), 2 * bytes, limits);
        }
        if (full || entries == entriesMax) {
          position = log.entry().revision();
          break;
        }
        int added = log.entry().keysAdded();
        if (added != 0) {
          deltas.add(new Delta(log.entry().key(), added));
          bytes += deltas.getLast().bytes();
          creations += Math.max(0, added);
        }
      }
    }
    deltas.sort(BY_KEY);
    return new CountChanges(deltas, position, entries, creations);
  }

  /** Returns the number of deltas at the start of a sorted list that lie before a key. */
  static int countBefore(List<Delta> deltas, byte @Nullable [] to) {
    int count = 0;
    while (count < deltas.size()
        && (to == null || Arrays.compareUnsigned(deltas.get(count).key(), to) < 0)) {
      count++;
    }
    return count;
  }

  static long sum(List<Delta> deltas) {
    long keys = 0;
    for (Delta delta : deltas) {
      keys += delta.keys();
    }
    return keys;
  }

  private static boolean exceeds(long deltas, long bytes, CountLimits limits) {
    return deltas > limits.stepDeltasMax() || bytes > limits.stepBytesMax() / 2;
  }

  private static void sumBySpan(
      StorageView view, CountEntry entry, List<Delta> deltas, List<Delta> sums) {
    if (deltas.isEmpty()) {
      return;
    }
    if (entry.isSpan()) {
      sums.add(new Delta(deltas.getFirst().key(), sum(deltas)));
      return;
    }
    List<CountEntry> children = CountRows.children(view, entry);
    int first = 0;
    for (int i = 0; i < children.size(); i++) {
      byte[] end = i + 1 < children.size() ? children.get(i + 1).from() : null;
      int last = first + countBefore(deltas.subList(first, deltas.size()), end);
      sumBySpan(view, children.get(i), deltas.subList(first, last), sums);
      first = last;
    }
  }
}
