package io.metastore.raft.ratis.replication;

import io.metastore.core.consensus.Backlog;
import io.metastore.raft.apply.Flusher;
import io.metastore.raft.apply.LogRetention;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongFunction;

/**
 * Log entries that this member has received and not applied, and the rule for when the leader may
 * send more. Without a limit, a member whose store is slower than that of the leader would fill its
 * disk with the log, and its memory with the log's index.
 *
 * <p>Above the limit, the leader gets its answer later. So it waits, and commits with the others.
 *
 * <p>Thread-safe.
 */
public final class UnappliedEntries {
  /**
   * As much as a leader keeps for a slow member, which needs a snapshot when it is further behind.
   */
  public static final long BYTES_MAX = LogRetention.BYTES_MAX;

  private static final CompletableFuture<Void> AT_ONCE = CompletableFuture.completedFuture(null);

  private record Request(long last, long bytes) {}

  private final long bytesMax;
  private final LongFunction<CompletableFuture<Void>> applied;
  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by lock. The oldest request is first.
  private final Deque<Request> requests = new ArrayDeque<>();
  private long bytes;

  /**
   * Creates a record without entries.
   *
   * @param bytesMax size of the entries at which the leader waits; each counts with {@link
   *     Flusher#ENTRY_BYTES} besides its own size
   * @param applied waits until the entries up to an index are applied
   */
  public UnappliedEntries(long bytesMax, LongFunction<CompletableFuture<Void>> applied) {
    this.bytesMax = bytesMax;
    this.applied = applied;
  }

  public Backlog backlog(long appliedIndex) {
    lock.lock();
    try {
      forgetUpTo(appliedIndex);
      return new Backlog("received", bytes, bytesMax);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Adds the entries of a request, which are in the log.
   *
   * @param size size of the request in bytes
   * @param appliedIndex index of the last applied entry
   * @param committedIndex index up to which entries can be applied
   * @return completes when the leader may send more
   */
  public CompletableFuture<Void> add(
      long first, int entries, int size, long appliedIndex, long committedIndex) {
    long wanted = appliedIndex;
    lock.lock();
    try {
      // The leader sends entries again if it got no answer, and a new leader may replace some.
      while (!requests.isEmpty() && requests.getLast().last() >= first) {
        bytes -= requests.removeLast().bytes();
      }
      long added = size + entries * Flusher.ENTRY_BYTES;
      requests.add(new Request(first + entries - 1, added));
      bytes += added;
      forgetUpTo(appliedIndex);
      long left = bytes;
      for (Request oldest : requests) {
        if (left <= bytesMax) {
          break;
        }
        left -= oldest.bytes();
        wanted = oldest.last();
      }
    } finally {
      lock.unlock();
    }
    // Others are applied only after further messages of the leader, which must not wait for them.
    wanted = Math.min(wanted, committedIndex);
    return wanted > appliedIndex ? applied.apply(wanted) : AT_ONCE;
  }

  private void forgetUpTo(long appliedIndex) {
    while (!requests.isEmpty() && requests.getFirst().last() <= appliedIndex) {
      bytes -= requests.removeFirst().bytes();
    }
  }
}
