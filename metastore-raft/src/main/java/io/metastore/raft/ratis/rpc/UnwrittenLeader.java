package io.metastore.raft.ratis.rpc;

/**
 * Leader whose heartbeats this member has answered without writing its term, because a disk stalls
 * (ADR 41). Ratis does not know that leader, but renewals of leases must reach it.
 *
 * @param heardNanos arrival of its last request
 */
public record UnwrittenLeader(long member, long term, long heardNanos) {
  static final UnwrittenLeader NONE = new UnwrittenLeader(0, -1, 0);

  /** Returns the one of the later term, and of two in the same term the other one. */
  UnwrittenLeader orLater(UnwrittenLeader other) {
    return other.term >= term ? other : this;
  }

  /** Returns true if this is newer than what Ratis knows: a term, and its leader or 0. */
  public boolean supersedes(long knownTerm, long knownLeader) {
    return term > knownTerm || (term == knownTerm && knownLeader == 0);
  }
}
