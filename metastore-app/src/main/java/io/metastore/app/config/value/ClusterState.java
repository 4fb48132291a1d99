package io.metastore.app.config.value;

/**
 * Choice between making a new cluster and joining a running one, for a member with an empty data
 * directory.
 */
public enum ClusterState {
  NEW,
  EXISTING,
  /** The member finds out by itself, and lets other members add themselves (ADR 61). */
  AUTO
}
