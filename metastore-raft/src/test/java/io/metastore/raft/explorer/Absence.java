package io.metastore.raft.explorer;

import java.util.Optional;
import java.util.Set;

/**
 * Time after the faults in which all replicas are frozen or dead. The other members must recover,
 * elect a leader and change their voters. For one thread.
 */
final class Absence {
  private final Stage stage;
  private final Cluster cluster;
  private final Operator operator;

  Absence(Stage stage, Cluster cluster) {
    this.stage = stage;
    this.cluster = cluster;
    this.operator = new Operator(stage, cluster, new Losses(stage, cluster));
  }

  /** Returns true if the voters have done without the replicas. */
  boolean run() throws Exception {
    stage.trace.event("the replicas are absent");
    Dice dice = new Dice(stage.plan.seed(), "absence");
    for (Member replica : cluster.replicas()) {
      stage.links.freeze(replica.name());
      if (dice.chance(0.4)) {
        cluster.with(replica, () -> replica.crash(/* powerLost= */ true));
      }
    }
    try {
      boolean done = recovers() && replaceLeader() && recovers();
      if (done) {
        stage.trace.count("recoveries without replicas");
      }
      return done;
    } finally {
      stage.trace.event("the replicas return");
      stage.links.thaw();
    }
  }

  private boolean recovers() throws Exception {
    return Recovery.withoutReplicas(stage, cluster).await().isPresent();
  }

  /** Removes the leader. An only voter is restarted instead, and gets a second voter. */
  private boolean replaceLeader() throws Exception {
    Optional<Member> latest = stage.logs.latestLeader().flatMap(cluster.network()::member);
    Member leader = latest.orElseThrow();
    if (stage.logs.committedVoters().size() > 1) {
      return stage.expect(
          () -> isRemoved(leader),
          () -> Stage.Obstacle.of(leader.name() + " is not removed while the replicas are absent"));
    }
    if (!stage.expect(leader::take, () -> Stage.Obstacle.of(leader.name() + " hangs"))) {
      return false;
    }
    leader.stop();
    leader.release();
    if (!recovers()) {
      return false;
    }
    operator.add(/* learner= */ false);
    return true;
  }

  /** Asks for a removal. An earlier request may still make the member the only voter. */
  private boolean isRemoved(Member member) throws InterruptedException {
    Set<String> voters = stage.logs.committedVoters();
    if (voters.size() == 1 || !voters.contains(member.name())) {
      return true;
    }
    operator.requestRemoval(member);
    return false;
  }
}
