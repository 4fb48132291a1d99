package io.metastore.raft.explorer;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Predicate;

/**
 * Invariants of what must precede a candidacy and a vote. Each cause is reported before it can have
 * its effect, and is never forgotten. Thread-safe.
 */
final class ElectionInvariants {
  private record Bid(String candidate, long term) {}

  private record Vote(String voter, Bid bid) {}

  private final Trace trace;
  private final Predicate<Set<String>> enough;
  private final Map<Bid, Set<String>> preVotes = new ConcurrentHashMap<>();
  private final Set<Bid> transfers = ConcurrentHashMap.newKeySet();
  private final Set<Vote> written = ConcurrentHashMap.newKeySet();

  /**
   * Creates the invariants of one schedule.
   *
   * @param enough tells whether the pre-votes of some members allow a candidacy
   */
  ElectionInvariants(Trace trace, Predicate<Set<String>> enough) {
    this.trace = trace;
    this.enough = enough;
  }

  /** Called when a pre-vote for a coming term is on its way to a candidate. */
  void preVoted(String voter, long term, String candidate) {
    preVotesOf(new Bid(candidate, term)).add(voter);
  }

  private Set<String> preVotesOf(Bid bid) {
    return preVotes.computeIfAbsent(
        bid, first -> new ConcurrentSkipListSet<>(Set.of(bid.candidate())));
  }

  /** Called when a leader asks a member to stand in a coming term. */
  void transferred(long term, String candidate) {
    transfers.add(new Bid(candidate, term));
  }

  /** Called when a vote is on the voter's disk. */
  void written(String voter, long term, String candidate) {
    written.add(new Vote(voter, new Bid(candidate, term)));
  }

  /** Called when a candidate asks for a vote. */
  void stands(long term, String candidate) {
    votes(candidate, term, candidate);
    Bid bid = new Bid(candidate, term);
    if (!transfers.contains(bid) && !enough.test(preVotesOf(bid))) {
      trace.violation(
          Invariant.PRE_VOTE_FIRST,
          "%s stands in term %d with the pre-votes of %s"
              .formatted(candidate, term, preVotesOf(bid)));
    }
  }

  /** Called when a vote has left the voter. */
  void votes(String voter, long term, String candidate) {
    if (!written.contains(new Vote(voter, new Bid(candidate, term)))) {
      trace.violation(
          Invariant.VOTE_ON_DISK,
          "%s has not written its vote for %s in term %d".formatted(voter, candidate, term));
    }
  }
}
