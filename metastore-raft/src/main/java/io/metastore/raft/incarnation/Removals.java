package io.metastore.raft.incarnation;

/** Port to the removed members of the cluster. Thread-safe; no method blocks. */
public interface Removals {
  /** Returns true if a member was removed, and a configuration without it is committed. */
  boolean isRemoved(long member);

  /** Called when another member says that about this one. */
  void removed();
}
