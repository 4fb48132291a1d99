package io.metastore.core.mvcc.range;

import io.metastore.api.error.MetastoreException;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.mvcc.LazyKeyValue;
import io.metastore.core.mvcc.ReadState;
import org.jspecify.annotations.Nullable;

/**
 * Records of the reply to a Range request, one by one and in their final order. Its memory is
 * bounded, whatever the request.
 *
 * <p>Not thread-safe, but one thread may hand it to another. Must be closed before its view.
 */
public sealed interface RangeScan extends AutoCloseable
    permits SingleKeyScan, KeyOrderScan, SortedScan {
  /**
   * Opens the scan for a request.
   *
   * @param state held by the caller until the scan is closed
   * @param sortBytesMax memory of a sort. If its keys need more, it reads the range several times
   * @throws MetastoreException if the revision is compacted or does not exist yet
   */
  static RangeScan open(ReadState state, RangeRequest request, long sortBytesMax) {
    RangeQuery query = RangeQuery.of(state, request);
    if (RangeReader.isSingleKey(request)) {
      return new SingleKeyScan(query);
    }
    return query.isInKeyOrder() || request.getCountOnly() || query.range().isEmpty()
        ? new KeyOrderScan(query)
        : new SortedScan(query, sortBytesMax);
  }

  /** Returns the next record, without loading a separate value; null after the last one. */
  @Nullable LazyKeyValue next();

  /**
   * Returns the number of keys in the range, whatever the limit and the filters. Valid after {@link
   * #next} has returned null.
   */
  long count();

  /** Returns true if the limit left records out. Valid after {@link #next} has returned null. */
  boolean more();

  /**
   * Guesses the size of the reply's separate values from the previous page of its list, without a
   * read. Returns 0 if no such page is known.
   */
  default long expectedSeparateBytes() {
    return 0;
  }

  /** Closes the cursors. The next call of {@link #next} opens new ones. */
  default void pause() {}

  @Override
  void close();
}
