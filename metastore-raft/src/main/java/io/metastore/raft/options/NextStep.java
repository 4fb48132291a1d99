package io.metastore.raft.options;

/** What follows when a member has stopped. The next start of the member takes the step. */
public enum NextStep {
  /** Nothing: the member was closed, or no start can help it. */
  END,
  /** Start again after a failure, which may have passed. */
  RETRY,
  /** Start, and find the member's place. It may be a new one. */
  START,
  /** Start, and make a new cluster from the member's data, as a recovery code has ordered. */
  RECOVER,
  /** Start as if empty, so that the archive of the member's sealed cluster can be restored. */
  YIELD
}
