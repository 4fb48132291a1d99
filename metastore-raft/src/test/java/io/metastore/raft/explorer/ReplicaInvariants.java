package io.metastore.raft.explorer;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Invariants of replicas (ADR 73). All other invariants count only the voters of a configuration,
 * so they notice a quorum that needs a replica. Thread-safe.
 */
final class ReplicaInvariants {
  /** Beginning of the name of each replica. */
  static final String PREFIX = "r";

  private record Sender(long term, String replicaId) {}

  private final Trace trace;
  private final LogInvariants logs;
  // The highest index in any log when a leader was first seen to know a replica as one.
  private final Map<Sender, Long> knownAfter = new ConcurrentHashMap<>();

  ReplicaInvariants(Trace trace, LogInvariants logs) {
    this.trace = trace;
    this.logs = logs;
  }

  static boolean isReplica(String member) {
    return member.startsWith(PREFIX);
  }

  /**
   * Called for what only a voter may do.
   *
   * @param action what the member does, for the report
   */
  void requireVoter(String member, String action) {
    if (isReplica(member)) {
      trace.violation(Invariant.REPLICA_NO_VOTER, member + " " + action);
    }
  }

  /** Called for a configuration in any log. */
  void configured(Voters voters) {
    Stream.concat(voters.current().stream(), voters.previous().stream())
        .forEach(voter -> requireVoter(voter, "is among the voters " + voters));
  }

  /**
   * Called when entries for a replica have left the leader of a term. A new leader treats a replica
   * like any learner until its store has the replica's mark.
   *
   * @param known true if the leader has that mark by now
   */
  void sent(long term, String replicaId, boolean known, Position last) {
    Sender sender = new Sender(term, replicaId);
    if (known) {
      knownAfter.putIfAbsent(sender, logs.highestIndex());
    }
    if (logs.isCommitted(last)) {
      trace.count("requests with committed entries for replicas");
    } else if (last.index() <= knownAfter.getOrDefault(sender, Long.MAX_VALUE)) {
      trace.count("requests with uncommitted entries for unknown replicas");
    } else {
      trace.violation(
          Invariant.REPLICA_GETS_COMMITTED,
          "the leader of term %d sends the uncommitted %s to %s".formatted(term, last, replicaId));
    }
  }
}
