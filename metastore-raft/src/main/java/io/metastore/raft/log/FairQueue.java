package io.metastore.raft.log;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * Queue in which the owners of the elements take turns (ADR 84). The elements of one owner keep
 * their order. Not thread-safe.
 */
final class FairQueue<T> {
  /** Bytes of a batch for one owner while the queue is shared, unless its one element is larger. */
  static final long SHARE_BYTES = 128 << 10;

  /** An owner with no more waiting bytes needs a short wait rather than a high rate. */
  private static final long LIGHT_BYTES_MAX = 16 << 10;

  /** Number of batches for which the queue is shared after a light owner has met another one. */
  static final int SHARED_BATCHES = 64;

  /** Elements of one owner; never empty between calls. */
  private final class Flow {
    private final Object owner;
    private final Deque<T> elements = new ArrayDeque<>();
    private long flowBytes;
    private long takenBytes;
    private long takenInBatch;

    Flow(Object owner) {
      this.owner = owner;
    }
  }

  private final ToLongFunction<T> size;
  private final Map<Object, Flow> flows = new HashMap<>();
  private final Deque<Flow> turns = new ArrayDeque<>();
  private long batches;
  private long sharedUntilBatch;
  private int count;
  private long bytes;

  FairQueue(ToLongFunction<T> size) {
    this.size = size;
  }

  void add(Object owner, T element) {
    Flow flow = flows.get(owner);
    if (flow == null) {
      flow = new Flow(owner);
      flows.put(owner, flow);
      turns.add(flow);
    }
    long added = size.applyAsLong(element);
    if (flows.size() > 1 && flow.flowBytes + added <= LIGHT_BYTES_MAX) {
      sharedUntilBatch = batches + SHARED_BATCHES;
    }
    flow.elements.add(element);
    flow.flowBytes += added;
    count++;
    bytes += added;
  }

  /**
   * Returns true if one more element fits. When others have filled the queue, an owner still gets
   * an equal share, until the queue has twice its limits. Any element fits into an empty queue.
   */
  boolean hasRoom(Object owner, long moreBytes, int countMax, long bytesMax) {
    if (count == 0 || (count < countMax && bytes + moreBytes <= bytesMax)) {
      return true;
    }
    Flow flow = flows.get(owner);
    boolean withinShare =
        flow == null
            || (flow.elements.size() < countMax / flows.size()
                && flow.flowBytes + moreBytes <= bytesMax / flows.size());
    return withinShare && count / 2 < countMax && (bytes + moreBytes) / 2 <= bytesMax;
  }

  /**
   * Takes one element of each owner in turn, up to the limits. The first element may have any size.
   * Smaller elements pass one that does not fit, and its owner is first next time.
   */
  List<T> take(int countMax, long bytesMax) {
    List<T> taken = new ArrayList<>(Math.min(count, countMax));
    List<Flow> passed = new ArrayList<>();
    long room = bytesMax;
    long share = isShared() ? SHARE_BYTES : bytesMax;
    batches++;
    while (!turns.isEmpty() && taken.size() < countMax) {
      Flow flow = turns.removeFirst();
      long next = nextBytes(flow);
      long own = flow.takenInBatch == batches ? flow.takenBytes : 0;
      if ((next > room && !taken.isEmpty()) || (own > 0 && own + next > share)) {
        passed.add(flow);
        continue;
      }
      flow.takenInBatch = batches;
      flow.takenBytes = own + next;
      taken.add(flow.elements.removeFirst());
      room -= next;
      flow.flowBytes -= next;
      bytes -= next;
      if (flow.elements.isEmpty()) {
        flows.remove(flow.owner);
      } else {
        turns.addLast(flow);
      }
    }
    if (room < 0) {
      // Nothing could join this element, so those that can share a batch get the next one.
      passed.sort(Comparator.comparing((Flow flow) -> nextBytes(flow) > bytesMax));
    }
    passed.reversed().forEach(turns::addFirst);
    count -= taken.size();
    return taken;
  }

  private long nextBytes(Flow flow) {
    return size.applyAsLong(flow.elements.getFirst());
  }

  /**
   * Returns true if a light owner has lately waited beside others, so that batches should be short.
   */
  boolean isShared() {
    return batches < sharedUntilBatch;
  }

  /** Removes and returns all elements. */
  List<T> drain() {
    List<T> all = elements();
    flows.clear();
    turns.clear();
    count = 0;
    bytes = 0;
    return all;
  }

  boolean isEmpty() {
    return count == 0;
  }

  long bytes() {
    return bytes;
  }

  /** Returns a copy of all elements. */
  List<T> elements() {
    List<T> all = new ArrayList<>(count);
    turns.forEach(flow -> all.addAll(flow.elements));
    return all;
  }
}
