package io.metastore.api.memory;

import org.jspecify.annotations.Nullable;

/**
 * The plan of a member's memory (ADR 55). Each share is one queue, cache or kind of buffer.
 *
 * <p>Sizes are in 128ths of the {@link MemoryBudget}. The first size is the part that belongs to
 * the share alone. The second is the limit of each holder. A share with a name has a {@link
 * MemoryPool}, which borrows the difference from the common part of its area. The other shares size
 * something that bounds itself.
 */
public enum MemoryShare {
  /** Heap that the pools borrow. */
  COMMON_HEAP(Area.HEAP, "common_heap", 44, 44),
  /** Connections to the client port. */
  CONNECTIONS(Area.HEAP, "connections", 3, 40),
  /** Open gRPC calls and their headers. */
  CALLS(Area.HEAP, "calls", 4, 48),
  /** A few calls of each connection, while {@link #CALLS} is full. */
  SPARE_CALLS(Area.HEAP, "spare_calls", 1, 1),
  /** Requests of open calls, the keys of leases, and what streams hold between responses. */
  MESSAGES(Area.HEAP, "messages", 6, 32),
  /** HTTP bodies and WebSocket messages that have arrived in part, or wait for their turn. */
  HTTP_BODIES(Area.HEAP, "http_bodies", 1, 16),
  /** Open requests over HTTP/2 other than gRPC calls, and their unsent responses. */
  HTTP_REQUESTS(Area.HEAP, "http_requests", 1, 16),
  /** Watches and their keys. */
  WATCHES(Area.HEAP, "watches", 1, 32),
  /** Changes of keys on their way to the watches. */
  WATCH_CHANGES(Area.HEAP, "watch_changes", 1, 16, 16L << 20, 1),
  /** Events that wait to be sent. */
  WATCH_EVENTS(Area.HEAP, "watch_events", 1, 16, 64L << 20, 1),
  /** Records of lists that are in memory until their clients have received them. */
  LIST_RECORDS(Area.HEAP, "list_records", 2, 16),
  /** Buffers and sorts of the large lists that are being sent. */
  LIST_TURNS(Area.HEAP, "list_turns", 4, 16),
  /** Sort buffers of snapshots in etcd's format. A member sends four snapshots at a time. */
  SNAPSHOT_SORT(Area.HEAP, "snapshot_sorts", 1, 8, 32L << 20, 4),

  /** Entries of all members that wait for the log, on the leader. */
  ENTRIES(Area.HEAP, null, 8, 8),
  /** Cache of the most recently written records. */
  RECORD_CACHE(Area.HEAP, null, 8, 8, 64L << 20, 1),
  /** Cache of the Raft log: the segment that is being written, and the one before it. */
  LOG_CACHE(Area.HEAP, null, 2, 2, 32L << 20, 1),
  /** Keys that one sorted range has selected, on the apply thread or one of two scan threads. */
  RANGE_SORT(Area.HEAP, null, 6, 2, 4L << 20, 3),
  /** One update of the count index: the changes that it reads, and its batch. */
  COUNT_STEP(Area.HEAP, null, 2, 2, 16L << 20, 1),

  /**
   * Proposals that wait for the log. They have no part, because they are the requests that {@link
   * #MESSAGES} and {@link #CALLS} count, or objects of an embedding program.
   */
  PROPOSALS(Area.HEAP, null, 0, 16),
  /**
   * One reply that is built as a whole. It has no part, because {@link #MESSAGES} counts it, or an
   * embedding program has asked for it.
   */
  REPLY(Area.HEAP, null, 0, 16),

  /** Direct buffers that the pools borrow. */
  COMMON_NETWORK(Area.NETWORK, "common_network", 40, 40),
  /** Requests over gRPC that are not decoded yet. */
  REQUESTS(Area.NETWORK, "requests", 8, 32),
  /** Replies other than lists that clients have not received. */
  UNSENT_REPLIES(Area.NETWORK, "replies", 4, 32),
  /** Responses of streams that clients have not received. */
  UNTAKEN_RESPONSES(Area.NETWORK, "responses", 4, 16),

  /** Caches and write buffers of the storage engine, unless its settings name a size. */
  ENGINE(Area.ENGINE, null, 32, 32, 256L << 20, 1);

  /** Kind of memory. Each kind has a sum of its own. */
  public enum Area {
    /** The Java heap. A quarter is left to the collector, the program and the work of threads. */
    HEAP,
    /**
     * Direct buffers. By default the JVM allows as much of them as of the heap. More than half is
     * left to the peers, and to the encoded copies of what the heap's shares count.
     */
    NETWORK,
    /** The storage engine's memory, which is native memory for RocksDB. */
    ENGINE
  }

  private static final int PARTS = 128;

  private final Area area;
  private final @Nullable String poolName;
  private final int ownParts;
  private final int partsMax;
  private final long bytesMax;
  private final int holders;

  MemoryShare(Area area, @Nullable String poolName, int ownParts, int partsMax) {
    this(area, poolName, ownParts, partsMax, Long.MAX_VALUE, 1);
  }

  MemoryShare(
      Area area,
      @Nullable String poolName,
      int ownParts,
      int partsMax,
      long bytesMax,
      int holders) {
    this.area = area;
    this.poolName = poolName;
    this.ownParts = ownParts;
    this.partsMax = partsMax;
    this.bytesMax = bytesMax;
    this.holders = holders;
  }

  Area area() {
    return area;
  }

  @Nullable String poolName() {
    return poolName;
  }

  /** Returns the limit of each holder. */
  long of(long budgetBytes) {
    return Math.min(bytesMax, budgetBytes * partsMax / PARTS);
  }

  /** Returns the limit of all holders together. */
  long total(long budgetBytes) {
    return holders * of(budgetBytes);
  }

  /** Returns the part that belongs to this share alone. */
  long own(long budgetBytes) {
    return Math.min(total(budgetBytes), budgetBytes * ownParts / PARTS);
  }
}
