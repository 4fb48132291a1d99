package io.metastore.core.count;

import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.StorageView;
import io.metastore.core.compact.PurgeProgress;
import io.metastore.core.mvcc.ReadState;
import io.metastore.core.mvcc.Revision;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reader of the count index in a view. It is valid while the view is open, on any thread. */
public final class CountIndex {
  /**
   * Sequence of whole spans.
   *
   * @param range the keys that they cover
   * @param keys number of keys in the range at the {@linkplain #position position} of the index
   */
  public record Spans(KeyRange range, long keys) {}

  // A span, its end, and the number of keys before it. Nothing compares these records.
  @SuppressWarnings("ArrayRecordComponent")
  private record Located(CountEntry span, byte @Nullable [] to, long before) {}

  private final StorageView view;
  private final CountRows.Header header;

  private CountIndex(StorageView view, CountRows.Header header) {
    this.view = view;
    this.header = header;
  }

  /**
   * Returns the index of a view; empty if it has none, or if a purge has removed entries of LOG
   * after the index's position. An earlier release does that.
   */
  public static Optional<CountIndex> of(StorageView view) {
    return CountRows.header(view)
        .filter(header -> header.position().main() >= PurgeProgress.read(view).target())
        .map(header -> new CountIndex(view, header));
  }

  /** Returns true if a purge up to the compaction mark removes nothing that the index needs. */
  public static boolean allowsPurge(ReadState state) {
    return of(state.view())
        .map(index -> index.position().main() >= state.compactedRevision())
        .orElse(true);
  }

  /** Returns the first entry of LOG that the index does not contain. */
  public Revision position() {
    return header.position();
  }

  CountRows.Header header() {
    return header;
  }

  /** Returns the spans that lie wholly within a range; empty if there are none. */
  public Optional<Spans> within(KeyRange range) {
    Located first = locate(range.from());
    boolean whole = Arrays.equals(first.span().from(), range.from());
    byte[] from = whole ? range.from() : first.to();
    if (from == null) {
      return Optional.empty();
    }
    long before = first.before() + (whole ? 0 : first.span().keys());
    Spans spans =
        range
            .to()
            .map(this::locate)
            .map(last -> new Spans(KeyRange.of(from, last.span().from()), last.before() - before))
            .orElseGet(() -> new Spans(KeyRange.from(from), header.root().keys() - before));
    return spans.range().isEmpty() ? Optional.empty() : Optional.of(spans);
  }

  private Located locate(byte[] key) {
    CountEntry at = header.root();
    byte[] to = null;
    long before = 0;
    while (!at.isSpan()) {
      long passed = 0;
      for (CountEntry child : CountRows.children(view, at)) {
        if (Arrays.compareUnsigned(child.from(), key) > 0) {
          to = child.from();
          break;
        }
        before += passed;
        passed = child.keys();
        at = child;
      }
    }
    return new Located(at, to, before);
  }
}
