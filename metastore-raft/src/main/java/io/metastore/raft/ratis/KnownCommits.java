package io.metastore.raft.ratis;

import org.apache.ratis.server.impl.FollowerLog;

/** Tells Ratis the commit index of an earlier run, which Ratis does not store. Stateless. */
public final class KnownCommits {
  private KnownCommits() {}

  /** Commits the log up to an entry that is known to be committed. Repeating it is harmless. */
  public static void restore(RatisServer ratis, long index) {
    if (ratis.division().getInfo().isAlive()) {
      FollowerLog.commit(ratis.division(), index);
    }
  }
}
