package io.metastore.app.cluster;

import io.metastore.core.message.Event;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * History of the holders of a lock, a read-write lock or a semaphore, with its check. Thread-safe.
 */
final class HoldHistory {
  /**
   * Time in which a client was told that it held the lock or a permit.
   *
   * @param token the fencing token
   * @param fromNanos a time after the acquisition
   * @param untilNanos a time before the client was last told that it was the holder
   * @param written revision of a write on the condition that it was the holder; 0 for none
   * @param reads true for the holder of a read lock
   */
  record Hold(long token, long fromNanos, long untilNanos, long written, boolean reads) {
    Hold(long token, long fromNanos, long untilNanos, long written) {
      this(token, fromNanos, untilNanos, written, false);
    }

    Hold asReader() {
      return new Hold(token, fromNanos, untilNanos, written, true);
    }
  }

  private final String name;
  private final int permits;
  private final Queue<Hold> holds = new ConcurrentLinkedQueue<>();

  HoldHistory(String name, int permits) {
    this.name = name;
    this.permits = permits;
  }

  void add(Hold hold) {
    holds.add(hold);
  }

  int size() {
    return holds.size();
  }

  /** Returns the number of holds with a write. */
  int fenced() {
    return (int) holds.stream().filter(hold -> hold.written() > 0).count();
  }

  /** Returns the number of keys that were created in the revision that deleted another one. */
  long sharedWrites(List<Event> events) {
    List<Long> revisions =
        events.stream()
            .filter(event -> event.getKv().getKey().toStringUtf8().startsWith(name + "/"))
            .map(event -> event.getKv().getModRevision())
            .toList();
    return revisions.size() - revisions.stream().distinct().count();
  }

  /** Returns the number of holds of a read lock. */
  int reads() {
    return (int) holds.stream().filter(Hold::reads).count();
  }

  /**
   * Checks that there were never too many holders, by the clients' clock and by revisions, and that
   * no client overtook another.
   *
   * @param events all events of the keys of the queue, in order; others are ignored
   */
  void check(List<Event> events) {
    List<Hold> inOrder = new ArrayList<>(holds);
    inOrder.sort(Comparator.comparingLong(Hold::fromNanos));
    List<Hold> open = new ArrayList<>();
    long lastToken = 0;
    long lastWriteToken = 0;
    for (Hold hold : inOrder) {
      if (hold.written() > 0) {
        checkFront(hold, events);
      }
      // A client that was paused after the acquisition may never have been told that it held.
      if (hold.untilNanos() > hold.fromNanos()) {
        open.removeIf(earlier -> earlier.untilNanos() < hold.fromNanos());
        open.add(hold);
        if (open.size() > permits && !open.stream().allMatch(Hold::reads)) {
          throw new AssertionError(name + " had too many holders at once: " + open);
        }
        long before = hold.reads() ? lastWriteToken : lastToken;
        if (permits == 1 && hold.token() <= before) {
          throw new AssertionError(name + ": the token did not grow: " + before + ", " + hold);
        }
        lastToken = Math.max(lastToken, hold.token());
        if (!hold.reads()) {
          lastWriteToken = hold.token();
        }
      }
    }
  }

  private void checkFront(Hold hold, List<Event> events) {
    Map<String, Long> queue = new LinkedHashMap<>();
    for (Event event : events) {
      String key = event.getKv().getKey().toStringUtf8();
      if (event.getKv().getModRevision() <= hold.written() && key.startsWith(name + "/")) {
        if (event.getType() == Event.EventType.DELETE) {
          queue.remove(key);
        } else {
          queue.put(key, event.getKv().getCreateRevision());
        }
      }
    }
    if (hold.reads()) {
      // Other readers are not in its way.
      queue
          .entrySet()
          .removeIf(
              place ->
                  place.getKey().startsWith(name + "/read/") && place.getValue() != hold.token());
    }
    if (queue.values().stream().limit(permits).noneMatch(token -> token == hold.token())) {
      throw new AssertionError(hold + " was not at the front of " + queue);
    }
  }
}
