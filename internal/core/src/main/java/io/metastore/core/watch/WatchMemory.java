package io.metastore.core.watch;

import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.memory.MemoryPool;
import io.metastore.api.memory.MemoryShare;
import io.metastore.core.message.WatchCreateRequest;

/**
 * Memory of a hub. Thread-safe.
 *
 * @param watches the watchers of all streams, with their keys
 * @param changes changes in the mailbox; those that do not fit are read from the store
 * @param events events that wait to be sent
 */
record WatchMemory(MemoryPool watches, MemoryPool changes, MemoryPool events) {
  /** Memory of a watcher in tables and indexes, without its keys. */
  private static final int WATCH_BYTES = 200;

  /** Room for a revision of the size that gRPC clients accept by default. */
  private static final long EVENT_BYTES_MIN = 8L << 20;

  static WatchMemory of(MemoryBudget memory) {
    return new WatchMemory(
        memory.pool(MemoryShare.WATCHES),
        memory.pool(MemoryShare.WATCH_CHANGES),
        memory.pool(MemoryShare.WATCH_EVENTS));
  }

  /**
   * Returns true if the requested watcher fits. Watchers that other streams create at the same time
   * can exceed the limit by a little.
   */
  boolean hasRoomFor(WatchCreateRequest request) {
    long keys = (long) request.getKey().size() + request.getRangeEnd().size();
    return watches.hasRoom(WATCH_BYTES + keys);
  }

  /** Returns the limit for a batch of events. */
  long eventBytesMax() {
    return Math.max(EVENT_BYTES_MIN, watches.bytesMax() / 2);
  }

  void add(Watcher watch) {
    watches.add(size(watch));
  }

  void remove(Watcher watch) {
    watches.add(-size(watch));
  }

  private static long size(Watcher watch) {
    byte[] to = watch.to();
    return (long) WATCH_BYTES + watch.from().length + (to == null ? 0 : to.length);
  }
}
