package io.metastore.core.consensus;

import io.metastore.api.error.ErrorCode;
import io.metastore.core.message.MemberCommand;

/**
 * Receiver of the measurements of one node. Implementations are thread-safe, return at once and do
 * not throw. Durations are in nanoseconds.
 */
public interface NodeMetrics {
  /** Receiver that ignores everything. */
  NodeMetrics NONE = new NodeMetrics() {};

  /** Called when the proposer passes a log entry with this number of proposals to consensus. */
  default void proposed(int proposals) {}

  /**
   * Called when a proposal fails for a reason that is not the caller's: full queue, timeout, no
   * leader.
   */
  default void proposalFailed() {}

  /** Called when one drain of the commit stream is applied, with the number of its proposals. */
  default void applied(int proposals, long durationNanos) {}

  /** Called when the engine has committed a batch. */
  default void engineCommitted(long durationNanos) {}

  /** Called when this member has compacted the store at a revision, without a client's request. */
  default void autoCompacted(long revision) {}

  /** Called when the log was forced to disk. */
  default void logSynced(long durationNanos) {}

  /**
   * Called now and then while a write to a disk does not finish, with the time since the last call.
   *
   * @param disk {@code log} or {@code store}
   */
  default void diskStalled(String disk, long durationNanos) {}

  /**
   * Called about once a second with the space on a disk.
   *
   * @param disk {@code log} or {@code store}
   * @param reserveBytes free space below which puts are refused
   */
  default void diskMeasured(String disk, long freeBytes, long reserveBytes) {}

  /** Called when a read barrier was passed, with the number of readers that shared it. */
  default void readBarrierPassed(int readers, long durationNanos) {}

  /** Called when a read barrier failed. */
  default void readBarrierFailed() {}

  /** Called when a lease was granted, on every member. */
  default void leaseGranted() {}

  /** Called when a lease was revoked for any reason, on every member. */
  default void leaseRevoked() {}

  /** Called when this member renewed a lease as the leader. */
  default void leaseRenewed() {}

  /** Called when this member, as the leader, revoked an expired lease. */
  default void leaseExpired() {}

  /**
   * Called when the leader changes.
   *
   * @param known false if there is no leader now
   */
  default void leaderChanged(boolean known) {}

  /**
   * Called when another member answered a heartbeat of this member, the leader.
   *
   * @param member id of the other member
   */
  default void heartbeatAnswered(long member, long durationNanos) {}

  /** Called when a follower did not answer a heartbeat of this member, the leader. */
  default void heartbeatFailed() {}

  /** Called when log entries, a heartbeat, or the answer to them were sent to another member. */
  default void peerSent(long member, int bytes) {}

  /** Called when log entries, a heartbeat, or the answer to them came from another member. */
  default void peerReceived(long member, int bytes) {}

  /** Called when log entries or a heartbeat could not be sent to another member. */
  default void peerSendFailed(long member) {}

  /** Called when this member could not take log entries or a heartbeat of another member. */
  default void peerReceiveFailed(long member) {}

  /** Called when another member stops answering this member, the leader. */
  default void peerLost(long own, long member) {}

  /** Called when this member finds that its store and those of others differ. */
  default void storesDiffer() {}

  /**
   * Called when this member begins, and when it ends, to replace its store by a snapshot of the
   * leader's.
   */
  default void snapshotInstalling(boolean begins) {}

  /** Called when a client has received a whole snapshot of this size. */
  default void snapshotSent(long bytes) {}

  /**
   * Called when this member has changed the members without a client's request: as the leader, for
   * a member that joins or for a program that embeds one; or because its own client URLs are new.
   *
   * @param certain false if the change was proposed, but its outcome is unknown
   */
  default void membersChanged(MemberCommand change, boolean certain) {}

  /** Called when this member, as the leader, gave a learner a vote. */
  default void learnerPromoted() {}

  /** Called when this member, as the leader, refused to give a learner a vote. */
  default void learnerNotPromoted(ErrorCode reason) {}

  /** Called when the archive is known to be complete up to a time, in milliseconds since 1970. */
  default void archived(long timeMillis) {}

  /** Called when this member has written a snapshot into the archive. */
  default void archiveSnapshotWritten(long bytes, long timeMillis) {}

  /** Called when this member cannot write to the archive, and when it can again. */
  default void archiveFailing(boolean failing) {}

  /** Called when this member has found a damaged file in the archive. */
  default void archiveDamaged() {}

  /**
   * Called with the newest snapshot file that this member has saved on its schedule. The first call
   * comes at the start of a member with such a schedule. Each call ends a {@linkplain
   * #snapshotFailed failure}.
   *
   * @param timeMillis when the snapshot was begun; 0 if there is none
   */
  default void newestSnapshot(long bytes, long timeMillis) {}

  /** Called when this member has saved a snapshot file on its schedule. */
  default void snapshotSaved(String file) {}

  /** Called when this member could not save such a file in time, or could not delete old ones. */
  default void snapshotFailed(String reason) {}
}
