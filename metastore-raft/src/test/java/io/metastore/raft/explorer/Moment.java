package io.metastore.raft.explorer;

/** Events at which a fault is more likely to show a defect than at a random time. */
enum Moment {
  CANDIDATE,
  VOTED,
  ELECTED,
  CONFIGURATION,
  SNAPSHOT,
  /** A member waits for a piece of a snapshot, which is held until the next term. */
  PIECE,
  /** A leader sends entries. That is frequent, so only a fault that waits for it follows. */
  ENTRIES,
  /** A follower is about to append entries, which is as frequent. */
  APPENDING;

  /** Receiver of moments. It runs on the thread of the event and must not block. */
  @FunctionalInterface
  interface Listener {
    void at(Moment moment, String member);
  }
}
