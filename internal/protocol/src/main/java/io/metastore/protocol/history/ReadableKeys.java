package io.metastore.protocol.history;

import io.metastore.api.Bytes;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.RangeResult;
import io.metastore.core.message.KeyInterval;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Keys of a prefix that a client may read, at one revision.
 *
 * <pre>
 *   may read [app/a, app/c) and [db/, db0)     prefix app/b   →   [app/b, app/c)
 *                                              no prefix      →   both
 * </pre>
 *
 * @param parts ranges in key order, which do not overlap
 */
public record ReadableKeys(List<Keys> parts, long revision) {
  private static final Bytes ZERO = Bytes.copyOf(new byte[] {0});

  /** Returns the parts of sorted intervals that lie within a prefix. */
  public static List<Keys> within(List<KeyInterval> intervals, Bytes prefix) {
    Keys wanted = Keys.prefix(prefix);
    List<Keys> parts = new ArrayList<>();
    for (KeyInterval interval : intervals) {
      Bytes from = Bytes.copyOf(interval.getKey().toByteArray());
      cut(wanted, from, Bytes.copyOf(interval.getEnd().toByteArray())).ifPresent(parts::add);
    }
    return parts;
  }

  /** Returns the part of a range from one key up to another, which is empty for no end. */
  private static Optional<Keys> cut(Keys keys, Bytes from, Bytes to) {
    Bytes start = Stream.of(first(keys), from).max(Bytes::compareTo).orElseThrow();
    Optional<Bytes> end =
        Stream.of(end(keys), to).filter(bound -> !bound.isEmpty()).min(Bytes::compareTo);
    return end.isEmpty()
        ? Optional.of(new Keys.From(start))
        : end.filter(bound -> start.compareTo(bound) < 0)
            .map(bound -> new Keys.Between(start, bound));
  }

  /** Returns the smallest key that a range may have. */
  public static Bytes first(Keys keys) {
    return switch (keys) {
      case Keys.One one -> one.key();
      case Keys.Between between -> between.from();
      case Keys.From from -> from.from().isEmpty() ? ZERO : from.from();
    };
  }

  /** Returns those of the keys that begin with a longer prefix. */
  public ReadableKeys below(Bytes prefix) {
    return between(prefix, end(Keys.prefix(prefix)));
  }

  /** Returns the first key after a range; empty if it has no end. */
  private static Bytes end(Keys keys) {
    return keys instanceof Keys.Between between ? between.to() : Bytes.EMPTY;
  }

  /** Returns those of the keys that are greater than a key; all if it is empty. */
  public ReadableKeys after(Bytes key) {
    return between(key.concat(ZERO), Bytes.EMPTY);
  }

  /** Returns those of the keys from one key up to another, which is empty for no end. */
  private ReadableKeys between(Bytes from, Bytes to) {
    return new ReadableKeys(
        parts.stream().flatMap(part -> cut(part, from, to).stream()).toList(), revision);
  }

  /** Returns a page of the children of a prefix, as if the store had only these keys. */
  public KeyTree tree(Function<Range, RangeResult> reader, Bytes prefix, Bytes from, int limit) {
    return KeyTree.readBy(range -> read(reader, range), prefix, from, revision, limit);
  }

  /** Reads the parts of a range with a limit, and joins the results. */
  private RangeResult read(Function<Range, RangeResult> reader, Range range) {
    List<KeyValue> entries = new ArrayList<>();
    long count = 0;
    for (Keys part : between(first(range.keys()), end(range.keys())).parts) {
      long left = range.limit() - entries.size();
      Range own = range.keys(part).at(revision);
      RangeResult found = reader.apply(left == 0 ? own.countOnly() : own.limit(left));
      entries.addAll(found.entries());
      count += found.count();
    }
    return new RangeResult(revision, entries, count > entries.size(), count);
  }

  /** Returns true if these are all keys with a prefix. */
  public boolean isAllOf(Bytes prefix) {
    Keys all = Keys.prefix(prefix);
    return parts.size() == 1
        && first(parts.getFirst()).equals(first(all))
        && end(parts.getFirst()).equals(end(all));
  }

  /** Returns the number of the keys. */
  public long count(Metastore store) {
    return parts.stream()
        .mapToLong(part -> store.range(Range.of(part).countOnly().at(revision)).count())
        .sum();
  }

  /**
   * Passes the keys to a visitor in order, until it returns false.
   *
   * @param options adds to the read of each part, such as {@link Range#keysOnly}
   * @return false if the visitor has ended the scan
   */
  public boolean scan(Metastore store, UnaryOperator<Range> options, Predicate<KeyValue> visitor) {
    for (Keys part : parts) {
      try (Stream<KeyValue> entries = store.stream(options.apply(Range.of(part).at(revision)))) {
        for (Iterator<KeyValue> each = entries.iterator(); each.hasNext(); ) {
          if (!visitor.test(each.next())) {
            return false;
          }
        }
      }
    }
    return true;
  }
}
