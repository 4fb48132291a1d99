package io.metastore.raft.archive;

import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.core.message.LogPosition;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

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

  /** Returns the furthest of some places that the last decision has not seen. */
  Optional<LogPosition> news(List<LogPosition> others) {
    return others.stream().filter(place -> !seen.contains(place)).max(ArchiveSeries.LATER);
  }

  /**
   * Returns true if this member should archive.
   *
   * @param others what the manifests of the other members say now
   */
  boolean isNeeded(List<LogPosition> others, long nowNanos) {
    if (news(others).isPresent()) {
      changedNanos = nowNanos;
    }
    seen = List.copyOf(others);
    return nowNanos - changedNanos >= patienceNanos;
  }
}
