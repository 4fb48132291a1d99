package io.metastore.raft.log;

import io.metastore.core.consensus.Reply;
import io.metastore.core.fair.Ticket;
import io.metastore.core.message.Proposal;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Proposal with the future on which its caller waits. Times are on the clock of {@link
 * System#nanoTime()}.
 *
 * @param outcome completed once, whatever happens
 * @param proposedNanos time of the proposal
 * @param deadlineNanos time at which the caller gives up
 */
record PendingProposal(
    Proposal proposal,
    Ticket ticket,
    CompletableFuture<Reply> outcome,
    long proposedNanos,
    long deadlineNanos) {
  /** Longest wait, 146 years. A longer one would overflow for a clock that was read just before. */
  private static final long WAIT_NANOS_MAX = Long.MAX_VALUE / 2;

  /** Creates a proposal that is made now. */
  static PendingProposal of(Proposal proposal, Duration timeout, Ticket ticket, long nowNanos) {
    long wait = Math.min(TimeUnit.NANOSECONDS.convert(timeout), WAIT_NANOS_MAX);
    return new PendingProposal(
        proposal, ticket, new CompletableFuture<>(), nowNanos, nowNanos + wait);
  }

  /**
   * Returns true for commands that keep leases alive and end the expired ones. A full queue refuses
   * none, or an overload would also cost locks, and keep keys that clients no longer need. They are
   * small, and there are few: each belongs to an open call, or is one of the leader's.
   */
  boolean isForLeases() {
    return proposal.hasLeaseRevoke() || proposal.hasLeaseCheckpoint();
  }

  /** Returns another command for the same caller. */
  PendingProposal with(Proposal other) {
    return new PendingProposal(other, ticket, outcome, proposedNanos, deadlineNanos);
  }

  /** A script may send a write and hang up at once, so only a write that has waited is dropped. */
  boolean isAbandoned(long nowNanos) {
    return ticket.hasLeft()
        && !isForLeases()
        && nowNanos - proposedNanos > TimeUnit.SECONDS.toNanos(1);
  }

  boolean isExpired(long nowNanos) {
    return nowNanos - deadlineNanos >= 0;
  }

  /** Answers the proposals of an entry; there is one reply for each, in the same order. */
  static void answer(List<PendingProposal> proposals, List<Reply> replies) {
    for (int i = 0; i < replies.size(); i++) {
      proposals.get(i).outcome().complete(replies.get(i));
    }
  }
}
