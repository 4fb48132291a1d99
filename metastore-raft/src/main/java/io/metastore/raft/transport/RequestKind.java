package io.metastore.raft.transport;

/** Kinds of requests between members. Their codes are part of the protocol. */
public enum RequestKind {
  /** Log entries; answered when they are on the follower's disk. */
  APPEND(0),
  /** Heartbeat of the leader. */
  HEARTBEAT(1),
  /** Index up to which entries are committed. It has no answer. */
  COMMIT(2),
  /** Request of a candidate for a vote. */
  VOTE(3),
  /** Request of a leader that the receiver starts an election at once. */
  ELECTION(4),
  /** Notice that the leader's log does not reach back to the receiver. */
  SNAPSHOT(5),
  /** Request for the index up to which the receiver must have applied the log before it reads. */
  READ_INDEX(6),
  /** Entry for the log, sent to the leader. */
  PROPOSAL(7),
  /** Question outside the log. */
  QUESTION(8),
  /** Question for the latest term that the receiver knows. */
  TERM(9),
  /** Proof of the {@link PeerKey}, or a step of its way to a member that lacks it. */
  KEY(10);

  private final byte code;

  RequestKind(int code) {
    this.code = (byte) code;
  }

  byte code() {
    return code;
  }

  /** Returns true if a request of this kind is answered. */
  boolean isAnswered() {
    return this != COMMIT;
  }

  /**
   * Returns true if the answer is small, and few are under way on a connection. So there is always
   * room to write it without a wait.
   */
  boolean isAnsweredAtOnce() {
    return switch (this) {
      case APPEND, HEARTBEAT, READ_INDEX, TERM, PROPOSAL -> true;
      case COMMIT, VOTE, ELECTION, SNAPSHOT, QUESTION, KEY -> false;
    };
  }

  /**
   * Returns the kind with a code.
   *
   * @throws IllegalArgumentException if there is none
   */
  static RequestKind of(byte code) {
    for (RequestKind kind : values()) {
      if (kind.code == code) {
        return kind;
      }
    }
    throw new IllegalArgumentException("unknown kind of request: " + code);
  }
}
