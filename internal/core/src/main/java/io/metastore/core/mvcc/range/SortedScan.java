package io.metastore.core.mvcc.range;

import com.google.protobuf.ByteString;
import io.metastore.api.storage.ScanDirection;
import io.metastore.core.message.RangeRequest.SortOrder;
import io.metastore.core.mvcc.KeyRecord;
import io.metastore.core.mvcc.KeyScan;
import io.metastore.core.mvcc.LazyKeyValue;
import io.metastore.core.mvcc.RecordPart;
import io.metastore.core.mvcc.SeparateValues;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Reply that is sorted by version, revision or value. Records that are equal in the sort target are
 * in the order of their keys.
 *
 * <p>A pass over the range selects the first keys of that order, with a heap of at most {@code
 * limit} keys and their sort targets. Values are read when they are returned. If the selection
 * exceeds its memory, the pass keeps fewer keys, and the next pass continues after the last of
 * them.
 */
final class SortedScan implements RangeScan {
  private static final int CANDIDATE_OVERHEAD_BYTES = 64;
  private static final byte[] NO_METADATA = {};

  // A key and its sort target, which is a number or a value. For a reply without values, it also
  // has the key's record without the value. Only the order compares candidates.
  @SuppressWarnings("ArrayRecordComponent")
  private record Candidate(byte[] key, long number, ByteString value, byte[] metadata) {
    long bytes() {
      return (long) CANDIDATE_OVERHEAD_BYTES + key.length + value.size() + metadata.length;
    }
  }

  private final RangeQuery query;
  private final long selectionBytesMax;
  private final Comparator<Candidate> order;
  private final Deque<Candidate> selected = new ArrayDeque<>();
  private @Nullable Candidate last;
  private long left;
  // True until a pass has selected all keys that follow the last one.
  private boolean unselected = true;
  private long count;

  SortedScan(RangeQuery query, long selectionBytesMax) {
    this.query = query;
    this.selectionBytesMax = selectionBytesMax;
    left = query.limit();
    Comparator<Candidate> byTarget =
        query.isByValue()
            ? Comparator.comparing(Candidate::value, ByteString.unsignedLexicographicalComparator())
            : Comparator.comparingLong(Candidate::number);
    order =
        (query.isDescending() ? byTarget.reversed() : byTarget)
            .thenComparing(Candidate::key, Arrays::compareUnsigned);
  }

  @Override
  public @Nullable LazyKeyValue next() {
    if (selected.isEmpty() && unselected && left > 0) {
      select();
    }
    Candidate next = selected.poll();
    if (next == null) {
      return null;
    }
    last = next;
    left--;
    return query.toReply(
        next.key(),
        query.request().getKeysOnly()
            ? KeyRecord.decode(next.metadata())
            : query.find(next.key()).orElseThrow());
  }

  private void select() {
    PriorityQueue<Candidate> heap = new PriorityQueue<>(order.reversed());
    long bytes = 0;
    // The first key in the order that this pass leaves out. Later keys must be left out too.
    Candidate bound = null;
    long keys = 0;
    long keysMax = keysToSort();
    RecordPart part = query.isByValue() ? RecordPart.WHOLE : RecordPart.METADATA;
    try (KeyScan scan = query.scan(ScanDirection.FORWARD, part)) {
      for (; keys < keysMax && scan.next(); keys++) {
        KeyRecord record = scan.record();
        Candidate candidate = query.passes(record) ? candidate(scan.key(), record) : null;
        if (candidate != null && isBetween(last, candidate, bound)) {
          heap.add(candidate);
          bytes += candidate.bytes();
          while (heap.size() > left || (bytes > selectionBytesMax && heap.size() > 1)) {
            bound = heap.remove();
            bytes -= bound.bytes();
          }
        }
      }
    }
    unselected = bound != null;
    count =
        keys < keysMax ? keys : RangeCounter.count(query.state(), query.range(), query.revision());
    while (!heap.isEmpty()) {
      selected.addFirst(heap.remove());
    }
  }

  private boolean isBetween(
      @Nullable Candidate low, Candidate candidate, @Nullable Candidate high) {
    return (low == null || order.compare(low, candidate) < 0)
        && (high == null || order.compare(candidate, high) < 0);
  }

  /** Without an order and a filter, etcd sorts only the first keys: one more than the limit. */
  private long keysToSort() {
    SortOrder sortOrder = query.request().getSortOrder();
    boolean all = sortOrder == SortOrder.ASCEND || query.isDescending() || query.filters();
    return all ? Long.MAX_VALUE : Math.min(query.limit(), Long.MAX_VALUE - 1) + 1;
  }

  private Candidate candidate(byte[] key, KeyRecord record) {
    byte[] metadata = query.request().getKeysOnly() ? record.metadata() : NO_METADATA;
    return switch (query.request().getSortTarget()) {
      case VERSION -> new Candidate(key, record.version(), ByteString.EMPTY, metadata);
      case CREATE -> new Candidate(key, record.createRevision(), ByteString.EMPTY, metadata);
      case MOD -> new Candidate(key, record.modRevision().main(), ByteString.EMPTY, metadata);
      case VALUE ->
          new Candidate(key, 0, SeparateValues.value(query.state().view(), key, record), metadata);
      case KEY, UNRECOGNIZED -> throw new IllegalStateException("the order is that of the keys");
    };
  }

  @Override
  public long count() {
    return count;
  }

  @Override
  public boolean more() {
    return unselected;
  }

  @Override
  public void close() {}
}
