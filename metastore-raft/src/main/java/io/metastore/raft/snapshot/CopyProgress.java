package io.metastore.raft.snapshot;

import org.jspecify.annotations.Nullable;

/**
 * Time since the copy of a snapshot has last advanced. The fetching thread writes; any may read.
 */
public final class CopyProgress {
  private volatile @Nullable Long advancedNanos;
  private volatile boolean restoring;
  // After a snapshot that could not be restored, the same copy may be repeated without end.
  private volatile boolean futile;

  void advanced() {
    if (!futile) {
      advancedNanos = System.nanoTime();
    }
  }

  /** Called before the engine restores the files. It does not tell its progress. */
  void restoring() {
    restoring = !futile;
  }

  void restored(boolean inVain) {
    futile = inVain;
    advanced();
    restoring = false;
  }

  /** Returns the time without progress; {@code Long.MAX_VALUE} if there has been no copy. */
  public long idleNanos() {
    if (restoring) {
      return 0;
    }
    Long last = advancedNanos;
    return last == null ? Long.MAX_VALUE : System.nanoTime() - last;
  }
}
