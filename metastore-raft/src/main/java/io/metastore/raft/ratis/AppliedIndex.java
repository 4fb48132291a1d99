package io.metastore.raft.ratis;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Index up to which the store has the log, and those who wait for an index.
 *
 * <p>Thread-safe; nothing blocks.
 */
final class AppliedIndex {
  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by lock, like the fields below.
  private final NavigableMap<Long, List<CompletableFuture<Void>>> waiting = new TreeMap<>();
  private long index;
  private boolean ended;

  AppliedIndex(long index) {
    this.index = index;
  }

  /** Called when readers of the store see all entries up to an index. */
  void advance(long newIndex) {
    reach(newIndex, false).forEach(reached -> reached.complete(null));
  }

  /** Fails all who wait for a later index, now or later, because nothing more is applied. */
  void end() {
    reach(Long.MAX_VALUE, true).forEach(never -> never.completeExceptionally(stopped()));
  }

  private List<CompletableFuture<Void>> reach(long newIndex, boolean ends) {
    List<CompletableFuture<Void>> reached = new ArrayList<>();
    lock.lock();
    try {
      index = ends ? index : newIndex;
      ended |= ends;
      while (!waiting.isEmpty() && waiting.firstKey() <= newIndex) {
        reached.addAll(waiting.pollFirstEntry().getValue());
      }
      return reached;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Waits until the store has all entries up to an index.
   *
   * @return fails if the entries cannot be applied, because the node stops
   */
  CompletableFuture<Void> await(long wanted) {
    lock.lock();
    try {
      if (index >= wanted) {
        return CompletableFuture.completedFuture(null);
      }
      if (ended) {
        return CompletableFuture.failedFuture(stopped());
      }
      CompletableFuture<Void> reached = new CompletableFuture<>();
      waiting.computeIfAbsent(wanted, first -> new ArrayList<>()).add(reached);
      return reached;
    } finally {
      lock.unlock();
    }
  }

  private static MetastoreException stopped() {
    return MetastoreException.of(ErrorCode.STOPPED);
  }
}
