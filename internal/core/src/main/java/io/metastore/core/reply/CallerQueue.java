package io.metastore.core.reply;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Queue in which callers take turns, however many items each of them has. The items of one caller
 * keep their order. Not thread-safe.
 */
public final class CallerQueue<T> {
  private final Function<T, Object> callerOf;
  private final SequencedMap<Object, SequencedSet<T>> callers = new LinkedHashMap<>();

  /** Creates a queue. The caller of an item must not change while the item waits. */
  public CallerQueue(Function<T, Object> callerOf) {
    this.callerOf = callerOf;
  }

  /** Adds an item, unless it waits already. */
  public void add(T item) {
    itemsBeside(item).add(item);
  }

  /** Adds an item before all others. */
  void addFirst(T item) {
    SequencedSet<T> items = itemsBeside(item);
    items.addFirst(item);
    callers.putFirst(callerOf.apply(item), items);
  }

  private SequencedSet<T> itemsBeside(T item) {
    return callers.computeIfAbsent(callerOf.apply(item), caller -> new LinkedHashSet<>());
  }

  /** Returns the first item of the first caller whose first item is eligible; null if none is. */
  public @Nullable T peek(Predicate<T> eligible) {
    return callers.values().stream()
        .map(SequencedSet::getFirst)
        .filter(eligible)
        .findFirst()
        .orElse(null);
  }

  /** Removes an item, and moves its caller to the end. Returns false if the item did not wait. */
  public boolean remove(T item) {
    Object caller = callerOf.apply(item);
    SequencedSet<T> items = callers.get(caller);
    if (items == null || !items.remove(item)) {
      return false;
    }
    callers.remove(caller);
    if (!items.isEmpty()) {
      callers.put(caller, items);
    }
    return true;
  }

  /** Returns true if no item waits. */
  public boolean isEmpty() {
    return callers.isEmpty();
  }

  List<T> all() {
    return callers.values().stream().flatMap(SequencedSet::stream).toList();
  }
}
