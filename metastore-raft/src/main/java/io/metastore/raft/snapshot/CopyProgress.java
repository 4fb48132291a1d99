package io.metastore.raft.snapshot;

import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Time since the copy of a snapshot has last advanced. The fetching thread writes; any may read.
 */
public final class CopyProgress {
  /** After so many lost copies in a row, a further one is no progress: they may never end. */
  private static final int LOST_MAX = 3;

  private volatile @Nullable Long advancedNanos;
  private volatile boolean restoring;
  private final AtomicInteger lost = new AtomicInteger();

  void advanced() {
    if (lost.get() < LOST_MAX) {
      advancedNanos = System.nanoTime();
    }
  }

  /** Called before the engine restores the files. It does not tell its progress. */
  void restoring() {
    restoring = lost.get() < LOST_MAX;
  }

  /** Called when a failure has made the received files useless. */
  void lost() {
    lost.incrementAndGet();
  }

  void restored(boolean opened) {
    if (opened) {
      lost.set(0);
    }
    advanced();
    restoring = false;
  }

  /** Returns the time without progress; {@code Long.MAX_VALUE} if there has been no copy. */
  public long idleNanos(long nowNanos) {
    if (restoring) {
      return 0;
    }
    Long last = advancedNanos;
    return last == null ? Long.MAX_VALUE : nowNanos - last;
  }
}
