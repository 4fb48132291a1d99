package io.metastore.raft.maintenance;

import io.metastore.core.apply.PublishedViews;
import io.metastore.core.consensus.Consensus;
import io.metastore.core.message.LeaseCheckpointRequest;
import io.metastore.core.message.Proposal;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.origin.ClockDoubts;
import io.metastore.core.task.Chore;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.EpochMicros;
import java.time.Duration;

/**
 * Task by which the leader shows the log that the clock has gone back, or has caught up, also if no
 * client writes. Otherwise a revision from a clock that was ahead would look right once its time
 * has come. See {@link ClockDoubts}.
 */
public record ClockWitness(Consensus consensus, PublishedViews views) {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** Changes nothing in any release. Only the time of its position matters. */
  private static final Proposal NOTHING =
      Proposal.newBuilder().setLeaseCheckpoint(LeaseCheckpointRequest.getDefaultInstance()).build();

  /** Forks the task. */
  public void start(TaskScope scope) {
    scope.forkRetrying(
        "clock-witness", scope.outlastingDamage(Chore.every(INTERVAL::toNanos, this::look)));
  }

  private void look() {
    if (!consensus.status().isLeader() || views.isDistrusted()) {
      return;
    }
    try (PublishedView view = views.acquire()) {
      if (ClockDoubts.isNews(view, EpochMicros.of(consensus.clock().instant()))) {
        // If it is lost, the next look proposes another one.
        var _ = consensus.log().propose(NOTHING, INTERVAL);
      }
    }
  }
}
