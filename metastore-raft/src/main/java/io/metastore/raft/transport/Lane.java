package io.metastore.raft.transport;

/**
 * One of the connections of a {@link PeerLink} to another member. Requests on one lane never wait
 * behind those on another. The peer port accepts every request on every connection.
 */
public enum Lane {
  /** Small requests that keep a leader in office or elect one, and confirmations of reads. */
  CONTROL,
  /** Log entries: those of a leader to its follower, and those that a follower forwards. */
  ENTRIES,
  /** Questions outside the log, such as renewals of leases and pieces of a snapshot. */
  QUESTIONS;

  static Lane of(RequestKind kind) {
    return switch (kind) {
      case HEARTBEAT, COMMIT, VOTE, ELECTION, READ_INDEX, TERM -> CONTROL;
      case APPEND, SNAPSHOT, PROPOSAL -> ENTRIES;
      case QUESTION, KEY -> QUESTIONS;
    };
  }
}
