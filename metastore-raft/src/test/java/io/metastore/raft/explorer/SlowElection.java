package io.metastore.raft.explorer;

import java.util.List;

/**
 * Election in a working cluster whose new connections are slow to set up. The leader is cut off for
 * a moment, and the cluster must recover while new connections stay slow. For one thread.
 */
final class SlowElection {
  /** Longer than any election timeout. */
  private static final long SET_UP_MILLIS = Plan.ELECTION.toMillis() * 22 / 10;

  private static final long CUT_MILLIS = 3 * Plan.ELECTION.toMillis();

  /** Number of leaders in a row without a commit that chance does not explain. */
  private static final int IDLE_LEADERS_MAX = 20;

  private final Stage stage;
  private final Cluster cluster;

  SlowElection(Stage stage, Cluster cluster) {
    this.stage = stage;
    this.cluster = cluster;
  }

  /** Returns true if the cluster works again. */
  boolean run() throws Exception {
    stage.trace.event("new connections are slow, and the leader is cut off");
    stage.trace.count("elections with slow connections");
    stage.links.slowSetUp(SET_UP_MILLIS, 3 * Plan.PATIENCE.toMillis());
    try {
      cluster
          .leader()
          .flatMap(run -> cluster.network().member(run.name()))
          .ifPresent(leader -> cluster.isolate(leader, List.of(leader), CUT_MILLIS));
      stage.sleep(CUT_MILLIS);
      Recovery recovery = new Recovery(stage, cluster);
      if (recovery.await(() -> stage.logs.leadersWithoutCommit() >= IDLE_LEADERS_MAX).isPresent()) {
        return true;
      }
      if (stage.logs.leadersWithoutCommit() >= IDLE_LEADERS_MAX) {
        blameConnections();
      }
      return false;
    } finally {
      stage.links.slowSetUp(0, 0);
    }
  }

  /**
   * A starved machine also has leaders that commit nothing. The connections are the cause only if
   * the next leaders do commit when connections are fast again.
   */
  private void blameConnections() throws Exception {
    boolean fast = stage.slowness.factor() <= stage.tempo;
    int idle = stage.logs.leadersWithoutCommit();
    stage.links.slowSetUp(0, 0);
    Recovery recovery = new Recovery(stage, cluster);
    if (fast && recovery.await(() -> stage.logs.leadersWithoutCommit() > idle + 2).isPresent()) {
      stage.trace.violation(
          Invariant.ELECTIONS_END,
          idle + " leaders in a row commit nothing, until new connections are fast again");
    } else {
      stage.trace.count(Stage.TOO_SLOW);
    }
  }
}
