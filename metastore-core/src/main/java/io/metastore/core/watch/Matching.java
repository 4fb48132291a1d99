package io.metastore.core.watch;

import io.metastore.core.message.Event;
import io.metastore.core.mvcc.KeyEvent;
import java.util.ArrayList;
import java.util.List;

/**
 * Assignment of a batch of events to the subscribers that want them. Subscribers share the events,
 * so each is charged only its part of their size.
 *
 * <p>Belongs to one thread.
 */
final class Matching {
  /** Size of a buffer entry without its events. */
  private static final int ENTRY_BYTES = 64;

  private final SubscriberIndex index;
  private final List<Subscriber> touched = new ArrayList<>();
  private long bytes;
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
  }

  /** Returns the size of the events that at least one subscriber wanted, in bytes. */
  long bytes() {
    return bytes;
  }

  /** Returns the number of events that were added, wanted or not. */
  long examined() {
    return examined;
  }

  /** Returns the largest number of events that one subscriber received. */
  int eventsMax() {
    return eventsMax;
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
