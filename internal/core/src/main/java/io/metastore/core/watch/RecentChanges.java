package io.metastore.core.watch;

import io.metastore.core.mvcc.Change;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * The most recent changes. A watcher that lacks only these need not read the store. Bounded in
 * bytes and in number. Belongs to the hub's thread.
 */
final class RecentChanges {
  private static final long BYTES_MAX = 4L << 20;
  private static final int EVENTS_MAX = 8192;

  private record Batch(long through, List<Change> events, long bytes) {}

  private final Deque<Batch> batches = new ArrayDeque<>();
  // All changes from this revision on are held.
  private long from;
  private long bytes;
  private int count;

  RecentChanges(long from) {
    this.from = from;
  }

  /** Removes all changes. The next ones begin at this revision. */
  void restart(long revision) {
    batches.clear();
    bytes = 0;
    count = 0;
    from = revision;
  }

  /** Adds the changes that follow the present ones, up to a revision. */
  void add(long through, List<Change> events, long size) {
    batches.addLast(new Batch(through, events, size));
    bytes += size;
    count += events.size();
    while (bytes > BYTES_MAX || count > EVENTS_MAX) {
      Batch oldest = batches.removeFirst();
      bytes -= oldest.bytes();
      count -= oldest.events().size();
      from = oldest.through() + 1;
    }
  }

  /** Returns true if all changes from a revision on are held. */
  boolean reachesBackTo(long revision) {
    return revision >= from;
  }

  /** Returns the changes that a watcher has not received yet. */
  List<Change> events(Watcher watch) {
    List<Change> found = new ArrayList<>();
    for (Batch batch : batches) {
      if (batch.through() >= watch.next) {
        for (Change event : batch.events()) {
          if (watch.wants(event) && watch.covers(event.key())) {
            found.add(event);
          }
        }
      }
    }
    return found;
  }
}
