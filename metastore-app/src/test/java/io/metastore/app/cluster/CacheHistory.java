package io.metastore.app.cluster;

import io.metastore.api.PrefixCache;
import io.metastore.api.WatchEvent;
import io.metastore.core.message.Event;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * States of a cache as one observer saw them, with their check. The observer is a listener or a
 * reader of snapshots. One thread at a time adds states; any thread may read.
 */
final class CacheHistory implements PrefixCache.Listener {
  private record State(long revision, Map<String, String> values) {}

  private final String prefix;
  private final Queue<State> states = new ConcurrentLinkedQueue<>();
  private final Queue<Long> lists = new ConcurrentLinkedQueue<>();
  // The state that the changes so far add up to.
  private final Map<String, String> replica = new TreeMap<>();

  CacheHistory(String prefix) {
    this.prefix = prefix;
  }

  @Override
  public void changed(PrefixCache.Change change) {
    for (WatchEvent event : change.events()) {
      switch (event) {
        case WatchEvent.Stored stored ->
            replica.put(stored.entry().keyText(), stored.entry().valueText());
        case WatchEvent.Deleted deleted -> replica.remove(deleted.key().utf8());
      }
    }
    if (change.listed()) {
      lists.add(change.revision());
    }
    add(change.revision(), replica);
  }

  void add(PrefixCache.Snapshot snapshot) {
    Map<String, String> values = new TreeMap<>();
    snapshot.entries().values().forEach(entry -> values.put(entry.keyText(), entry.valueText()));
    add(snapshot.revision(), values);
  }

  void add(long revision, Map<String, String> values) {
    states.add(new State(revision, Map.copyOf(values)));
  }

  int size() {
    return states.size();
  }

  /** Returns the number of lists after the first. */
  int relists() {
    return Math.max(0, lists.size() - 1);
  }

  /**
   * Checks that each state is that of the store at its revision, and that no revision is older than
   * the one before.
   *
   * @param events all events of the keys of the cache, in order; others are ignored
   */
  void check(List<Event> events) {
    Map<String, String> stored = new TreeMap<>();
    int next = 0;
    long last = 0;
    for (State state : states) {
      if (state.revision() < last) {
        throw new AssertionError("the cache went back from revision " + last + " to " + state);
      }
      last = state.revision();
      for (; next < events.size() && events.get(next).getKv().getModRevision() <= last; next++) {
        apply(events.get(next), stored);
      }
      if (!stored.equals(state.values())) {
        throw new AssertionError("the cache had " + state + ", but the store had " + stored);
      }
    }
  }

  private void apply(Event event, Map<String, String> stored) {
    String key = event.getKv().getKey().toStringUtf8();
    if (event.getType() == Event.EventType.DELETE) {
      stored.remove(key);
    } else if (key.startsWith(prefix)) {
      stored.put(key, event.getKv().getValue().toStringUtf8());
    }
  }
}
