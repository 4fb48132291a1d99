package io.metastore.core.watch;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Responses that wait to be sent to one client, bounded in bytes. Without waiting responses it
 * holds no queue.
 *
 * <p>Guarded by the stream's lock.
 */
final class Outbox {
  private final WatchHub hub;
  private @Nullable Deque<Outgoing> waiting;
  private long bytes;

  Outbox(WatchHub hub) {
    this.hub = hub;
  }

  /** Returns the number of waiting responses. */
  int size() {
    Deque<Outgoing> queue = waiting;
    return queue == null ? 0 : queue.size();
  }

  /**
   * Returns true if events of this size may be added. The first response may have any size, unless
   * it would have to wait while the limit of all streams is exceeded already.
   */
  boolean hasRoom(int charge, WatchReceiver client) {
    return size() == 0
        ? hub.hasRoom(0) || client.isReady()
        : hub.hasRoom(charge) && bytes + charge <= hub.options().streamBytesMax();
  }

  /** Adds a response, whether or not there is room. */
  void add(Outgoing out) {
    Deque<Outgoing> queue = waiting;
    if (queue == null) {
      queue = new ArrayDeque<>(2);
      waiting = queue;
    }
    queue.addLast(out);
    charge(out.charge(), out.eventCount());
  }

  /** Returns the first response; null if there is none. */
  @Nullable Outgoing peek() {
    Deque<Outgoing> queue = waiting;
    return queue == null ? null : queue.peekFirst();
  }

  /** Makes the response that ends a watcher the first one. */
  void moveEndToFront(Watcher watch) {
    Deque<Outgoing> queue = waiting;
    if (queue == null) {
      return;
    }
    for (Iterator<Outgoing> all = queue.iterator(); all.hasNext(); ) {
      if (all.next() instanceof Outgoing.Control control
          && control.response().getCanceled()
          && control.response().getWatchId() == watch.id()) {
        all.remove();
        queue.addFirst(control);
        return;
      }
    }
  }

  /** Takes the first response; null if there is none. */
  @Nullable Outgoing poll() {
    Deque<Outgoing> queue = waiting;
    Outgoing out = queue == null ? null : queue.pollFirst();
    if (size() == 0) {
      waiting = null;
    }
    if (out != null) {
      charge(-out.charge(), -out.eventCount());
    }
    return out;
  }

  /** Drops the events of a watcher that has ended. */
  void dropEventsOf(Watcher watch) {
    drop(out -> out instanceof Outgoing.Events events && events.watch().equals(watch));
  }

  /** Drops the notices of progress. */
  void dropProgress() {
    drop(out -> out instanceof Outgoing.Progress || out instanceof Outgoing.End);
  }

  /**
   * Drops everything except responses to requests and large revisions. Notices of progress are
   * dropped too, because they say that the dropped events were sent.
   *
   * @param dropped called for the dropped events, in their order
   */
  void dropAllEvents(Consumer<Outgoing.Events> dropped) {
    drop(
        out ->
            switch (out) {
              case Outgoing.Control control -> false;
              case LargeRevision large -> false;
              case Outgoing.Fragment fragment -> false;
              case Outgoing.Progress progress -> true;
              case Outgoing.End end -> true;
              case Outgoing.Events events -> {
                dropped.accept(events);
                yield true;
              }
            });
  }

  private void drop(Predicate<Outgoing> unwanted) {
    Deque<Outgoing> queue = waiting;
    if (queue != null) {
      queue.removeIf(
          out -> {
            boolean gone = unwanted.test(out);
            if (gone) {
              charge(-out.charge(), -out.eventCount());
            }
            return gone;
          });
    }
  }

  /** Drops everything. */
  void clear() {
    drop(out -> true);
    waiting = null;
  }

  private void charge(int change, int events) {
    bytes += change;
    hub.addWaitingBytes(change);
    hub.addWaitingEvents(events);
  }
}
