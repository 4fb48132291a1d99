package io.metastore.core.watch;

import io.metastore.core.fair.Flow;
import io.metastore.core.message.WatchCreateRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Watchers of one stream: their ids, the parked ones, and the progress of all of them.
 *
 * <p>Guarded by the stream's lock.
 */
final class StreamWatches {
  private final WatchTable table = new WatchTable();
  private final WatchMemory memory;
  private @Nullable List<Watcher> parked;
  // The user for whom the watchers count; null for none.
  private @Nullable Flow owner;
  private long nextId;
  // True if the hub's timer knows the stream.
  private boolean progressScheduled;

  StreamWatches(WatchMemory memory) {
    this.memory = memory;
  }

  /** Returns a watcher by its id; null if there is none. */
  @Nullable Watcher find(long id) {
    return table.find(id);
  }

  /**
   * Returns the id for a new watcher: the requested one, or the next free one if the client
   * requested 0.
   */
  long takeId(long asked) {
    if (asked != 0) {
      return asked;
    }
    while (table.find(nextId) != null) {
      nextId++;
    }
    return nextId++;
  }

  /** Names the user of the stream. It stays the same while the stream has watchers. */
  void countFor(String user) {
    if (table.size() == 0) {
      owner = user.isEmpty() ? null : new Flow(user, user);
    }
  }

  boolean hasRoomFor(WatchCreateRequest request) {
    return memory.hasRoomFor(request, owner);
  }

  void add(Watcher watch) {
    table.add(watch);
    memory.add(watch, owner);
  }

  void remove(Watcher watch) {
    table.remove(watch.id());
    memory.remove(watch, owner);
  }

  /** Returns the watchers that the client has not cancelled. */
  List<Watcher> running() {
    List<Watcher> all = new ArrayList<>(table.size());
    table.forEach(all::add);
    return all;
  }

  /** Parks a watcher until the stream is ready. */
  void park(Watcher watch) {
    watch.state = Watcher.State.PARKED;
    List<Watcher> list = parked;
    if (list == null) {
      list = new ArrayList<>();
      parked = list;
    }
    list.add(watch);
  }

  boolean hasParked() {
    return parked != null;
  }

  /**
   * Returns the parked watchers, in the order in which they were parked. They are lagging from now
   * on.
   */
  List<Watcher> resume() {
    List<Watcher> list = parked;
    parked = null;
    if (list == null) {
      return List.of();
    }
    list.removeIf(watch -> watch.state != Watcher.State.PARKED);
    list.forEach(watch -> watch.state = Watcher.State.LAGGING);
    return list;
  }

  /**
   * Returns true if there are watchers, and all have received everything up to a position of the
   * hub.
   */
  boolean areAllAt(long position) {
    int[] seen = new int[2];
    table.forEach(
        watch -> {
          if (watch.state != Watcher.State.CANCELED) {
            seen[watch.isAt(position) ? 0 : 1]++;
          }
        });
    return seen[0] > 0 && seen[1] == 0;
  }

  /**
   * Returns true if a new watcher is the first one of the stream that wants notices of progress.
   */
  boolean isFirstToNotify(Watcher watch) {
    boolean first = watch.notifiesProgress() && !progressScheduled;
    progressScheduled |= first;
    return first;
  }

  /**
   * Passes the ids of the watchers that want notices of progress, had no events since the last
   * call, and have received everything up to a position of the hub.
   *
   * @return true if a watcher wants notices
   */
  boolean forEachQuiet(long position, LongConsumer ids) {
    boolean[] wanted = new boolean[1];
    table.forEach(
        watch -> {
          if (watch.notifiesProgress() && watch.state != Watcher.State.CANCELED) {
            wanted[0] = true;
            if (!watch.clearBusy() && watch.isAt(position)) {
              ids.accept(watch.id());
            }
          }
        });
    progressScheduled = wanted[0];
    return progressScheduled;
  }

  /** Ends all watchers. Returns those that had not ended before. */
  List<Watcher> cancelAll() {
    parked = null;
    List<Watcher> gone = new ArrayList<>(table.size());
    table.forEach(
        watch -> {
          memory.remove(watch, owner);
          if (watch.state != Watcher.State.CANCELED) {
            watch.state = Watcher.State.CANCELED;
            gone.add(watch);
          }
        });
    return gone;
  }

  /** Takes a watcher back to before dropped events. Adds it to a list if it was synced. */
  void rewind(Outgoing.Events events, List<Watcher> unsynced) {
    Watcher watch = events.watch();
    switch (watch.state) {
      case SYNCED -> {
        watch.next = events.from();
        park(watch);
        unsynced.add(watch);
      }
      case LAGGING, PARKED -> watch.next = Math.min(watch.next, events.from());
      case CANCELED -> {}
    }
  }
}
