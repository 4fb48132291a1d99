package io.metastore.raft.divergence;

import io.metastore.raft.options.DivergenceOptions;

/**
 * Times at which the leader lets all members hash their whole stores. The intervals count from 1970
 * by the wall clock, so neither a restart nor an election begins them again. A jump of that clock
 * costs one more check. Belongs to one task.
 */
public final class HashSchedule {
  private final DivergenceOptions options;
  private long lastNanos;
  private long lastCompaction;

  /**
   * Creates the schedule.
   *
   * @param nowNanos time since 1970
   * @param compactedRevision present compaction mark
   */
  public HashSchedule(DivergenceOptions options, long nowNanos, long compactedRevision) {
    this.options = options;
    this.lastNanos = nowNanos;
    this.lastCompaction = compactedRevision;
  }

  /**
   * Returns true if it is time. To be called on every member, so that a new leader does not repeat
   * what the last one did.
   */
  public boolean isDue(long nowNanos, long compactedRevision) {
    long length = options.wholeInterval().toNanos();
    boolean interval = length > 0 && nowNanos / length != lastNanos / length;
    boolean compacted = options.afterCompaction() && compactedRevision > lastCompaction;
    lastNanos = nowNanos;
    lastCompaction = compactedRevision;
    return interval || compacted;
  }
}
