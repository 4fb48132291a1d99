package io.metastore.raft.incarnation;

import io.metastore.core.message.Introduction;
import io.metastore.core.message.LastEntry;
import io.metastore.core.message.Leadership;
import io.metastore.core.message.LogStanding;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What one member knows about the origin of its log (ADR 45). Immutable.
 *
 * <p>Raft takes two entries with the same term and index for equal. That is wrong after most voters
 * have returned to older copies of their directories. In this example the copies end at entry 5 of
 * term 1, and two replicas have kept their data:
 *
 * <pre>
 *   the voters   1:1 … 1:5   2:6 … 2:20   term 2 has the id B, and follows 1:5
 *   replica r1   1:1 … 1:5   2:6 … 2:9    term 2 has the id A
 *   replica r2   1:1 … 1:5   1:6 … 1:9    1:9 is committed, so no later term can follow 1:5
 * </pre>
 *
 * <p>A leadership that is not known proves nothing.
 */
record LogHistory(LogStanding log, List<Leadership> leaderships) {
  static LogHistory of(Introduction member) {
    return new LogHistory(member.getLog(), member.getLeadershipsList());
  }

  /** Returns true if the two logs cannot both stem from one cluster that has kept its data. */
  boolean contradicts(LogHistory other) {
    return hasOtherIdThan(other) || lacksCommitOf(other) || other.lacksCommitOf(this);
  }

  private boolean hasOtherIdThan(LogHistory other) {
    long sharedTerm = Math.min(log.getLast().getTerm(), other.log.getLast().getTerm());
    Map<Long, Leadership> theirs = other.byTerm();
    return leaderships.stream()
        .filter(own -> own.getTerm() <= sharedTerm)
        .anyMatch(own -> theirs.getOrDefault(own.getTerm(), own).getId() != own.getId());
  }

  /** Follows the leaderships of this log back to the other member's last committed entry. */
  private boolean lacksCommitOf(LogHistory other) {
    LastEntry wanted = other.log.getCommitted();
    // A leader has all committed entries from its election on, unless it has been deposed.
    long term = isLeaderFor(other) ? log.getTerm() : log.getCommitted().getTerm();
    Map<Long, Leadership> own = byTerm();
    while (term > wanted.getTerm()) {
      LastEntry previous = own.getOrDefault(term, Leadership.getDefaultInstance()).getPrevious();
      if (previous.getTerm() == 0 || previous.getTerm() >= term) {
        return false;
      }
      if (previous.getTerm() < wanted.getTerm() || previous.getIndex() < wanted.getIndex()) {
        return true;
      }
      term = previous.getTerm();
    }
    return false;
  }

  /** Returns true if this member leads, and the other one knows no later term. */
  boolean isLeaderFor(LogHistory other) {
    return log.getLeads() && log.getTerm() >= other.log.getTerm();
  }

  private Map<Long, Leadership> byTerm() {
    Map<Long, Leadership> byTerm = new HashMap<>();
    leaderships.forEach(leadership -> byTerm.put(leadership.getTerm(), leadership));
    return byTerm;
  }
}
