package io.metastore.raft.incarnation;

import io.metastore.raft.directory.MemberIds;
import java.net.ProtocolException;

/** Refusal of a member whose {@link LogHistory} contradicts that of this member. */
final class OtherHistoryException extends ProtocolException {
  private static final long serialVersionUID = 1L;

  private final boolean leader;

  OtherHistoryException(long member, boolean leader) {
    super(
        "member "
            + MemberIds.hex(member)
            + " has another history than this member, because one of the two was started on an"
            + " older copy of its data directory, or has followed such a member");
    this.leader = leader;
  }

  /** Returns true if the other member leads. */
  boolean isLeader() {
    return leader;
  }
}
