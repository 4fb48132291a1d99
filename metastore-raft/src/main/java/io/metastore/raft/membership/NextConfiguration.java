package io.metastore.raft.membership;

import io.metastore.core.message.Member;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Rule for the next step from the log's configuration towards the table of members.
 *
 * <p>A step changes at most one voter, so every majority before it overlaps with every majority
 * after it. That is required for safety, because a leader that Ratis elects during a step uses the
 * new configuration alone. Members without a vote are in no majority, so they come and go together.
 *
 * <pre>
 *   table        configuration   next step
 *   a b c d      a b c           none, until d runs
 *   a b c d      a b c           a b c (d)    d runs, and enters without a vote
 *   a b c d      a b c (d)       a b c d      d has caught up
 *   a b   d      a b c d         a b d
 * </pre>
 */
final class NextConfiguration {
  private NextConfiguration() {}

  /**
   * Returns the members of the next configuration; empty if no step is due.
   *
   * @param running members that have announced themselves
   * @param mayVote true for a new voter of the table that is ready for its vote
   */
  static Optional<List<Member>> of(
      ClusterLog.Configuration now,
      List<Member> table,
      Set<Long> running,
      Predicate<Member> mayVote) {
    Map<Long, Member> listed = new TreeMap<>();
    table.forEach(member -> listed.put(member.getID(), member));
    Map<Long, Member> next = new TreeMap<>();
    for (Member member : now.members()) {
      // The table has the present address.
      Member known = listed.getOrDefault(member.getID(), member);
      next.put(member.getID(), known.toBuilder().setIsLearner(member.getIsLearner()).build());
    }

    boolean aVoterStays = listed.keySet().stream().anyMatch(now::isVoter);
    for (Member member : now.members()) {
      if (aVoterStays && !member.getIsLearner() && !listed.containsKey(member.getID())) {
        next.remove(member.getID());
        return Optional.of(List.copyOf(next.values()));
      }
    }
    for (Member member : table) {
      if (now.lacksVoteOf(member) && mayVote.test(member)) {
        next.put(member.getID(), member);
        return Optional.of(List.copyOf(next.values()));
      }
    }
    boolean changed = next.keySet().removeIf(id -> !now.isVoter(id) && !listed.containsKey(id));
    for (Member member : table) {
      if (running.contains(member.getID()) && !next.containsKey(member.getID())) {
        next.put(member.getID(), member.toBuilder().setIsLearner(true).build());
        changed = true;
      }
    }
    return changed ? Optional.of(List.copyOf(next.values())) : Optional.empty();
  }
}
