package io.metastore.raft.explorer;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Invariants of what a member tells others, for as long as it keeps one data directory.
 *
 * <p>Votes and confirmations travel on different connections, and a confirmation waits for the
 * disk. The order in which they leave a member therefore proves nothing. A confirmation is wrong if
 * its request arrived after the vote had left, or if the vote ignores the confirmed entry.
 *
 * <p>Thread-safe.
 */
final class Promises {
  /**
   * Vote for a candidate whose log ends at an entry.
   *
   * @param heardTerm term of the latest leader that may have shortened the voter's log before
   */
  private record Vote(String candidate, Position last, long heardTerm) {}

  /** Entry in an earlier directory that was committed in a term, or before. */
  private record Lost(Position entry, long term) {}

  private final String member;
  private final Lost lost;
  private final Trace trace;
  private final Guarded guarded = new Guarded();

  // All guarded. The keys are terms.
  private final NavigableMap<Long, Vote> votes = new TreeMap<>();
  private final NavigableMap<Long, Position> confirmed = new TreeMap<>();
  private final NavigableSet<Long> heard = new TreeSet<>();
  private final Map<Long, String> inherited = new HashMap<>();
  private long term;

  Promises(String member, Trace trace) {
    this(member, trace, new Lost(Position.NONE, 0));
  }

  private Promises(String member, Trace trace, Lost lost) {
    this.member = member;
    this.lost = lost;
    this.trace = trace;
  }

  /**
   * Returns the promises of the member's next directory. Committed entries still bind it, and so do
   * votes that have elected a leader. Of its other promises nobody may know.
   */
  Promises afterLoss(LogInvariants logs) {
    Promises next =
        new Promises(member, trace, new Lost(logs.lastCommittedAt(member), logs.lastCommitTerm()));
    guarded.run(
        () -> {
          next.inherited.putAll(inherited);
          votes.forEach(
              (voteTerm, vote) ->
                  logs.leaderOf(voteTerm)
                      .filter(vote.candidate()::equals)
                      .ifPresent(leader -> next.inherited.put(voteTerm, leader)));
        });
    return next;
  }

  /** Returns the latest term in which the member has voted or followed a leader. */
  long term() {
    return guarded.get(() -> term);
  }

  /** Called before the member gets entries or a snapshot, which may shorten its log. */
  void hears(long leaderTerm) {
    guarded.run(() -> heard.add(leaderTerm));
  }

  /** Called for a vote of the member, also for itself. */
  void votes(long voteTerm, String candidate, Position last) {
    guarded.run(
        () -> {
          term = Math.max(term, voteTerm);
          long heardTerm = Objects.requireNonNullElse(heard.floor(voteTerm), 0L);
          Vote first =
              votes.computeIfAbsent(voteTerm, none -> new Vote(candidate, last, heardTerm));
          // A rolled-back copy may be a candidate until it meets a peer. It then counts no votes.
          String earlier =
              candidate.equals(member)
                  ? first.candidate()
                  : inherited.getOrDefault(voteTerm, first.candidate());
          if (!earlier.equals(candidate)) {
            trace.violation(
                Invariant.ONE_VOTE,
                "%s votes for %s and %s in term %d"
                    .formatted(member, earlier, candidate, voteTerm));
          }
          supports(voteTerm, candidate, last);
          confirmed.headMap(voteTerm).forEach((old, entry) -> compare(old, entry, voteTerm, first));
        });
  }

  /** Called for a vote or a pre-vote of the member. */
  void supports(long voteTerm, String candidate, Position last) {
    if (voteTerm > lost.term() && last.isBefore(lost.entry()) && !candidate.equals(member)) {
      trace.violation(
          Invariant.NO_FORGOTTEN_ENTRY,
          "%s has lost the committed %s, and votes in term %d for %s, whose log ends at %s"
              .formatted(member, lost.entry(), voteTerm, candidate, last));
    }
  }

  /** Called before the member appends an entry of a leader, whether or not it will confirm it. */
  void appends(long leaderTerm, Position entry) {
    long promised = term();
    if (leaderTerm < promised) {
      trace.violation(
          Invariant.NO_OLD_ENTRY,
          "%s appends %s for the leader of term %d in term %d"
              .formatted(member, entry, leaderTerm, promised));
    }
  }

  /**
   * Called when the member accepts a request of a leader.
   *
   * @param termAtArrival {@link #term} before the request was delivered
   * @param last last entry in the request; {@link Position#NONE} if it has none
   */
  void confirms(long leaderTerm, long termAtArrival, Position last) {
    confirms(leaderTerm, leaderTerm, termAtArrival, last);
  }

  /**
   * Does the same for an answer that names the member's term. A member whose disk stalls confirms a
   * heartbeat without entering its term.
   */
  void confirms(long leaderTerm, long ownTerm, long termAtArrival, Position last) {
    guarded.run(
        () -> {
          term = Math.max(term, last.equals(Position.NONE) ? ownTerm : leaderTerm);
          if (leaderTerm < termAtArrival) {
            trace.violation(
                Invariant.NO_OLD_CONFIRMATION,
                "%s accepts a request of term %d that arrived in term %d"
                    .formatted(member, leaderTerm, termAtArrival));
          }
          if (!last.equals(Position.NONE)) {
            confirmed.merge(leaderTerm, last, (one, other) -> one.isBefore(other) ? other : one);
            votes
                .tailMap(leaderTerm, false)
                .forEach((later, vote) -> compare(leaderTerm, last, later, vote));
          }
        });
  }

  private void compare(long leaderTerm, Position entry, long voteTerm, Vote vote) {
    if (vote.last().isBefore(entry) && vote.heardTerm() <= leaderTerm) {
      trace.violation(
          Invariant.NO_OLD_CONFIRMATION,
          "%s confirms %s in term %d, and votes in term %d for %s, whose log ends at %s"
              .formatted(member, entry, leaderTerm, voteTerm, vote.candidate(), vote.last()));
    }
  }
}
