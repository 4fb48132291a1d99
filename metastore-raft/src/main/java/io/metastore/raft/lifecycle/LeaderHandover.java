package io.metastore.raft.lifecycle;

import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.raft.log.RaftLog;
import io.metastore.raft.log.ReadBarrier;
import io.metastore.raft.membership.Membership;
import io.metastore.raft.ratis.RatisServer;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** First step of a member that stops in order: it leaves the cluster with a leader. Stateless. */
public final class LeaderHandover {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderHandover.class);

  /** Time for a new leader to commit its first entry. */
  private static final Duration SUCCESSOR_MAX = Duration.ofMillis(250);

  private LeaderHandover() {}

  /**
   * Transfers the leadership, and stays until the successor serves. So this member's copy counts
   * for the successor's first entry, and writes do not wait for the slowest of the others.
   */
  public static void run(
      RatisServer ratis,
      RaftLog log,
      Membership membership,
      ReadBarrier barrier,
      Duration transferMax)
      throws InterruptedException {

    ratis.retire();
    if (!log.status().isLeader() || !log.hasQuorum()) {
      return;
    }
    membership.transferLeadership(transferMax, "this member stops");
    ConsensusStatus after = log.status();
    if (after.hasLeader() && !after.isLeader()) {
      try {
        barrier.await(SUCCESSOR_MAX).get();
      } catch (ExecutionException e) {
        LOG.debug("the new leader does not serve yet, stopping all the same", e);
      }
    }
  }
}
