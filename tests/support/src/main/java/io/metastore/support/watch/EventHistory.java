package io.metastore.support.watch;

import io.metastore.support.model.Command.Watch;
import io.metastore.support.model.KeyChange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/** History of all events that really happened. Immutable. */
public final class EventHistory {
  /** Identity of an event: a revision puts a key at most once, and deletes it at most once. */
  private record EventId(long revision, String key, boolean put) {
    static EventId of(KeyChange event) {
      return new EventId(event.revision(), event.key().key(), event.put());
    }
  }

  private final List<KeyChange> events;
  private final Map<EventId, Integer> indexes = new HashMap<>();
  private final long compacted;

  /**
   * Creates a history.
   *
   * @param events all events in order, with the previous state of each key
   * @param compacted previous states from before this revision may be missing from events
   */
  public EventHistory(List<KeyChange> events, long compacted) {
    this.events = List.copyOf(events);
    this.compacted = compacted;
    for (int i = 0; i < this.events.size(); i++) {
      if (indexes.put(EventId.of(this.events.get(i)), i) != null) {
        throw new IllegalArgumentException("twice in one history: " + events.get(i));
      }
    }
  }

  /** Returns the index of an event; empty when it never happened. */
  OptionalInt indexOf(KeyChange event) {
    Integer index = indexes.get(EventId.of(event));
    return index == null ? OptionalInt.empty() : OptionalInt.of(index);
  }

  /** Returns the real event at an index, with the previous state of its key. */
  KeyChange event(int index) {
    return events.get(index);
  }

  /** Returns whether an event may lack the previous state of its key, because that is compacted. */
  boolean mayLackPrevious(KeyChange event) {
    return event.revision() - 1 < compacted;
  }

  /** Returns the events that a watch must receive from these revisions, both included. */
  List<KeyChange> requested(Watch watch, long from, long through) {
    int first = firstIndex(from);
    return events.subList(first, Math.max(first, firstIndex(through + 1))).stream()
        .filter(event -> isRequested(watch, event))
        .toList();
  }

  /** Returns the index of the first event at this revision or a later one. */
  private int firstIndex(long revision) {
    int low = 0;
    int high = events.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (events.get(middle).revision() < revision) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Returns whether an event matches a watch's keys and kinds; the revision is not checked. */
  static boolean isRequested(Watch watch, KeyChange event) {
    return watch.keys().contains(event.key().key())
        && (event.put() ? watch.puts() : watch.deletes());
  }

  /** Returns the last revision with an event, or 1 when there is none. */
  public long revision() {
    return events.isEmpty() ? 1 : events.getLast().revision();
  }
}
