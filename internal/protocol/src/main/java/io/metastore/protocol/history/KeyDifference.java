package io.metastore.protocol.history;

import io.metastore.api.Bytes;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import java.util.Iterator;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Key that exists at only one of two revisions, or has another value at each. Immutable.
 *
 * @param before the entry at the first revision; empty if the key did not exist
 * @param after the entry at the second revision; empty if the key did not exist
 */
public record KeyDifference(Bytes key, Optional<KeyValue> before, Optional<KeyValue> after) {
  /** Kind of a difference, on the way from the first revision to the second. */
  public enum Kind {
    /** The key exists only at the second revision. */
    ADDED,
    /** The key has another value. */
    CHANGED,
    /** The key exists only at the first revision. */
    REMOVED
  }

  /** Returns the kind of this difference. */
  public Kind kind() {
    if (before.isEmpty()) {
      return Kind.ADDED;
    }
    return after.isEmpty() ? Kind.REMOVED : Kind.CHANGED;
  }

  /**
   * Returns the differences in key order. The stream reads the keys at both revisions in pages
   * while it is consumed, and needs no close. It throws if a revision is compacted or does not
   * exist.
   *
   * @param from the first revision; it may be the later one. 0 for the current revision
   * @param to the second revision; 0 for the current one
   */
  public static Stream<KeyDifference> between(Metastore store, Keys keys, long from, long to) {
    return between(store.stream(Range.of(keys).at(from)), store.stream(Range.of(keys).at(to)));
  }

  /** Returns the differences between two sequences in key order. Only keys and values count. */
  static Stream<KeyDifference> between(Stream<KeyValue> from, Stream<KeyValue> to) {
    return StreamSupport.stream(new Merge(from.iterator(), to.iterator()), false);
  }

  /** Merge of two scans in key order. */
  private static final class Merge extends Spliterators.AbstractSpliterator<KeyDifference> {
    private final Iterator<KeyValue> first;
    private final Iterator<KeyValue> second;
    // Entries that are read and not yet compared.
    private @Nullable KeyValue left;
    private @Nullable KeyValue right;

    Merge(Iterator<KeyValue> first, Iterator<KeyValue> second) {
      super(Long.MAX_VALUE, Spliterator.ORDERED | Spliterator.NONNULL);
      this.first = first;
      this.second = second;
    }

    @Override
    public boolean tryAdvance(Consumer<? super KeyDifference> action) {
      while (true) {
        KeyValue before = left == null && first.hasNext() ? first.next() : left;
        KeyValue after = right == null && second.hasNext() ? second.next() : right;
        left = null;
        right = null;
        if (before != null && after != null) {
          int order = before.key().compareTo(after.key());
          if (order < 0) {
            right = after;
            after = null;
          } else if (order > 0) {
            left = before;
            before = null;
          } else if (before.value().equals(after.value())) {
            continue;
          }
        }
        KeyValue either = before != null ? before : after;
        if (either == null) {
          return false;
        }
        action.accept(
            new KeyDifference(
                either.key(), Optional.ofNullable(before), Optional.ofNullable(after)));
        return true;
      }
    }
  }
}
