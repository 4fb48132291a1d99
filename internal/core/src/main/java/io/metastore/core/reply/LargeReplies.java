package io.metastore.core.reply;

import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.memory.MemoryPool;
import io.metastore.api.memory.MemoryShare;
import io.metastore.core.fair.FairPool;
import io.metastore.core.fair.Places;
import io.metastore.core.fair.SlowReaders;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Memory, threads and time limits of a member's replies with records.
 *
 * <p>There are two kinds of memory. Records that stay in memory take theirs without waiting; if
 * there is none, they are read later. A reply with records to be read later waits for a place,
 * which stands for the buffers of its transfer.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class LargeReplies implements AutoCloseable {
  /** Size of the largest reply. A gRPC message and its prefix must be shorter than 2 GiB. */
  static final int REPLY_BYTES_MAX = Integer.MAX_VALUE - (64 << 10);

  /** Total time that a reply waits for its reader. Its view keeps old data on the disk. */
  static final int TICKS_MAX = 15 * 60;

  /** A sort that has a place may take this many times the memory of a sort that has none. */
  static final int SORT_FACTOR = 4;

  /** Purpose of memory for records. Each leaves a part of the memory to the purposes before it. */
  enum Use {
    SMALL_REPLY(4),
    WHOLE_REPLY(3),
    PART_OF_LARGE_REPLY(2);

    private final int quarters;

    Use(int quarters) {
      this.quarters = quarters;
    }
  }

  /**
   * Memory and sizes of the replies.
   *
   * @param records memory of all records that stay in memory
   * @param places memory of all places
   * @param lender memory that places may borrow; see {@link Places}
   * @param messages memory of the replies that are built as one message
   * @param sortBytesMax memory of one sort that has a place
   * @param replyBytesMax size of the largest reply
   */
  public record Limits(
      MemoryPool records,
      MemoryPool places,
      MemoryPool lender,
      MemoryPool messages,
      long sortBytesMax,
      int replyBytesMax) {
    /** Returns the limits of a member. */
    public static Limits of(MemoryBudget memory) {
      return new Limits(
          memory.pool(MemoryShare.LIST_RECORDS),
          memory.pool(MemoryShare.LIST_TURNS),
          memory.pool(MemoryShare.COMMON_HEAP),
          memory.pool(MemoryShare.MESSAGES),
          SORT_FACTOR * memory.bytes(MemoryShare.RANGE_SORT),
          REPLY_BYTES_MAX);
    }
  }

  private final FairPool threads;
  private final Executor tasks;
  private final Limits limits;
  private final Places places;
  private final SlowReaders slowReaders = new SlowReaders();
  // Replies that have asked for a place, or are with their readers.
  private final Set<HeldReply> open = ConcurrentHashMap.newKeySet();
  // True if a reply has found no memory for its first records since the last tick.
  private final AtomicBoolean recordsLacked = new AtomicBoolean();
  private volatile boolean closed; // never reset

  /**
   * Creates the limits.
   *
   * @param threads reads the pieces of large replies; native calls may block its threads
   * @param tasks gives each reply that has a place a thread of its own
   */
  public LargeReplies(Executor threads, Executor tasks, Limits limits) {
    this.threads = new FairPool(threads);
    this.tasks = tasks;
    this.places = new Places(limits.places(), limits.lender(), ReplyCollector.PLACE_BYTES);
    this.limits = limits;
  }

  /** Returns the memory and the sizes of the replies. */
  public Limits limits() {
    return limits;
  }

  boolean isClosed() {
    return closed;
  }

  Executor tasks() {
    return tasks;
  }

  FairPool threads() {
    return threads;
  }

  /** Takes memory for records. Returns false if there is none for this purpose. */
  boolean reserve(long bytes, Use use) {
    MemoryPool records = limits.records();
    boolean fits =
        records.bytes() + bytes <= records.capacity() / 4 * use.quarters && records.tryAdd(bytes);
    if (!fits && use != Use.PART_OF_LARGE_REPLY) {
      recordsLacked.set(true);
    }
    return fits;
  }

  Places places() {
    return places;
  }

  void add(HeldReply reply) {
    open.add(reply);
    slowReaders.add(reply);
  }

  void remove(HeldReply reply) {
    if (open.remove(reply)) {
      slowReaders.remove(reply);
    }
  }

  /** Returns true while a reply is read from a held view. */
  public boolean holdsViews() {
    return !places.isEmpty();
  }

  /** Lets each reply that holds a view now keep it only as long as its reader is not stuck. */
  public void wantViews() {
    open.forEach(HeldReply::wantViews);
  }

  /** Drops the replies whose readers have had their time, and closes the cursors of the others. */
  public void tick() {
    boolean placesLack = places.grant(); // other pools may have freed memory
    slowReaders.check(recordsLacked.getAndSet(false) || placesLack);
    open.forEach(HeldReply::tick);
  }

  /** Drops all replies, and later ones. Their views are closed when their running reads end. */
  @Override
  public void close() {
    closed = true;
    places.stop();
    open.forEach(HeldReply::drop);
  }
}
