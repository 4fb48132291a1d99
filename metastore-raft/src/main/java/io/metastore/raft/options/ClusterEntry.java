package io.metastore.raft.options;

/** Way in which a node with an empty directory gets into its cluster. */
public enum ClusterEntry {
  /** A majority of the listed members founds the cluster. */
  FOUND,
  /** The node was added to a running cluster before. */
  ADDED,
  /** The node joins a running cluster; if there is none, all listed members together found it. */
  FOUND_OR_JOIN,
  /** The node adds itself to a running cluster, and is promoted when it has caught up. */
  JOIN,
  /** The node adds itself to a running cluster, and stays a learner. */
  JOIN_AS_LEARNER
}
