package io.metastore.raft.log;

import io.metastore.api.error.ErrorCode;
import io.metastore.core.consensus.Reply;
import io.metastore.core.lease.DecisionReview;
import io.metastore.core.lease.UnappliedLeases;
import io.metastore.core.message.Proposal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiFunction;

/**
 * Gives a leader's decisions about leases their place in the log. No grant or revoke gets between
 * the {@link DecisionReview} of a decision and that place. Thread-safe.
 */
final class LeaseOrder {
  private final UnappliedLeases unapplied = new UnappliedLeases();
  // Held from the review of a batch until its entry is in the leader's queue.
  private final ReentrantLock placing = new ReentrantLock();
  // Set once, before the expirer runs.
  private volatile BiFunction<Proposal, UnappliedLeases, Optional<Proposal>> review =
      (decision, before) -> Optional.of(decision);

  void reviewWith(BiFunction<Proposal, UnappliedLeases, Optional<Proposal>> safePart) {
    review = safePart;
  }

  /** Called before an entry of any member is queued at the leader. */
  void arrives(byte[] entry, CompletableFuture<Void> outcome) {
    List<UnappliedLeases.Command> commands = UnappliedLeases.in(entry);
    if (!commands.isEmpty()) {
      locked(() -> unapplied.add(commands));
      var _ = outcome.whenComplete((applied, failure) -> unapplied.remove(commands));
    }
  }

  /** Takes the unsafe decisions out of a new batch, and submits the batch. */
  void submit(List<PendingProposal> batch, RaftLog log, Runnable submit) {
    List<PendingProposal> decisions = decisions(batch, log);
    if (decisions.isEmpty()) {
      submit.run();
      return;
    }
    locked(
        () -> {
          List<PendingProposal> safe = new ArrayList<>();
          for (PendingProposal each : decisions) {
            review
                .apply(each.proposal(), unapplied)
                .ifPresentOrElse(
                    part -> safe.add(each.with(part)),
                    () -> each.outcome().complete(new Reply.Refused(ErrorCode.LEASE_EXIST)));
          }
          batch.removeAll(Set.copyOf(decisions));
          // First, because the review has not seen the grants of this batch.
          batch.addAll(0, safe);
          submit.run();
        });
  }

  /** Submits a batch again if its decisions are still safe. An entry never changes (ADR 13). */
  void resubmit(List<PendingProposal> batch, RaftLog log, Runnable submit, Runnable giveUp) {
    List<PendingProposal> decisions = decisions(batch, log);
    if (decisions.isEmpty()) {
      submit.run();
    } else {
      locked(() -> (decisions.stream().allMatch(this::isStillSafe) ? submit : giveUp).run());
    }
  }

  private boolean isStillSafe(PendingProposal decision) {
    // A renewal does not wait for a checkpoint that has timed out.
    return !decision.outcome().isDone()
        && review.apply(decision.proposal(), unapplied).equals(Optional.of(decision.proposal()));
  }

  private static List<PendingProposal> decisions(List<PendingProposal> batch, RaftLog log) {
    List<PendingProposal> found = new ArrayList<>();
    for (PendingProposal pending : batch) {
      if (DecisionReview.isDecision(pending.proposal())
          && DecisionReview.canTakeEffect(pending.proposal(), log.status())) {
        found.add(pending);
      }
    }
    return found;
  }

  private void locked(Runnable action) {
    placing.lock();
    try {
      action.run();
    } finally {
      placing.unlock();
    }
  }
}
