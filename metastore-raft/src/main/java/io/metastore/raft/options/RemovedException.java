package io.metastore.raft.options;

/**
 * Failure of a member that was removed from its cluster: it stops, and its data directory is of no
 * further use.
 */
public final class RemovedException extends Exception {
  private static final long serialVersionUID = 1L;

  /**
   * Creates the failure.
   *
   * @param memberId unsigned
   * @param clusterId unsigned
   */
  public RemovedException(String name, long memberId, long clusterId) {
    super(
        "member "
            + name
            + " ("
            + Long.toHexString(memberId)
            + ") was removed from cluster "
            + Long.toHexString(clusterId)
            + " for good; to take part again it must be added as a new member,"
            + " with an empty data directory"
            // Start scripts wait for this text.
            + " (in etcd's words: the member has been permanently removed from the cluster)",
        null,
        false,
        false);
  }
}
