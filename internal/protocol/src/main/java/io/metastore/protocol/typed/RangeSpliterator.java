package io.metastore.protocol.typed;

import io.metastore.api.KeyValue;
import io.metastore.api.Range;
import io.metastore.api.Range.Revisions;
import io.metastore.core.message.RangeResponse;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Spliterator over the entries of a range that fetches one piece after the other and holds one at a
 * time.
 *
 * <p>The callee bounds the size of a piece. Limits that count only entries within given revisions
 * are applied here, because the callee would have to read the whole range for each piece.
 */
final class RangeSpliterator extends Spliterators.AbstractSpliterator<KeyValue> {
  private final RangePieces keys;
  private final Range range;
  private final Duration timeout;
  private final Revisions modified;
  private final Revisions created;
  private Iterator<io.metastore.core.message.KeyValue> piece = Collections.emptyIterator();
  private boolean last;
  private long left;

  private RangeSpliterator(RangePieces keys, Range range, Duration timeout) {
    super(Long.MAX_VALUE, Spliterator.ORDERED | Spliterator.NONNULL | Spliterator.IMMUTABLE);
    this.keys = keys;
    this.range = range;
    this.timeout = timeout;
    this.modified = range.filter().modified();
    this.created = range.filter().created();
    this.left = range.limit() == 0 ? Long.MAX_VALUE : range.limit();
  }

  /**
   * Returns the entries of a range as a stream. Nothing is read before the first entry is
   * requested.
   */
  static Stream<KeyValue> stream(StorePort port, Range range, Duration timeout) {
    if (!range.sort().equals(Range.Sort.BY_KEY) || range.fetch() == Range.Fetch.COUNT) {
      throw new IllegalArgumentException("a stream returns entries in key order only: " + range);
    }
    Range all =
        new Range(
            range.keys(),
            range.limit(),
            range.revision(),
            range.sort(),
            range.fetch(),
            range.consistency(),
            Range.Filter.NONE);
    RangePieces keys =
        port.rangeStream(ToMessages.range(all.equals(range) ? range : all.limit(0)), timeout);
    return StreamSupport.stream(new RangeSpliterator(keys, range, timeout), false);
  }

  @Override
  public boolean tryAdvance(Consumer<? super KeyValue> action) {
    while (left > 0) {
      while (piece.hasNext()) {
        io.metastore.core.message.KeyValue kv = piece.next();
        if (isIn(modified, kv.getModRevision()) && isIn(created, kv.getCreateRevision())) {
          left--;
          action.accept(FromMessages.entry(kv));
          return true;
        }
      }
      if (last) {
        return false;
      }
      RangeResponse next =
          RefusalDetails.during(range, () -> Responses.awaitRead(keys.next(), timeout))
              .getRangeResponse();
      last = next.hasHeader();
      piece = next.getKvsList().iterator();
    }
    return false;
  }

  private static boolean isIn(Revisions revisions, long revision) {
    return revision >= revisions.min() && (revisions.max() == 0 || revision <= revisions.max());
  }
}
