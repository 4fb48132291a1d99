package io.metastore.core.watch;

import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Subscribers of one key or range. It is a node of {@link SubscriberIndex}. */
final class SubscriberGroup {
  final byte[] from;
  // The end of a range, which it excludes. For a single key, that key.
  final byte[] to;
  final int priority = ThreadLocalRandom.current().nextInt();
  @Nullable SubscriberGroup left;
  @Nullable SubscriberGroup right;
  // The largest end in this subtree.
  byte[] toMax;
  private @Nullable Subscriber head;

  SubscriberGroup(byte[] from, byte[] to) {
    this.from = from;
    this.to = to;
    this.toMax = to;
  }

  void add(Subscriber subscriber) {
    Subscriber first = head;
    subscriber.group = this;
    subscriber.after = first;
    if (first != null) {
      first.before = subscriber;
    }
    head = subscriber;
  }

  /** Removes a subscriber. Returns true if none is left. */
  boolean remove(Subscriber subscriber) {
    Subscriber before = subscriber.before;
    Subscriber after = subscriber.after;
    if (before == null) {
      head = after;
    } else {
      before.after = after;
    }
    if (after != null) {
      after.before = before;
    }
    subscriber.group = null;
    subscriber.before = null;
    subscriber.after = null;
    return head == null;
  }

  void forEach(Consumer<Subscriber> consumer) {
    for (Subscriber s = head; s != null; s = s.after) {
      consumer.accept(s);
    }
  }
}
