package io.metastore.raft.options;

import io.metastore.api.OpenOptions.Elections;
import java.time.Duration;

/**
 * Intervals and limits of a node.
 *
 * @param heartbeatInterval time between a leader's heartbeats
 * @param electionTimeout time without a leader after which a member becomes a candidate, at least
 *     five heartbeat intervals
 * @param watchProgressInterval time between progress notifications to watches that request them
 * @param leaseCheckpoints true if the leader writes the remaining time of long leases into the log
 *     from time to time, so that a new leader does not give them their full TTL again
 * @param tokenTtl time for which a random token is valid after its last use
 */
public record TuningOptions(
    Duration heartbeatInterval,
    Duration electionTimeout,
    Duration watchProgressInterval,
    boolean leaseCheckpoints,
    Duration tokenTtl,
    Limits limits) {
  /** The defaults, which are those of etcd as far as etcd has the option. */
  public static final TuningOptions DEFAULTS =
      new TuningOptions(
          Elections.DEFAULT.heartbeatInterval(),
          Elections.DEFAULT.electionTimeout(),
          Duration.ofMinutes(10),
          false,
          Duration.ofMinutes(5),
          new Limits(5000, 1536 * 1024, 128));

  /**
   * Limits of clients' writes.
   *
   * @param proposalQueueMax maximum number of proposals that wait for the log, at least 1
   * @param requestBytesMax size of the largest proposal, in bytes
   * @param txnOpsMax maximum number of conditions, or of operations in a branch, of a transaction
   */
  public record Limits(int proposalQueueMax, int requestBytesMax, int txnOpsMax) {}

  /** Returns the same options with another heartbeat interval and election timeout. */
  public TuningOptions withElections(Duration heartbeat, Duration election) {
    return new TuningOptions(
        heartbeat, election, watchProgressInterval, leaseCheckpoints, tokenTtl, limits);
  }

  /** Returns the time within which the other members notice that a leader is lost. */
  public Duration leaderMissedWithin() {
    return electionTimeout.plus(electionTimeout);
  }
}
