package io.metastore.api.memory;

/** Share of a {@link MemoryBudget}: the limit of one queue, cache or kind of buffer. */
public enum MemoryShare {
  /** Proposals of this member's clients that wait for the log. */
  PROPOSALS(Area.HEAP, 8),
  /** Entries of all members that wait for the log, on the leader. */
  ENTRIES(Area.HEAP, 8),
  /** Watches and their keys. */
  WATCHES(Area.HEAP, 4),
  /** Open gRPC calls and their headers. */
  CALLS(Area.HEAP, 4),

  /**
   * Requests of open calls, which include the proposals, and what streams hold between responses.
   */
  MESSAGES(Area.HEAP, 4),
  /** Cache of the most recently written records. */
  RECORD_CACHE(Area.HEAP, 16, 64L << 20, 1),
  /** Cache of the Raft log: the segment that is being written, and the one before it. */
  LOG_CACHE(Area.HEAP, 64, 32L << 20, 1),
  /** One reply that is built as a whole, on the apply thread or one of two scan threads. */
  REPLY(Area.HEAP, 8, Long.MAX_VALUE, 3),
  /** Records of lists that are in memory until their clients have received them. */
  LIST_RECORDS(Area.HEAP, 8),
  /**
   * Keys that one sorted range has selected, on the apply thread or one of two scan threads. A sort
   * that is sent in pieces has the same limit, and counts towards {@link #LIST_TURNS}.
   */
  RANGE_SORT(Area.HEAP, 16, 16L << 20, 3),
  /** Sort buffer of one snapshot in etcd's format. A member sends four snapshots at a time. */
  SNAPSHOT_SORT(Area.HEAP, 16, 32L << 20, 4),
  /** One update of the count index: the changes that it reads, and its batch. */
  COUNT_STEP(Area.HEAP, 32, 16L << 20, 1),
  /** Large gRPC requests that have arrived in part. */
  REQUESTS(Area.NETWORK, 4),
  /** Large HTTP/1.1 bodies that have arrived in part. */
  HTTP_BODIES(Area.NETWORK, 8),
  /** Buffers of the large lists that are being sent. */
  LIST_TURNS(Area.NETWORK, 8),
  /** Other large replies that clients have not received. */
  UNSENT_REPLIES(Area.NETWORK, 4),
  /** Responses of streams that clients have not received. */
  UNTAKEN_RESPONSES(Area.NETWORK, 8),
  /** Caches and write buffers of the storage engine, unless its settings name a size. */
  ENGINE(Area.ENGINE, 4, 256L << 20, 1);

  /** Kind of memory. Each kind has a sum of its own. */
  public enum Area {
    /** The Java heap. */
    HEAP,
    /** Direct buffers. By default the JVM allows as much of them as of the heap. */
    NETWORK,
    /** The storage engine's memory, which is native memory for RocksDB. */
    ENGINE
  }

  private final Area area;
  private final int divisor;
  private final long bytesMax;
  private final int holders;

  MemoryShare(Area area, int divisor) {
    this(area, divisor, Long.MAX_VALUE, 1);
  }

  MemoryShare(Area area, int divisor, long bytesMax, int holders) {
    this.area = area;
    this.divisor = divisor;
    this.bytesMax = bytesMax;
    this.holders = holders;
  }

  Area area() {
    return area;
  }

  /** Returns the number of threads or objects that may each take this share at the same time. */
  int holders() {
    return holders;
  }

  long of(long budgetBytes) {
    return Math.min(bytesMax, budgetBytes / divisor);
  }
}
