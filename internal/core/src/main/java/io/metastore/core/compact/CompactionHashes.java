package io.metastore.core.compact;

import io.metastore.core.message.HashKVResponse;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.mvcc.PublishedView;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Hashes at the last compaction marks, which HashKV still answers after later compactions. etcd
 * gets them from its purge, which reads the whole store. Our purge reads only what it removes, so
 * only a small store is hashed. As in etcd, a restart forgets the hashes. Thread-safe.
 */
public final class CompactionHashes {
  private static final int HASHES_MAX = 10;
  private static final long STORE_BYTES_MAX = 4 << 20;

  private final NavigableMap<Long, HashKVResponse> hashes = new ConcurrentSkipListMap<>();
  private final LongSupplier storeBytes;

  /** Creates an empty set for a store whose size a function returns. */
  public CompactionHashes(LongSupplier storeBytes) {
    this.storeBytes = storeBytes;
  }

  /** Keeps the hash at the compaction mark of a view. */
  public void add(PublishedView view) {
    long mark = view.compactedRevision();
    if (mark > 0 && !view.state().isPartial() && storeBytes.getAsLong() < STORE_BYTES_MAX) {
      hashes.computeIfAbsent(mark, at -> StoreHash.kv(view, at, () -> false).build());
      if (hashes.size() > HASHES_MAX) {
        hashes.pollFirstEntry();
      }
    }
  }

  /** Like {@link StoreHash#kv}, but a compacted revision may have a hash. */
  public HashKVResponse.Builder kv(PublishedView view, long revision, BooleanSupplier stopping) {
    HashKVResponse kept = revision < view.compactedRevision() ? hashes.get(revision) : null;
    return kept == null
        ? StoreHash.kv(view, revision, stopping)
        : kept.toBuilder()
            .setHeader(ResponseHeader.newBuilder().setRevision(view.revisionToRead()));
  }
}
