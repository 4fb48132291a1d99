package io.metastore.raft.options;

import io.metastore.api.OpenOptions;
import io.metastore.api.memory.MemoryBudget;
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
 * @param memoryBytes memory budget of the node and its front end: the limits of queues, watches,
 *     replies and caches are shares of it. At least 16 MiB, at most the size of the heap
 */
public record TuningOptions(
    Duration heartbeatInterval,
    Duration electionTimeout,
    Duration watchProgressInterval,
    boolean leaseCheckpoints,
    Duration tokenTtl,
    Limits limits,
    long memoryBytes) {
  /** The defaults, which are those of etcd as far as etcd has the option. */
  public static final TuningOptions DEFAULTS =
      new TuningOptions(
          OpenOptions.HEARTBEAT_INTERVAL,
          OpenOptions.ELECTION_TIMEOUT,
          Duration.ofMinutes(10),
          false,
          Duration.ofMinutes(5),
          new Limits(5000, 1536 * 1024, 128, 0, Duration.ZERO),
          MemoryBudget.ofHeap().bytes());

  /**
   * Limits of clients' requests.
   *
   * @param proposalQueueMax maximum number of proposals that wait for the log, at least 1
   * @param requestBytesMax size of the largest proposal, in bytes
   * @param txnOpsMax maximum number of conditions, or of operations in a branch, of a transaction
   * @param keyBytesMax length of the longest key that a put may have; 0 for no limit
   * @param requestTimeout see {@link TuningOptions#requestTimeout}; zero for its default
   */
  public record Limits(
      int proposalQueueMax,
      int requestBytesMax,
      int txnOpsMax,
      int keyBytesMax,
      Duration requestTimeout) {}

  /**
   * Returns the time for which a call may wait for the cluster, unless the call names a time. The
   * default is the {@link #peerTimeout}.
   */
  public Duration requestTimeout() {
    return limits.requestTimeout().isZero() ? peerTimeout() : limits.requestTimeout();
  }

  /**
   * Returns the time for a member's own requests to the cluster. It is etcd's limit for a request:
   * 5 s and two election timeouts.
   */
  public Duration peerTimeout() {
    return Duration.ofSeconds(5).plus(leaderMissedWithin());
  }

  /** Returns the time within which the other members notice that a leader is lost. */
  public Duration leaderMissedWithin() {
    return electionTimeout.plus(electionTimeout);
  }
}
