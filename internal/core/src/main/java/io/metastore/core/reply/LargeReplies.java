package io.metastore.core.reply;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.memory.MemoryPool;
import io.metastore.api.memory.MemoryShare;
import io.metastore.api.memory.Reservation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Memory, threads and time limits of a member's replies with records.
 *
 * <p>There are two kinds of memory. Records that stay in memory take theirs without waiting; if
 * there is none, they are read later. A reply with records to be read later waits for a turn, which
 * stands for the buffers of its transfer. Callers get turns in rotation, and a caller that has some
 * leaves room for the others.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class LargeReplies implements AutoCloseable {
  /** Interval at which the owner calls {@link #tick}. */
  public static final Duration TICK = Duration.ofSeconds(1);

  /** Size of the largest reply. A gRPC message and its prefix must be shorter than 2 GiB. */
  static final int REPLY_BYTES_MAX = Integer.MAX_VALUE - (64 << 10);

  /** Time for a reader to take another byte. */
  static final int IDLE_TICKS_MAX = 30;

  /** The same time while another reply waits for the reader's turn. */
  static final int NEEDED_IDLE_TICKS_MAX = 5;

  /** Time for a whole reply, whose view keeps old data on the disk. */
  static final int TICKS_MAX = 15 * 60;

  /** A sort that has a turn may take this many times the memory of a sort that has none. */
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
   * @param turns memory of all turns
   * @param messages memory of the replies that are built as one message
   * @param sortBytesMax memory of one sort that has a turn
   * @param replyBytesMax size of the largest reply
   */
  public record Limits(
      MemoryPool records,
      MemoryPool turns,
      MemoryPool messages,
      long sortBytesMax,
      int replyBytesMax) {
    /** Returns the limits of a member. */
    public static Limits of(MemoryBudget memory) {
      return new Limits(
          memory.pool(MemoryShare.LIST_RECORDS),
          memory.pool(MemoryShare.LIST_TURNS),
          memory.pool(MemoryShare.MESSAGES),
          SORT_FACTOR * memory.bytes(MemoryShare.RANGE_SORT),
          REPLY_BYTES_MAX);
    }
  }

  private static final CompletableFuture<Void> NO_WAIT = CompletableFuture.completedFuture(null);

  private final Executor threads;
  private final Limits limits;
  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by lock, like the fields below.
  private final CallerQueue<Claim> waiting = new CallerQueue<>(claim -> claim.caller);
  private final Map<Object, Long> turnBytesOfCallers = new HashMap<>();
  // Claims that have a turn, or whose replies are with their readers.
  private final Set<Claim> holding = new HashSet<>();
  // Claims that have got their turns before an earlier one.
  private final Set<Claim> passers = new HashSet<>();
  // Written under the lock.
  private volatile boolean closed;

  /**
   * Creates the limits.
   *
   * @param threads reads the pieces of large replies; native calls may block its threads
   */
  public LargeReplies(Executor threads, Limits limits) {
    this.threads = threads;
    this.limits = limits;
  }

  /** Returns the collector for a new reply. The caller must close it, or its response. */
  public ReplyCollector collector(ReplyReader reader) {
    return new ReplyCollector(this, reader);
  }

  /** Returns the memory for a reply that is built as one message. The caller must close it. */
  public Reservation messageMemory() {
    return limits.messages().reservation();
  }

  /** Returns the size of the largest reply. */
  public int replyBytesMax() {
    return limits.replyBytesMax();
  }

  long sortBytesMax() {
    return limits.sortBytesMax();
  }

  boolean isClosed() {
    return closed;
  }

  Executor threads() {
    return threads;
  }

  /** Returns true while a reply is read from a held view. */
  public boolean holdsViews() {
    return limits.turns().bytes() > 0;
  }

  /** Drops the replies whose readers have had their time, and closes the cursors of the others. */
  public void tick() {
    giveTurns(); // other pools may have freed memory
    List<Claim> reading;
    List<Claim> late = new ArrayList<>();
    lock.lock();
    try {
      holding.forEach(Claim::tick);
      reading = holding.stream().filter(Claim::hasTurn).toList();
      holding.stream().filter(Claim::isLate).forEach(late::add);
      long needed = waiting.all().size() - late.stream().filter(Claim::hasTurn).count();
      holding.stream()
          .filter(claim -> claim.hasTurn() && !claim.isLate())
          .filter(claim -> claim.idleTicks >= NEEDED_IDLE_TICKS_MAX)
          .sorted(
              Comparator.comparingLong(Claim::callerBytes)
                  .thenComparingInt(claim -> claim.idleTicks)
                  .reversed())
          .limit(Math.max(0, needed))
          .forEach(late::add);
    } finally {
      lock.unlock();
    }
    late.forEach(claim -> claim.drop.run());
    reading.forEach(claim -> claim.pause.run());
  }

  /** Drops all replies, and later ones. Their views are closed when their running reads end. */
  @Override
  public void close() {
    List<Claim> all = new ArrayList<>();
    lock.lock();
    try {
      closed = true;
      all.addAll(waiting.all());
      all.addAll(holding);
    } finally {
      lock.unlock();
    }
    all.forEach(claim -> claim.turn.completeExceptionally(stopped()));
    all.forEach(claim -> claim.drop.run());
  }

  private static MetastoreException stopped() {
    return MetastoreException.of(ErrorCode.STOPPED);
  }

  /** Gives turns to the first waiting replies. */
  private void giveTurns() {
    List<Claim> given = new ArrayList<>();
    lock.lock();
    try {
      for (Claim next = takeNextTurn(); next != null; next = takeNextTurn()) {
        waiting.remove(next);
        next.given = next.wanted;
        turnBytesOfCallers.merge(next.caller, next.given, Long::sum);
        holding.add(next);
        given.add(next);
      }
    } finally {
      lock.unlock();
    }
    given.forEach(claim -> claim.turn.complete(null));
  }

  /**
   * Takes the memory of a turn, and returns its reply; null if there is none. Smaller replies pass
   * while the first one waits for earlier replies, but together they leave it the room it needs.
   */
  private @Nullable Claim takeNextTurn() {
    Claim first = waiting.peek(Claim::leavesRoom);
    if (first == null || takeTurn(first.wanted)) {
      return first;
    }
    long passed = passers.stream().mapToLong(claim -> claim.given).sum();
    MemoryPool turns = limits.turns();
    long spare = turns.capacity() - Math.max(passed + first.wanted, turns.bytes());
    if (spare < ReplyCollector.TURN_BYTES || turns.hasRoom(first.wanted - passed)) {
      return null;
    }
    Claim smaller = waiting.peek(claim -> claim.wanted <= spare && claim.leavesRoom());
    if (smaller == null || !takeTurn(smaller.wanted)) {
      return null;
    }
    passers.add(smaller);
    return smaller;
  }

  /** One reply always has room, so no reply waits for the holders of other pools. */
  private boolean takeTurn(long bytes) {
    if (holdsViews()) {
      return limits.turns().tryAdd(bytes);
    }
    limits.turns().add(bytes);
    return true;
  }

  /** Memory and time of one reply. One thread at a time calls it, except where a method says so. */
  final class Claim {
    private final ReplyReader reader;
    private final Runnable drop;
    private final Runnable pause;
    // Written under the lock.
    private volatile CompletableFuture<Void> turn = NO_WAIT;
    private long reserved;
    private boolean registered;
    // False while the member works on the reply.
    private volatile boolean withReader;
    private volatile boolean progressed;
    // Guarded by lock, like the fields below.
    private Object caller = this;
    private long wanted;
    private long given;
    private int idleTicks;
    private int ticks;

    /**
     * Creates a claim to nothing.
     *
     * @param drop ends the reply; called on any thread
     * @param pause closes the cursors of the reply; called on any thread
     */
    Claim(ReplyReader reader, Runnable drop, Runnable pause) {
      this.reader = reader;
      this.pause = pause;
      this.drop = drop;
    }

    /** Takes memory for records. Returns false if there is none for this purpose. */
    boolean reserve(long bytes, Use use) {
      MemoryPool records = limits.records();
      if (records.bytes() + bytes > records.capacity() / 4 * use.quarters
          || !records.tryAdd(bytes)) {
        return false;
      }
      reserved += bytes;
      return true;
    }

    void release(long bytes) {
      if (bytes != 0) {
        limits.records().add(-bytes);
        reserved -= bytes;
      }
    }

    /**
     * Waits for a turn, instead of the one that the claim may have. The future fails if the claim
     * or the member is closed first.
     */
    CompletableFuture<Void> awaitTurn(long bytes) {
      registered = true;
      lock.lock();
      try {
        if (closed) {
          return CompletableFuture.failedFuture(stopped());
        }
        wanted = bytes;
        turn = new CompletableFuture<>();
        boolean wasFirst = holding.remove(this) && !passers.contains(this);
        returnTurn();
        if (wasFirst) {
          waiting.addFirst(this);
        } else {
          caller = Objects.requireNonNullElse(reader.caller(), this);
          waiting.add(this);
        }
      } finally {
        lock.unlock();
      }
      giveTurns();
      return turn;
    }

    private void returnTurn() {
      limits.turns().add(-given);
      turnBytesOfCallers.computeIfPresent(caller, (same, all) -> all == given ? null : all - given);
      given = 0;
      passers.remove(this);
    }

    private long callerBytes() {
      return turnBytesOfCallers.getOrDefault(caller, 0L);
    }

    /** A further turn must leave free a quarter of what its caller has, and at least one turn. */
    private boolean leavesRoom() {
      long spared = Math.max(ReplyCollector.TURN_BYTES, callerBytes() / 4);
      return callerBytes() == 0 || limits.turns().hasRoom(wanted + spared);
    }

    /** Starts the reader's time, if the reply holds memory. */
    void handOver() {
      withReader(true);
      if (reserved > 0 && !registered) {
        registered = true;
        lock.lock();
        try {
          holding.add(this);
        } finally {
          lock.unlock();
        }
      }
    }

    /** Notes whether the reply waits for its reader or for the member. Any thread may call it. */
    void withReader(boolean waitsForReader) {
      withReader = waitsForReader;
      progressed = true;
    }

    private void tick() {
      idleTicks = withReader && !progressed && reader.isStalled() ? idleTicks + 1 : 0;
      progressed = false;
      if (withReader) {
        ticks++;
      }
    }

    private boolean isLate() {
      return idleTicks >= IDLE_TICKS_MAX || ticks > TICKS_MAX;
    }

    private boolean hasTurn() {
      return given > 0;
    }

    /** Gives everything back. Closing twice is harmless. */
    void close() {
      release(reserved);
      if (!registered) {
        return;
      }
      registered = false;
      boolean waited;
      lock.lock();
      try {
        waited = waiting.remove(this);
        holding.remove(this);
        returnTurn();
      } finally {
        lock.unlock();
      }
      if (waited) {
        turn.completeExceptionally(MetastoreException.of(ErrorCode.CANCELED));
      }
      giveTurns();
    }
  }
}
