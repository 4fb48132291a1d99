package io.metastore.api.recipe;

import io.metastore.api.Bytes;
import io.metastore.api.Delete;
import io.metastore.api.Keys;
import io.metastore.api.Operation;
import io.metastore.api.Put;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The writes of one run of a transaction, of which the last one counts for each key. All keys are
 * whole keys. Not thread-safe.
 */
final class WriteSet {
  private static final Bytes ZERO = Bytes.of("\0");

  /**
   * Range of keys.
   *
   * @param to excluded; null without an upper bound
   */
  private record Interval(Bytes from, @Nullable Bytes to) {
    static Interval of(Keys keys) {
      return switch (keys) {
        case Keys.One(Bytes key) -> new Interval(key, key.concat(ZERO));
        case Keys.From(Bytes from) -> new Interval(from.isEmpty() ? ZERO : from, null);
        case Keys.Between(Bytes from, Bytes to) -> new Interval(from.isEmpty() ? ZERO : from, to);
      };
    }

    boolean endsAfter(Bytes key) {
      return to == null || key.compareTo(to) < 0;
    }

    boolean isEmpty() {
      return !endsAfter(from);
    }

    Interval union(Interval other) {
      return new Interval(
          from.compareTo(other.from) <= 0 ? from : other.from,
          to == null || !other.endsAfter(to) ? to : other.to);
    }

    /** Returns a view of the entries whose keys are in this interval. */
    <V> Map<Bytes, V> within(NavigableMap<Bytes, V> map) {
      return to == null ? map.tailMap(from) : map.subMap(from, isEmpty() ? from : to);
    }

    void addDeletion(List<Operation> operations) {
      if (!isEmpty()) {
        operations.add(Delete.of(to == null ? new Keys.From(from) : new Keys.Between(from, to)));
      }
    }
  }

  // Empty for a deletion. Each put has a value, and is later than a deleted range around it.
  private final NavigableMap<Bytes, Optional<Put>> keys = new TreeMap<>();
  // Disjoint, by their first keys.
  private final NavigableMap<Bytes, Interval> deleted = new TreeMap<>();

  void put(Put put) {
    keys.put(put.key(), Optional.of(put));
  }

  void delete(Keys selected) {
    Interval range = Interval.of(selected);
    if (selected instanceof Keys.One(Bytes key)) {
      keys.put(key, Optional.empty());
    } else if (!range.isEmpty()) {
      range.within(keys).clear();
      range = deletedAround(range.from()).map(range::union).orElse(range);
      Map<Bytes, Interval> met = range.within(deleted);
      range = met.values().stream().reduce(range, Interval::union);
      met.clear();
      deleted.put(range.from(), range);
    }
  }

  private Optional<Interval> deletedAround(Bytes key) {
    return Optional.ofNullable(deleted.floorEntry(key))
        .map(Map.Entry::getValue)
        .filter(range -> range.endsAfter(key));
  }

  boolean isEmpty() {
    return keys.isEmpty() && deleted.isEmpty();
  }

  /** Returns true if a key is put or deleted. */
  boolean changes(Bytes key) {
    return keys.containsKey(key) || deletedAround(key).isPresent();
  }

  /** Returns the put of a key; empty if the key is deleted or unchanged. */
  Optional<Put> putOf(Bytes key) {
    return keys.getOrDefault(key, Optional.empty());
  }

  List<Put> putsIn(Keys selected) {
    return Interval.of(selected).within(keys).values().stream().flatMap(Optional::stream).toList();
  }

  /** Returns the writes of the commit. A request must not put a key that it deletes too. */
  List<Operation> operations() {
    List<Operation> operations = new ArrayList<>();
    for (Interval range : deleted.values()) {
      Bytes from = range.from();
      for (Bytes key : range.within(keys).keySet()) {
        new Interval(from, key).addDeletion(operations);
        from = key.concat(ZERO);
      }
      new Interval(from, range.to()).addDeletion(operations);
    }
    keys.forEach((key, put) -> operations.add(put.isPresent() ? put.get() : Delete.of(key)));
    return operations;
  }
}
