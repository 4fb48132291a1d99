package io.metastore.support.model;

import io.metastore.support.model.Command.Filter;
import io.metastore.support.model.Command.Order;
import io.metastore.support.model.Command.Range;
import io.metastore.support.model.Command.Target;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/**
 * Evaluation of a range over the keys of one revision, in the same steps as in etcd's code
 * (behaviours 17 to 27 of the contract; etcd {@code server/etcdserver/txn/range.go}). Keys that a
 * sort order leaves equal stay in the order of keys.
 */
final class Ranges {
  private Ranges() {}

  /**
   * Returns the answer to a range.
   *
   * @param keys all live keys, in order
   * @param revision the revision for the answer's header
   */
  static Answer.Found of(Range range, Collection<KeyState> keys, long revision) {
    List<KeyState> all = new ArrayList<>(keys);
    all.removeIf(key -> !range.keys().contains(key.key()));
    long count = all.size();
    if (range.fetch().countOnly()) {
      return new Answer.Found(revision, List.of(), false, count);
    }
    // Without a sort order and a filter, etcd fetches one key more than the limit, to know whether
    // there are more.
    if (range.limit() > 0 && !isOrdered(range) && range.filter().equals(Filter.NONE)) {
      all = first(all, Math.min(range.limit(), Long.MAX_VALUE - 1) + 1);
    }
    all.removeIf(key -> isOutside(key, range.filter()));
    Comparator<KeyState> order = comparator(range.sort().target());
    all.sort(range.sort().order() == Order.DESCEND ? order.reversed() : order);
    boolean more = range.limit() > 0 && all.size() > range.limit();
    if (more) {
      all = first(all, range.limit());
    }
    if (range.fetch().keysOnly()) {
      all.replaceAll(KeyState::withoutValue);
    }
    return new Answer.Found(revision, List.copyOf(all), more, count);
  }

  /**
   * Returns whether etcd fetches all keys because of the sort order. A target without an order does
   * not count here, although it sorts the fetched keys.
   */
  private static boolean isOrdered(Range range) {
    return switch (range.sort().order()) {
      case NONE -> false;
      case ASCEND -> range.sort().target() != Target.KEY;
      case DESCEND -> true;
    };
  }

  private static List<KeyState> first(List<KeyState> keys, long number) {
    return new ArrayList<>(keys.subList(0, (int) Math.min(keys.size(), number)));
  }

  private static boolean isOutside(KeyState key, Filter filter) {
    return (filter.maxMod() != 0 && key.mod() > filter.maxMod())
        || (filter.minMod() != 0 && key.mod() < filter.minMod())
        || (filter.maxCreate() != 0 && key.create() > filter.maxCreate())
        || (filter.minCreate() != 0 && key.create() < filter.minCreate());
  }

  private static Comparator<KeyState> comparator(Target target) {
    return switch (target) {
      case KEY -> Comparator.comparing(KeyState::key);
      case VERSION -> Comparator.comparingLong(KeyState::version);
      case CREATE -> Comparator.comparingLong(KeyState::create);
      case MOD -> Comparator.comparingLong(KeyState::mod);
      case VALUE -> Comparator.comparing(KeyState::value);
      case LEASE -> throw new IllegalArgumentException("a range has no order by lease");
    };
  }
}
