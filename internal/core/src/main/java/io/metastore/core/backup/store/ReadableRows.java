package io.metastore.core.backup.store;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageView;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Scan of a keyspace that goes on behind damage. A cursor ends at a damaged block, and does not say
 * where the block ends. So a range is read from both ends. What remains may have readable rows
 * between two damaged blocks, which a seek to a key near either end finds:
 *
 * <pre>
 *   … k/17 | damaged | k/32 … k/55 | damaged | k/70 …      seeks: k/2, k/3, k/4
 * </pre>
 *
 * <p>A damaged value in a blob file fails only the ranges that have its key. Bisection finds that
 * key.
 *
 * <p>Belongs to one thread.
 */
final class ReadableRows {
  /** Seeks vary at most this many bytes of a key. */
  private static final int DEPTH_MAX = 256;

  /** Receiver of rows. */
  @FunctionalInterface
  interface Visitor {
    void row(byte[] key, byte[] value) throws IOException;
  }

  private final StorageView view;
  private final Keyspace keyspace;
  private final Visitor visitor;
  private final List<KeyRange> gaps = new ArrayList<>();

  private ReadableRows(StorageView view, Keyspace keyspace, Visitor visitor) {
    this.view = view;
    this.keyspace = keyspace;
    this.visitor = visitor;
  }

  /** Visits each readable row once, in any order. Returns the unreadable ranges. */
  static List<KeyRange> scan(StorageView view, Keyspace keyspace, Visitor visitor)
      throws IOException {
    ReadableRows rows = new ReadableRows(view, keyspace, visitor);
    Deque<KeyRange> left = new ArrayDeque<>(List.of(KeyRange.all()));
    while (!left.isEmpty()) {
      Optional<KeyRange> rest = rows.read(left.pop(), ScanDirection.FORWARD);
      if (rest.isPresent() && !rows.skipValue(rest.get(), left)) {
        rows.read(rest.get(), ScanDirection.BACKWARD).ifPresent(range -> rows.split(range, left));
      }
    }
    return rows.gaps;
  }

  /** Reads a range up to its first damage, and returns the rest; empty if there is none. */
  private Optional<KeyRange> read(KeyRange range, ScanDirection direction) throws IOException {
    KeyRange rest = range;
    boolean visiting = false;
    try (Cursor rows = view.scan(keyspace, range, direction)) {
      while (rows.next()) {
        byte[] key = rows.key();
        byte[] value = rows.value();
        visiting = true;
        visitor.row(key, value);
        visiting = false;
        rest =
            direction == ScanDirection.FORWARD
                ? new KeyRange(after(key), range.to())
                : KeyRange.of(range.from(), key);
      }
      return Optional.empty();
    } catch (StorageException e) {
      if (visiting) {
        throw e;
      }
      return Optional.of(rest).filter(unread -> !unread.isEmpty());
    }
  }

  /** Returns true if a gap is a single key, which exists. */
  static boolean isOneKey(KeyRange gap) {
    return gap.to().filter(to -> Arrays.equals(to, after(gap.from()))).isPresent();
  }

  /** Splits a range at its first damage and returns true, if that has hit only one key. */
  private boolean skipValue(KeyRange range, Deque<KeyRange> left) {
    byte[] key = firstFailure(range.from());
    byte[] next = after(key);
    if (!range.contains(key) || !fails(key, next) || fails(next, after(next))) {
      return false;
    }
    gaps.add(KeyRange.of(key, next));
    left.push(new KeyRange(next, range.to()));
    left.push(KeyRange.of(range.from(), key));
    return true;
  }

  /** Returns the first key that a range must include to fail, or the beginning of that key. */
  private byte[] firstFailure(byte[] from) {
    byte[] key = {};
    while (key.length < DEPTH_MAX && !fails(from, after(key))) {
      key = after(key);
      for (int bit = 1 << (Byte.SIZE - 1); bit > 0; bit >>= 1) {
        byte[] higher = key.clone();
        higher[key.length - 1] |= (byte) bit;
        if (!fails(from, higher)) {
          key = higher;
        }
      }
    }
    return key;
  }

  private boolean fails(byte[] from, byte[] to) {
    try {
      var _ = Arrays.compareUnsigned(from, to) < 0 && readsRow(KeyRange.of(from, to));
      return false;
    } catch (StorageException damaged) {
      return true;
    }
  }

  /** Splits a range whose ends are both unreadable at a readable row, or records it as a gap. */
  private void split(KeyRange range, Deque<KeyRange> left) {
    Optional<byte[]> readable =
        Stream.concat(Stream.of(range.from()), range.to().stream())
            .flatMap(ReadableRows::neighbours)
            .filter(key -> range.contains(key) && hasRow(new KeyRange(key, range.to())))
            .findFirst();
    if (readable.isPresent()) {
      left.push(new KeyRange(readable.get(), range.to()));
      left.push(KeyRange.of(range.from(), readable.get()));
    } else {
      gaps.add(range);
    }
  }

  /** Returns each prefix of a key with each further byte, the shortest first. */
  private static Stream<byte[]> neighbours(byte[] key) {
    return IntStream.range(0, Math.clamp(key.length, 1, DEPTH_MAX) << Byte.SIZE)
        .mapToObj(
            step -> {
              byte[] other = Arrays.copyOf(key, (step >> Byte.SIZE) + 1);
              other[other.length - 1] = (byte) step;
              return other;
            });
  }

  private boolean hasRow(KeyRange range) {
    try {
      return readsRow(range);
    } catch (StorageException damaged) {
      return false;
    }
  }

  private boolean readsRow(KeyRange range) {
    try (Cursor rows = view.scan(keyspace, range, ScanDirection.FORWARD)) {
      if (!rows.next()) {
        return false;
      }
      var _ = rows.value();
      return true;
    }
  }

  private static byte[] after(byte[] key) {
    return Arrays.copyOf(key, key.length + 1);
  }
}
