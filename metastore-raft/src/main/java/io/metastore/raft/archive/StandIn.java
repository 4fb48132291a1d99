package io.metastore.raft.archive;

import io.metastore.core.message.LogPosition;
import java.time.Duration;
import java.util.List;

/**
 * Rule for when a follower archives instead of the leader. It does if the leader has no archive,
 * cannot write to it, or has one of its own that this member does not see. Belongs to one thread.
 */
final class StandIn {
  private final long patienceNanos;
  private List<LogPosition> seen = List.of();
  private long changedNanos;

  /**
   * Creates the decision.
   *
   * @param patience time without a sign of another member
   */
  StandIn(Duration patience, long nowNanos) {
    this.patienceNanos = patience.toNanos();
    this.changedNanos = nowNanos;
  }

  /** Begins to wait anew, because no member has had anything to archive before this time. */
  void restart(long nowNanos) {
    changedNanos = nowNanos;
  }

  /**
   * Returns true if this member should archive.
   *
   * @param others what the manifests of the other members say now
   */
  boolean isNeeded(List<LogPosition> others, long nowNanos) {
    if (!others.equals(seen)) {
      seen = List.copyOf(others);
      changedNanos = nowNanos;
    }
    return nowNanos - changedNanos >= patienceNanos;
  }
}
