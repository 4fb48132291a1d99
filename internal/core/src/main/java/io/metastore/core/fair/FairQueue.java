package io.metastore.core.fair;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SequencedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Queue that serves the user who has had the least work. The callers of a user share its part in
 * the same way, and so do the connections of a caller. A caller without a user counts like a user.
 * The items of one connection keep their order. Not thread-safe.
 *
 * <p>This is weighted fair queueing (Demers, Keshav and Shenker, 1989) on each level. A clock shows
 * the work that each caller would have had with equal shares. A newcomer starts at the clock, so
 * nobody saves up. The item that would end first is next:
 *
 * <pre>
 *   caller   has had      next item costs   would end at
 *   a        100          100               200
 *   b          0          100               100
 *   c, new    50 (clock)    1                51            order: c, b, a
 * </pre>
 */
public final class FairQueue<T> {
  /** Position of an item in the queue. */
  public static final class Waiter<T> {
    private final Party<T> connection;
    private final T item;
    private final long cost;

    private Waiter(Party<T> connection, T item, long cost) {
      this.connection = connection;
      this.item = item;
      this.cost = cost;
    }

    /** Returns the item. */
    public T item() {
      return item;
    }
  }

  /** Number and cost of waiting items. */
  public record Queued(int count, long cost) {}

  /** Node of a tree, whose levels are users, callers and connections. A connection has items. */
  private static final class Party<T> implements Comparable<Party<T>> {
    private final @Nullable Party<T> parent;
    private final Object name;
    private final Map<Object, Party<T>> children = new HashMap<>();
    private final NavigableSet<Party<T>> waiting = new TreeSet<>();
    // Children without items, until the clock has reached the work that they have had.
    private final NavigableSet<Party<T>> resting = new TreeSet<>();
    private final SequencedSet<Waiter<T>> items = new LinkedHashSet<>();
    private int count;
    private long cost;
    private double clock;
    private double work;
    private double end;
    private long arrival;

    Party(@Nullable Party<T> parent, Object name) {
      this.parent = parent;
      this.name = name;
      this.work = parent == null ? 0 : parent.clock;
    }

    Party<T> child(Object named) {
      return children.computeIfAbsent(named, absent -> new Party<>(this, named));
    }

    Waiter<T> first() {
      return items.isEmpty() ? waiting.first().first() : items.getFirst();
    }

    @Nullable Waiter<T> first(Predicate<T> eligible) {
      if (!items.isEmpty()) {
        return eligible.test(items.getFirst().item) ? items.getFirst() : null;
      }
      for (Party<T> child : waiting) {
        Waiter<T> found = child.first(eligible);
        if (found != null) {
          return found;
        }
      }
      return null;
    }

    Stream<Waiter<T>> all() {
      return Stream.concat(items.stream(), waiting.stream().flatMap(Party::all));
    }

    @Override
    public int compareTo(Party<T> other) {
      return end != other.end
          ? Double.compare(end, other.end)
          : Long.compare(arrival, other.arrival);
    }
  }

  private final Party<T> root = new Party<>(null, "");
  private long arrivals;

  /** Adds an item with its expected cost, which is positive. */
  public Waiter<T> add(Flow flow, T item, long cost) {
    Waiter<T> waiter = new Waiter<>(connection(flow), item, cost);
    waiter.connection.items.add(waiter);
    update(waiter.connection, 1, cost, 0);
    return waiter;
  }

  /** Returns the next item; null if none waits. */
  public @Nullable Waiter<T> peek() {
    return isEmpty() ? null : root.first();
  }

  /** Returns the next item that is the first of its connection and eligible; null if none is. */
  public @Nullable Waiter<T> peek(Predicate<T> eligible) {
    return root.first(eligible);
  }

  /** Removes an item, and charges its expected cost. Returns false if it does not wait. */
  public boolean take(Waiter<T> waiter) {
    boolean waited = waiter.connection.items.remove(waiter);
    if (waited) {
      update(waiter.connection, -1, -waiter.cost, waiter.cost);
    }
    return waited;
  }

  /** Charges work that was measured after its item was taken. */
  public void charge(Flow flow, long work) {
    if (!isEmpty()) {
      update(connection(flow), 0, 0, work);
    }
  }

  private Party<T> connection(Flow flow) {
    Party<T> above = flow.user() == null ? root : root.child(flow.user());
    return above.child(flow.caller()).child(flow.connection());
  }

  /** Changes a party and its parents, and moves each to its new position. */
  private void update(Party<T> party, int count, long cost, long work) {
    boolean waited = party.count > 0;
    party.count += count;
    party.cost += cost;
    Party<T> parent = party.parent;
    if (parent == null) {
      return;
    }
    (waited ? parent.waiting : parent.resting).remove(party);
    party.work += (double) work;
    party.end = party.work + (party.count > 0 ? (double) party.first().cost : 0);
    party.arrival = waited && work == 0 ? party.arrival : ++arrivals;
    (party.count > 0 ? parent.waiting : parent.resting).add(party);

    parent.clock += (double) work / (parent.waiting.size() + (party.count > 0 ? 0 : 1));
    if (work > 0 && !parent.waiting.isEmpty()) {
      // Parties that have left did not use their shares.
      parent.clock = Math.max(parent.clock, parent.waiting.first().work);
    }
    while (!parent.resting.isEmpty()
        && (parent.waiting.isEmpty() || parent.resting.first().work <= parent.clock)) {
      parent.children.remove(parent.resting.removeFirst().name);
    }
    update(parent, count, cost, work);
  }

  /** Returns true if no item waits. */
  public boolean isEmpty() {
    return root.count == 0;
  }

  /** Returns what waits in all. */
  public Queued queued() {
    return at();
  }

  /** Returns what waits of a flow's user, or of its caller if it has no user. */
  public Queued ofUser(Flow flow) {
    return at(flow.userOrCaller());
  }

  /** Returns what waits of a flow's caller. */
  public Queued ofCaller(Flow flow) {
    return at(flow.user(), flow.caller());
  }

  /** Returns what waits of a flow. */
  public Queued ofConnection(Flow flow) {
    return at(flow.user(), flow.caller(), flow.connection());
  }

  private Queued at(@Nullable Object... path) {
    Party<T> party = root;
    for (Object name : path) {
      party = name == null ? party : party.children.get(name);
      if (party == null) {
        return new Queued(0, 0);
      }
    }
    return new Queued(party.count, party.cost);
  }

  /** Returns a copy of all items. */
  public List<T> items() {
    return root.all().map(Waiter::item).toList();
  }
}
