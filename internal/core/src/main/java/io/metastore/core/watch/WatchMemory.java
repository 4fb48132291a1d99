package io.metastore.core.watch;

import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.memory.MemoryPool;
import io.metastore.api.memory.MemoryShare;
import io.metastore.core.fair.Flow;
import io.metastore.core.fair.Holdings;
import io.metastore.core.message.WatchCreateRequest;
import org.jspecify.annotations.Nullable;

/**
 * Memory of a hub. Thread-safe.
 *
 * @param watches the watchers of all streams, with their keys
 * @param changes changes in the mailbox; those that do not fit are read from the store
 * @param events events that wait to be sent
 * @param users what the watchers of each user take
 */
record WatchMemory(MemoryPool watches, MemoryPool changes, MemoryPool events, Holdings users) {
  /** Memory of a watcher in tables and indexes, without its keys. */
  private static final int WATCH_BYTES = 200;

  /** Room for a revision of the size that gRPC clients accept by default. */
  private static final long EVENT_BYTES_MIN = 8L << 20;

  WatchMemory(MemoryPool watches, MemoryPool changes, MemoryPool events) {
    this(watches, changes, events, new Holdings());
  }

  static WatchMemory of(MemoryBudget memory) {
    return new WatchMemory(
        memory.pool(MemoryShare.WATCHES),
        memory.pool(MemoryShare.WATCH_CHANGES),
        memory.pool(MemoryShare.WATCH_EVENTS));
  }

  /**
   * Returns true if the requested watcher fits. Watchers that other streams create at the same time
   * can exceed the limit by a little.
   *
   * @param user must leave room to the other users; null for a caller without a user
   */
  boolean hasRoomFor(WatchCreateRequest request, @Nullable Flow user) {
    long keys = (long) request.getKey().size() + request.getRangeEnd().size();
    return watches.hasRoom(WATCH_BYTES + keys + (user == null ? 0 : users.spared(user)));
  }

  /** Returns the limit for a batch of events. */
  long eventBytesMax() {
    return Math.max(EVENT_BYTES_MIN, watches.bytesMax() / 2);
  }

  void add(Watcher watch, @Nullable Flow user) {
    add(size(watch), user);
  }

  void remove(Watcher watch, @Nullable Flow user) {
    add(-size(watch), user);
  }

  private void add(long bytes, @Nullable Flow user) {
    watches.add(bytes);
    if (user != null) {
      users.add(user, bytes);
    }
  }

  private static long size(Watcher watch) {
    byte[] to = watch.to();
    return (long) WATCH_BYTES + watch.from().length + (to == null ? 0 : to.length);
  }
}
