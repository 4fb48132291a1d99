package io.metastore.core.mvcc;

import io.metastore.api.storage.KeyRange;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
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

  /**
   * Count of a range that exceeds another range at one end.
   *
   * @param keys number of keys in the wider range
   * @param excess the part that the other range lacks
   */
  public record Wider(long keys, KeyRange excess) {}

  private record Counted(KeyRange range, long revision) {}

  /**
   * Count of a range.
   *
   * @param separateBytesPerKey guess at the mean size of the values that are stored apart
   */
  public record Count(long keys, long separateBytesPerKey) {}

  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by lock.
  private final Map<Counted, Count> counts = new LinkedHashMap<>(16, 0.75f, true);

  /** Returns the number of keys in a range at a revision; empty if it is not in the cache. */
  public Optional<Count> find(KeyRange range, long revision) {
    lock.lock();
    try {
      return Optional.ofNullable(counts.get(new Counted(range, revision)));
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns the smallest count at a revision of a range that exceeds this one at one end; empty if
   * the cache has none. An earlier page of the same list leaves such a count.
   */
  public Optional<Wider> findWider(KeyRange range, long revision) {
    lock.lock();
    try {
      Wider smallest = null;
      for (Map.Entry<Counted, Count> known : counts.entrySet()) {
        long keys = known.getValue().keys();
        if (known.getKey().revision() == revision && (smallest == null || keys < smallest.keys())) {
          Optional<KeyRange> excess = excess(known.getKey().range(), range);
          smallest = excess.isPresent() ? new Wider(keys, excess.get()) : smallest;
        }
      }
      return Optional.ofNullable(smallest);
    } finally {
      lock.unlock();
    }
  }

  /** Returns the part of a range before or after another one, if both share their other end. */
  private static Optional<KeyRange> excess(KeyRange wider, KeyRange range) {
    Optional<KeyRange> excess = Optional.empty();
    if (Arrays.equals(wider.from(), range.from())) {
      excess = range.to().map(to -> new KeyRange(to, wider.to()));
    } else if (Arrays.equals(wider.to().orElse(null), range.to().orElse(null))) {
      excess = Optional.of(KeyRange.of(wider.from(), range.from()));
    }
    return excess.filter(part -> !part.isEmpty());
  }

  /** Adds the number of keys in a range at a revision, unless the range has very long bounds. */
  public void add(KeyRange range, long revision, Count count) {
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
