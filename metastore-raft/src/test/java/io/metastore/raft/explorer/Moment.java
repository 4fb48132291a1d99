package io.metastore.raft.explorer;

/** Events at which a fault is more likely to show a defect than at a random time. */
enum Moment {
  CANDIDATE,
  VOTED,
  ELECTED,
  CONFIGURATION,
  SNAPSHOT;

  /** Receiver of moments. It runs on the thread of the event and must not block. */
  @FunctionalInterface
  interface Listener {
    void at(Moment moment, String member);
  }
}
