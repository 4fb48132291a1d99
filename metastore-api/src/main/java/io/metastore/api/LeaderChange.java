package io.metastore.api;

/**
 * Leader of a cluster, as the answering member knows it. Immutable.
 *
 * @param leaderId id of the leader; 0 if none is known, or no member answers
 * @param term Raft term of the leader; 0 without a leader
 * @param local true if the leader is this store's own member in this JVM; never for servers
 */
public record LeaderChange(long leaderId, long term, boolean local) {
  /** Returns true if a leader is known. */
  public boolean hasLeader() {
    return leaderId != 0;
  }
}
