package io.metastore.raft.options;

import java.net.URI;
import java.util.List;
import java.util.Map;

/**
 * Cluster of a node, and the node's part in it.
 *
 * @param initialCluster names and peer URLs of all members of a new cluster, including this one.
 *     For a node that joins a running cluster, members that know it
 * @param token distinguishes clusters with equal members
 * @param entry way into the cluster while the directory is empty
 * @param recovery choices for a new cluster from old data
 * @param preVote true if a candidate first checks that it could win an election, so that a member
 *     that returns from a partition does not depose the leader
 * @param strictReconfiguration true to refuse changes of the members that could cost the majority
 * @param learnersMax maximum number of learners
 */
public record ClusterOptions(
    Map<String, List<URI>> initialCluster,
    String token,
    ClusterEntry entry,
    Recovery recovery,
    boolean preVote,
    boolean strictReconfiguration,
    int learnersMax) {
  /**
   * The operator's choices for a new cluster from old data.
   *
   * @param forceNew true to make the member that the data directory belongs to the only one of a
   *     new cluster, because the majority of its cluster is lost
   * @param keepsRevision true if the revision does not jump then, nor in a restore
   */
  public record Recovery(boolean forceNew, boolean keepsRevision) {
    public static final Recovery NONE = new Recovery(false, false);
  }

  public ClusterOptions {
    initialCluster = Map.copyOf(initialCluster);
  }

  /** Returns the options of a member of a new cluster, with etcd's defaults for the rest. */
  public static ClusterOptions ofNew(Map<String, List<URI>> initialCluster, String token) {
    return new ClusterOptions(
        initialCluster, token, ClusterEntry.FOUND, Recovery.NONE, true, true, 1);
  }

  /** Returns {@link Recovery#forceNew}. */
  public boolean forceNew() {
    return recovery.forceNew();
  }

  /** Returns true if the node never founds a cluster. */
  public boolean joining() {
    return !entry.may(ClusterEntry.Right.FOUND);
  }

  /** Returns the same options with another way into the cluster. */
  public ClusterOptions withEntry(ClusterEntry other) {
    return new ClusterOptions(
        initialCluster, token, other, recovery, preVote, strictReconfiguration, learnersMax);
  }
}
