package io.metastore.core.mvcc;

import io.metastore.api.storage.KeyRange;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Cache of the numbers of keys in ranges at revisions, which never change. A page of a list leaves
 * the count of the next page here. The least recently used counts are evicted.
 *
 * <p>Thread-safe. All views of a store share one cache, until a snapshot replaces the store.
 */
public final class KnownCounts {
  private static final int COUNTS_MAX = 512;
  private static final int BOUNDS_BYTES_MAX = 2048;

  private record Counted(KeyRange range, long revision) {}

  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by lock.
  private final Map<Counted, Long> counts = new LinkedHashMap<>(16, 0.75f, true);

  /** Returns the number of keys in a range at a revision; empty if it is not in the cache. */
  public OptionalLong find(KeyRange range, long revision) {
    lock.lock();
    try {
      Long count = counts.get(new Counted(range, revision));
      return count == null ? OptionalLong.empty() : OptionalLong.of(count);
    } finally {
      lock.unlock();
    }
  }

  /** Adds the number of keys in a range at a revision, unless the range has very long bounds. */
  public void add(KeyRange range, long revision, long count) {
    if (range.from().length + range.to().map(to -> to.length).orElse(0) > BOUNDS_BYTES_MAX) {
      return;
    }
    lock.lock();
    try {
      counts.put(new Counted(range, revision), count);
      if (counts.size() > COUNTS_MAX) {
        counts.remove(counts.keySet().iterator().next());
      }
    } finally {
      lock.unlock();
    }
  }
}
