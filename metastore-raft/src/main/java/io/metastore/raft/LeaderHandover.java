package io.metastore.raft;

import io.metastore.core.consensus.ConsensusStatus;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** First step of a member that stops in order: it leaves the cluster with a leader. Stateless. */
final class LeaderHandover {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderHandover.class);

  /** Time for a new leader to commit its first entry. */
  private static final Duration SUCCESSOR_MAX = Duration.ofMillis(250);

  private LeaderHandover() {}

  /**
   * Transfers the leadership, and stays until the successor serves. So this member's copy counts
   * for the successor's first entry, and writes do not wait for the slowest of the others.
   */
  static void run(NodeParts parts, NodeLogListener listener) throws InterruptedException {
    listener.closing();
    parts.ratis.retire();
    if (!parts.log.status().isLeader() || !parts.log.hasQuorum()) {
      return;
    }
    parts.membership.transferLeadership(NodeParts.DRAIN_MAX);
    ConsensusStatus after = parts.log.status();
    if (after.hasLeader() && !after.isLeader()) {
      try {
        parts.barrier.await().get(SUCCESSOR_MAX.toNanos(), TimeUnit.NANOSECONDS);
      } catch (ExecutionException | TimeoutException e) {
        LOG.debug("the new leader does not serve yet, stopping all the same", e);
      }
    }
  }
}
