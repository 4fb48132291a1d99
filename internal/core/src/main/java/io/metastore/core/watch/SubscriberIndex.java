package io.metastore.core.watch;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Index of subscribers, for finding those of a key. Subscribers of the same key or range share a
 * group. The groups form an interval tree: a treap ordered by start and end, in which each node
 * knows the largest end in its subtree. A search skips subtrees that end before the key, and those
 * that start after it. For the key {@code c} and
 *
 * <pre>
 *            [b,d) max e                  visited: [b,d) hit
 *           /           \                          [a,b) skipped: its max is b
 *     [a,b) max b      [c,e) max e                 [c,e) hit
 * </pre>
 *
 * <p>Adding, removing and each hit cost the logarithm of the number of different ranges. Belongs to
 * one thread.
 */
final class SubscriberIndex {
  private @Nullable SubscriberGroup root;
  private int size;

  /** Returns the number of subscribers. */
  int size() {
    return size;
  }

  /** Adds a subscriber, which must not be in an index. Its range must not be empty. */
  void add(Subscriber subscriber) {
    if (subscriber.group != null) {
      throw new IllegalStateException("a subscriber is in an index already");
    }
    byte[] to = Objects.requireNonNullElse(subscriber.to(), subscriber.from());
    SubscriberGroup group = find(subscriber.from(), to);
    if (group == null) {
      group = new SubscriberGroup(subscriber.from(), to);
      root = insert(root, group);
    }
    group.add(subscriber);
    size++;
  }

  /** Removes a subscriber. Does nothing if it is in no index. */
  void remove(Subscriber subscriber) {
    SubscriberGroup group = subscriber.group;
    if (group == null) {
      return;
    }
    size--;
    if (group.remove(subscriber)) {
      root = delete(root, group);
    }
  }

  /** Removes all subscribers and passes them to a consumer. */
  void clear(Consumer<Subscriber> consumer) {
    List<Subscriber> all = new ArrayList<>(size);
    addTo(root, all);
    all.forEach(this::remove);
    all.forEach(consumer);
  }

  private static void addTo(@Nullable SubscriberGroup subtree, List<Subscriber> all) {
    for (SubscriberGroup node = subtree; node != null; node = node.right) {
      addTo(node.left, all);
      node.forEach(all::add);
    }
  }

  /** Passes every subscriber of a key to a consumer, which must not remove any. */
  void match(byte[] key, Consumer<Subscriber> consumer) {
    match(root, key, consumer);
  }

  private static void match(
      @Nullable SubscriberGroup subtree, byte[] key, Consumer<Subscriber> consumer) {
    SubscriberGroup node = subtree;
    while (node != null && compareToEnd(key, node.toMax) <= 0) {
      match(node.left, key, consumer);
      int toStart = Arrays.compareUnsigned(key, node.from);
      if (toStart < 0) {
        return;
      }
      if (toStart == 0 || compareToEnd(key, node.to) < 0) {
        node.forEach(consumer);
      }
      node = node.right;
    }
  }

  private static int compareToEnd(byte[] key, byte[] end) {
    return Subscriber.isOpen(end) ? -1 : Arrays.compareUnsigned(key, end);
  }

  private @Nullable SubscriberGroup find(byte[] from, byte[] to) {
    SubscriberGroup node = root;
    while (node != null) {
      int order = compare(from, to, node);
      if (order == 0) {
        return node;
      }
      node = order < 0 ? node.left : node.right;
    }
    return null;
  }

  private static int compare(byte[] from, byte[] to, SubscriberGroup node) {
    int byStart = Arrays.compareUnsigned(from, node.from);
    return byStart != 0 ? byStart : compareEnds(to, node.to);
  }

  private static int compareEnds(byte[] a, byte[] b) {
    if (Subscriber.isOpen(a) || Subscriber.isOpen(b)) {
      return Boolean.compare(Subscriber.isOpen(a), Subscriber.isOpen(b));
    }
    return Arrays.compareUnsigned(a, b);
  }

  private static SubscriberGroup insert(@Nullable SubscriberGroup subtree, SubscriberGroup added) {
    if (subtree == null) {
      return added;
    }
    if (compare(added.from, added.to, subtree) < 0) {
      SubscriberGroup left = insert(subtree.left, added);
      subtree.left = left;
      if (left.priority > subtree.priority) {
        subtree.left = left.right;
        left.right = subtree;
        update(subtree);
        return update(left);
      }
    } else {
      SubscriberGroup right = insert(subtree.right, added);
      subtree.right = right;
      if (right.priority > subtree.priority) {
        subtree.right = right.left;
        right.left = subtree;
        update(subtree);
        return update(right);
      }
    }
    return update(subtree);
  }

  private static @Nullable SubscriberGroup delete(
      @Nullable SubscriberGroup subtree, SubscriberGroup gone) {
    if (subtree == null) {
      throw new IllegalStateException("a range to remove is not in the tree");
    }
    if (subtree.equals(gone)) {
      return merge(subtree.left, subtree.right);
    }
    if (compare(gone.from, gone.to, subtree) < 0) {
      subtree.left = delete(subtree.left, gone);
    } else {
      subtree.right = delete(subtree.right, gone);
    }
    return update(subtree);
  }

  private static @Nullable SubscriberGroup merge(
      @Nullable SubscriberGroup low, @Nullable SubscriberGroup high) {
    if (low == null) {
      return high;
    }
    if (high == null) {
      return low;
    }
    if (low.priority > high.priority) {
      low.right = merge(low.right, high);
      return update(low);
    }
    high.left = merge(low, high.left);
    return update(high);
  }

  private static SubscriberGroup update(SubscriberGroup node) {
    byte[] max = node.to;
    SubscriberGroup left = node.left;
    if (left != null && compareEnds(left.toMax, max) > 0) {
      max = left.toMax;
    }
    SubscriberGroup right = node.right;
    if (right != null && compareEnds(right.toMax, max) > 0) {
      max = right.toMax;
    }
    node.toMax = max;
    return node;
  }
}
