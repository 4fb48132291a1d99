package io.metastore.raft.options;

/** Way in which a node with an empty directory gets into its cluster. */
public enum ClusterEntry {
  /** A majority of the listed members founds the cluster. */
  FOUND,
  /** The node was added to a running cluster before. */
  ADDED,
  /** Like {@link #FOUND}, but the node fails if a listed member is in a cluster that lacks it. */
  FOUND_OR_FAIL,
  /** The node joins a running cluster; if there is none, all listed members together found it. */
  FOUND_OR_JOIN,
  /** The node adds itself to a running cluster, and is promoted when it has caught up. */
  JOIN,
  /** The node adds itself to a running cluster, and stays a learner. */
  JOIN_AS_LEARNER;

  /**
   * Returns true for the ways of embedded members, which a server takes on request (ADR 70). Only
   * these let other nodes add themselves.
   */
  public boolean isOfEmbedded() {
    return this != FOUND && this != ADDED;
  }
}
