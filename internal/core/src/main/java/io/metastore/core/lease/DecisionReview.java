package io.metastore.core.lease;

import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.message.LeaseCheckpoint;
import io.metastore.core.message.LeaseCheckpointRequest;
import io.metastore.core.message.Proposal;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Last check of a leader's checkpoint or expiry, just before it gets its place in the log (ADR 10).
 * Such a decision names its lease only by the id, and a client can grant that id again:
 *
 * <pre>
 *   applied       grant 7, TTL 10
 *   not applied   revoke 7
 *                 grant 7, TTL 600
 *   decision      7 has 9 s left        dropped, because it would shorten the second lease
 * </pre>
 *
 * <p>Thread-safe.
 */
public final class DecisionReview {
  private final LeaseExpirer expirer;

  /** Creates the review of an expirer's decisions. */
  public DecisionReview(LeaseExpirer expirer) {
    this.expirer = expirer;
  }

  /** Returns true if a proposal is a leader's decision about leases. */
  public static boolean isDecision(Proposal proposal) {
    return proposal.getOnlyInTerm() != 0
        && (proposal.hasLeaseRevoke() || proposal.hasLeaseCheckpoint());
  }

  /** Returns false for a decision that every member will refuse, because its term is over. */
  public static boolean canTakeEffect(Proposal decision, ConsensusStatus status) {
    return status.isLeader() && status.term() == decision.getOnlyInTerm();
  }

  /**
   * Returns the part of a decision that shortens no lease; empty for an expiry that would.
   *
   * @param before the commands that precede the decision in the log
   */
  public Optional<Proposal> safePart(Proposal decision, UnappliedLeases before) {
    if (decision.hasLeaseRevoke()) {
      return isSafe(decision.getLeaseRevoke().getID(), before, lease -> lease.expired)
          ? Optional.of(decision)
          : Optional.empty();
    }
    List<LeaseCheckpoint> safe =
        decision.getLeaseCheckpoint().getCheckpointsList().stream()
            .filter(checkpoint -> isSafe(checkpoint, before))
            .toList();
    var request = LeaseCheckpointRequest.newBuilder().addAllCheckpoints(safe);
    return Optional.of(decision.toBuilder().setLeaseCheckpoint(request).build());
  }

  private boolean isSafe(LeaseCheckpoint checkpoint, UnappliedLeases before) {
    long seconds = checkpoint.getRemainingTTL();
    long now = expirer.now();
    return seconds == 0
        || isSafe(
            checkpoint.getID(),
            before,
            lease -> lease.checkpointed && lease.checkpointSeconds(now) <= seconds);
  }

  private boolean isSafe(long id, UnappliedLeases before, Predicate<TimedLease> holds) {
    // Read first: a command that is no longer among these has reached the deadlines.
    boolean granted = before.hasGrant(id);
    boolean revoked = before.hasRevoke(id);
    Leadership leadership = expirer.currentLeadership();
    // A grant alone fails while the lease exists, and must not keep the lease from expiring.
    return leadership != null
        && !(granted && revoked)
        && leadership.deadlines().test(id, holds).orElse(!granted);
  }
}
