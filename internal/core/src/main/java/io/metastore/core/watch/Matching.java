package io.metastore.core.watch;

import io.metastore.core.message.Event;
import io.metastore.core.mvcc.KeyEvent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Assignment of a batch of events to the subscribers that want them. Subscribers share the events,
 * so each is charged only its part of their size.
 *
 * <p>Belongs to one thread.
 */
final class Matching {
  /** Size of a buffer entry without its events. */
  private static final int ENTRY_BYTES = 64;

  /** Memory of an event's objects, beyond its encoded size. */
  private static final int EVENT_BYTES = 128;

  /** Memory of an event's place in the list of one subscriber. */
  private static final int REFERENCE_BYTES = 4;

  /** Size of the events at which a section ends: two sections fit into a stream's buffer. */
  static final int SECTION_BYTES = 2 << 20;

  /**
   * Size of one watcher's events at which a section ends. A response holds its memory until the
   * client has all of it, which takes two seconds at 1 Mbit/s.
   */
  private static final int RESPONSE_BYTES = 256 << 10;

  /** Number of changes at which a section ends, however few of them are wanted. */
  private static final int SECTION_CHANGES = 1 << 15;

  /** Largest number of revisions in a response, as in etcd. */
  private static final int RESPONSE_REVISIONS_MAX = 1000;

  private final SubscriberIndex index;
  private final List<Subscriber> touched = new ArrayList<>();
  private long bytes;
  private long wanted;
  private long taken;
  private long examined;
  private int eventsMax;

  Matching(SubscriberIndex index) {
    this.index = index;
  }

  /** Passes an event to all subscribers that want it. Must be called in the order of revisions. */
  void add(KeyEvent event) {
    long before = bytes;
    examined++;
    index.match(
        event.key(),
        subscriber -> {
          if (subscriber.wants(event)) {
            Event message = event.message(subscriber.wantsPrevious());
            taken++;
            // The larger message counts: the one with the previous record shares the new one.
            bytes = Math.max(bytes, before + message.getSerializedSize());
            int events = subscriber.take(message);
            eventsMax = Math.max(eventsMax, events);
            if (events == 1) {
              touched.add(subscriber);
            }
          }
        });
    wanted += bytes > before ? 1 : 0;
  }

  /** Returns the size of the events that at least one subscriber wanted, in bytes. */
  long bytes() {
    return bytes;
  }

  /** Returns the approximate size of the batch on the heap. */
  long heapBytes() {
    return bytes + wanted * EVENT_BYTES + taken * REFERENCE_BYTES;
  }

  /** Returns the approximate size of an event on the heap. */
  static long heapBytes(Event event) {
    return (long) EVENT_BYTES + event.getSerializedSize();
  }

  /** Returns true if a section of the history ends after this number of revisions. */
  boolean endsSection(int revisions) {
    // A watcher has no more revisions than events, and no more than were read.
    return Math.min(revisions, eventsMax) >= RESPONSE_REVISIONS_MAX
        || bytes / Math.max(1, wanted) * eventsMax >= RESPONSE_BYTES
        || bytes >= SECTION_BYTES
        || examined >= SECTION_CHANGES;
  }

  /**
   * Takes all events away from the subscribers again.
   *
   * @return the watchers that had at least half as many bytes as any other
   */
  Set<Watcher> abandon() {
    Map<Watcher, Long> sizes = new LinkedHashMap<>();
    for (Subscriber subscriber : touched) {
      sizes.put(
          subscriber.watch(), subscriber.taken().stream().mapToLong(Matching::heapBytes).sum());
    }
    long largest = Collections.max(sizes.values());
    sizes.values().removeIf(size -> size < largest / 2);
    return sizes.keySet();
  }

  /** Returns the subscribers that received events. */
  List<Subscriber> touched() {
    return touched;
  }

  /** Returns the bytes to charge for a number of events. */
  int charge(int events) {
    long each = taken == 0 ? 0 : bytes / taken;
    return (int) Math.min(Integer.MAX_VALUE, ENTRY_BYTES + each * events);
  }
}
