package io.metastore.raft.ratis.replication;

import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Role of one follower, which decides when it gets an entry. A voter or learner gets an entry as
 * soon as the leader's log has it. A replica gets only committed entries (ADR 73). Thread-safe.
 */
final class FollowerRole {
  private static final long NONE = Long.MAX_VALUE;

  private final RaftLog log;
  private final boolean beganAsVoter;
  private volatile boolean replica;
  // Index whose commit must wake the sender's thread. NONE while a request is in flight.
  private volatile long awaitedIndex = NONE;
  // Set by the sender's thread, and cleared by its streams.
  private volatile boolean recovering;

  FollowerRole(RaftLog log, boolean beganAsVoter) {
    this.log = log;
    this.beganAsVoter = beganAsVoter;
  }

  /**
   * Records whether the table of members marks the follower as a replica. The mark of a voter is
   * ignored: after {@code --force-new-cluster}, a store that is behind may still have it. Treating
   * that voter as a replica could prevent every commit.
   */
  void setMarked(boolean marked) {
    replica = marked && !beganAsVoter;
  }

  boolean isReplica() {
    return replica;
  }

  /** Returns true for a replica that was told to fetch a snapshot, and has not caught up since. */
  boolean isRecovering() {
    return replica && recovering;
  }

  void setRecovering(boolean now) {
    recovering = now;
  }

  /** Returns true if the follower may get an entry now. Only a stream with room calls this. */
  boolean mayGet(long index) {
    if (!replica) {
      return index < log.getNextIndex();
    }
    // Before the comparison, so that no commit is missed.
    awaitedIndex = index;
    if (index > log.getLastCommittedIndex()) {
      return false;
    }
    awaitedIndex = NONE;
    return true;
  }

  /** Returns true once when the entry that a replica waits for is committed. */
  boolean takeCommit() {
    boolean committed = log.getLastCommittedIndex() >= awaitedIndex;
    if (committed) {
      awaitedIndex = NONE;
    }
    return committed;
  }
}
