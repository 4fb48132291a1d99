package io.metastore.raft.apply;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Rule for the part of the log that is kept although the engine has flushed it, so that a slow
 * member, or one that was away for a while, catches up from the log and needs no snapshot. The log
 * of the last flush interval is kept, and all that the slowest member lacks, up to a limit.
 *
 * <p>The limit is higher for a member that answers. It may be fetching a snapshot. If the log after
 * that were purged meanwhile, the member would need another one, and so on while clients write.
 *
 * <p>Belongs to the flusher's thread.
 */
public final class LogRetention {
  /** Size of the log that is kept for a member that does not answer. */
  public static final long BYTES_MAX = 512L << 20;

  /**
   * Number of flushes for which such a member holds the log while the disk is nearly full. Flushes
   * then come more often, so that the log shrinks.
   */
  public static final int FLUSHES_MAX = 8;

  /**
   * Needs and limit of the log for the followers that answer the leader.
   *
   * @param slowest returns the index up to which each of them has the log
   * @param bytesMax returns the size of the log that may be kept for them
   */
  public record Answering(LongSupplier slowest, LongSupplier bytesMax) {}

  /** Flushed index, with the bytes that were logged between the member's start and that flush. */
  private record Flush(long index, long logBytes) {}

  private final LongConsumer purge;
  private final LongSupplier logBytes;
  private final LongSupplier slowest;
  private final Answering answering;
  private final BooleanSupplier scarce;
  // The last flushes, the oldest first.
  private final Deque<Flush> flushes = new ArrayDeque<>();

  /**
   * Creates the rule.
   *
   * @param purge removes the log up to an index
   * @param logBytes returns the size of all entries since the start
   * @param slowest returns the index up to which every member is known to have the log
   * @param scarce returns true while a disk is nearly full
   */
  public LogRetention(
      LongConsumer purge,
      LongSupplier logBytes,
      LongSupplier slowest,
      Answering answering,
      BooleanSupplier scarce) {
    this.scarce = scarce;
    this.purge = purge;
    this.logBytes = logBytes;
    this.slowest = slowest;
    this.answering = answering;
  }

  /** Called when the engine was flushed and has all entries up to an index. */
  public void flushed(long index) {
    long now = logBytes.getAsLong();
    if (!flushes.isEmpty()) {
      long limit = Math.max(tooLarge(now - BYTES_MAX), scarce.getAsBoolean() ? tooOld() : -1);
      long end = Math.max(Math.min(flushes.getLast().index(), slowest.getAsLong()), limit);
      long needed = answering.slowest().getAsLong();
      if (needed < end) {
        end = Math.min(end, Math.max(needed, tooLarge(now - answering.bytesMax().getAsLong())));
      }
      if (end >= 0) {
        purge.accept(end);
      }
      while (flushes.size() >= FLUSHES_MAX && flushes.getFirst().index() < end) {
        flushes.removeFirst();
      }
    }
    flushes.addLast(new Flush(index, now));
  }

  /** Returns the index of the last flush that is too long ago; -1 if there is none. */
  private long tooOld() {
    return flushes.stream()
        .limit(Math.max(0, flushes.size() - FLUSHES_MAX + 1))
        .reduce((before, flush) -> flush)
        .map(Flush::index)
        .orElse(-1L);
  }

  /** Returns the index of the first flush after which the log is small enough; -1 for the first. */
  private long tooLarge(long bytesBefore) {
    if (flushes.getFirst().logBytes() >= bytesBefore) {
      return -1;
    }
    return flushes.stream()
        .filter(flush -> flush.logBytes() >= bytesBefore)
        .findFirst()
        .orElseGet(flushes::getLast)
        .index();
  }
}
