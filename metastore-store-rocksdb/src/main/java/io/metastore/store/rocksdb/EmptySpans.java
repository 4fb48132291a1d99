package io.metastore.store.rocksdb;

import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.WriteBatch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Spans of CURRENT that have no key, so that a scan can begin after them. RocksDB steps over each
 * deleted key until a merge has removed it, and a queue has thousands of them before its first key.
 *
 * <p><b>A span has no key after any commit from its {@code since} on.</b> A put ends the span
 * before the put is visible. A slow seek extends the span up to the key that it has found, but not
 * beyond a key that its view may lack:
 *
 * <pre>
 *   a slow seek from a finds k          span [a, a)   from now on, the lowest put is noted
 *   put m, delete k, put p, delete m    span [a, a)   the lowest put is m
 *   a slow seek from a finds p          span [a, m)   the lowest put is noted anew
 *   a slow seek from m finds p          span [a, p)
 *   put c                               span [a, c)
 * </pre>
 *
 * <p>Thread-safe. One thread commits.
 */
final class EmptySpans {
  /** Time in which a seek passes about a hundred deleted keys. */
  static final long SLOW_SEEK_NANOS = 20_000;

  /** Each put is compared with all spans. */
  private static final int SPANS_MAX = 16;

  /** A longer end is cut, which only shortens its span. */
  private static final int BOUND_BYTES_MAX = 1024;

  private static final byte[] NO_END = new byte[BOUND_BYTES_MAX];

  static {
    Arrays.fill(NO_END, (byte) 0xFF);
  }

  /** Limits of the number of commits that a view contains. They differ if one was under way. */
  record Moment(long atLeast, long atMost) {}

  private static final class Span {
    private final byte[] from;
    private byte[] to;
    private long since;
    // No commit after the one with the number noted has put a key into [from, lowestPut).
    private byte[] lowestPut = NO_END;
    private long noted;

    Span(byte[] from, long noted) {
      this.from = from;
      this.to = from;
      this.noted = noted;
    }
  }

  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by lock, like the fields of the spans. The most recently used span is last.
  private final List<Span> spans = new ArrayList<>();
  // Numbers of commits. The first is written under the lock.
  private volatile long begun;
  private volatile long ended;

  private final WriteBatch.Visitor puts =
      new WriteBatch.Visitor() {
        @Override
        public void put(Keyspace keyspace, byte[] key, byte[] value) {
          if (keyspace == Keyspace.CURRENT) {
            notePut(key);
          }
        }

        @Override
        public void delete(Keyspace keyspace, byte[] key) {}
      };

  /** Called before a batch is written. */
  void beginCommit(WriteBatch batch) {
    lock.lock();
    try {
      begun = ended + 1;
      if (!spans.isEmpty()) {
        batch.forEach(puts);
      }
    } finally {
      lock.unlock();
    }
  }

  private void notePut(byte[] key) {
    for (Span span : spans) {
      if (Arrays.compareUnsigned(key, span.from) >= 0) {
        span.to = lower(span.to, key);
        span.lowestPut = lower(span.lowestPut, key);
      }
    }
  }

  /** Called when the batch is written, or has failed. */
  void endCommit() {
    ended = begun;
  }

  /** Called before a view is taken. The result is for {@link #moment}. */
  long commits() {
    return ended;
  }

  /** Called after a view is taken. */
  Moment moment(long commitsBefore) {
    return new Moment(commitsBefore, begun);
  }

  /** Returns a range that has the same keys in a view, and may begin later. */
  KeyRange narrow(KeyRange range, Moment view) {
    lock.lock();
    try {
      Span span = find(range.from());
      return span != null && view.atLeast() >= span.since
          ? new KeyRange(span.to, range.to())
          : range;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Called when a seek to the beginning of a range was slow.
   *
   * @param first the range's first key in the view; null if it has none
   */
  void learn(KeyRange range, byte @Nullable [] first, Moment view) {
    if (range.from().length > BOUND_BYTES_MAX) {
      return;
    }
    lock.lock();
    try {
      Span span = find(range.from());
      if (span == null) {
        if (spans.size() == SPANS_MAX) {
          spans.removeFirst();
        }
        spans.add(new Span(range.from().clone(), begun));
      } else if (view.atLeast() >= Math.max(span.since, span.noted)) {
        byte[] end = lower(span.lowestPut, first == null ? range.to().orElse(NO_END) : first);
        if (Arrays.compareUnsigned(end, span.to) > 0) {
          span.to = end;
          span.since = view.atMost();
        }
        span.lowestPut = NO_END;
        span.noted = begun;
      }
    } finally {
      lock.unlock();
    }
  }

  /** Returns the span that has a key or ends at it, and reaches furthest; null if there is none. */
  private @Nullable Span find(byte[] key) {
    Span found = null;
    for (Span span : spans) {
      if (Arrays.compareUnsigned(span.from, key) <= 0
          && Arrays.compareUnsigned(span.to, found == null ? key : found.to) >= 0) {
        found = span;
      }
    }
    if (found != null) {
      spans.remove(found);
      spans.add(found);
    }
    return found;
  }

  /** Returns the lower of a bound and a key, as a bound. */
  private static byte[] lower(byte[] bound, byte[] key) {
    return Arrays.compareUnsigned(bound, key) <= 0
        ? bound
        : Arrays.copyOf(key, Math.min(key.length, BOUND_BYTES_MAX));
  }
}
