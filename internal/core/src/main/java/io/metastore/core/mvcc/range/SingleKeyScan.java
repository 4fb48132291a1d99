package io.metastore.core.mvcc.range;

import io.metastore.core.mvcc.KeyRecord;
import io.metastore.core.mvcc.LazyKeyValue;
import org.jspecify.annotations.Nullable;

/** Reply to a request for one key, which costs one get. */
final class SingleKeyScan implements RangeScan {
  private final long count;
  private @Nullable LazyKeyValue left;

  SingleKeyScan(RangeQuery query) {
    byte[] key = query.request().getKey().toByteArray();
    KeyRecord record = query.find(key).orElse(null);
    count = record == null ? 0 : 1;
    if (record != null && !query.request().getCountOnly() && query.passes(record)) {
      left = query.toReply(key, record);
    }
  }

  @Override
  public @Nullable LazyKeyValue next() {
    LazyKeyValue next = left;
    left = null;
    return next;
  }

  @Override
  public long count() {
    return count;
  }

  @Override
  public boolean more() {
    return false;
  }

  @Override
  public void close() {}
}
