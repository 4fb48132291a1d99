package io.metastore.raft.explorer;

import io.metastore.raft.Nodes;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Check while disks hang and no other fault lasts: if a majority of the voters has working disks, a
 * write commits soon. Members that are down are started. For one thread.
 */
final class WorkingMajority {
  /** Time to notice two stalls in a row. The product needs it whatever the election timeout is. */
  private static final Duration NOTICING = Duration.ofSeconds(5);

  /** Enough for a split vote, a snapshot and the attempts of the client. */
  private static final int ELECTION_TIMEOUTS = 20;

  /** With slow disks, each election and each commit also waits for several syncs. */
  private static final int SLOW_FACTOR = 6;

  private final Stage stage;
  private final Cluster cluster;
  private final Duration timeout;
  private int attempts;

  WorkingMajority(Stage stage, Cluster cluster) {
    this.stage = stage;
    this.cluster = cluster;
    this.timeout = stage.scaled(Plan.ELECTION.multipliedBy(4));
  }

  /** Returns true if a write has committed. Without such a majority, that is not demanded. */
  boolean writes() throws InterruptedException {
    int timeouts = ELECTION_TIMEOUTS * (stage.disks.areOthersSlow() ? SLOW_FACTOR : 1);
    long limit = NOTICING.plus(stage.scaled(Plan.ELECTION).multipliedBy(timeouts)).toNanos();
    long began = System.nanoTime();
    long majoritySince = began;
    stage.slowness.reset();
    while (!stage.isOver()) {
      cluster.members().stream().filter(member -> !member.hasLeft()).forEach(cluster::start);
      List<Run> working = working();
      long asked = System.nanoTime();
      // These founders need all of them, also the one whose disk hangs.
      boolean unfounded =
          stage.plan.replicas().selfAdding() && stage.logs.committedVoters().isEmpty();
      if (unfounded
          || !stage.logs.isEveryQuorum(
              names(working), stage.disks.members(), stage.plan.founders())) {
        majoritySince = asked;
        if (asked - began > NOTICING.toNanos()) {
          stage.trace.count("hangs without a working majority");
          return false;
        }
      } else if (put(working)) {
        stage.trace.count("writes beside a hung disk");
        return true;
      } else if (asked - majoritySince > limit) {
        stage.blame(new Stage.Obstacle(Invariant.WORKING_MAJORITY, evidence(working)));
        return false;
      }
      stage.sleep(Plan.HEARTBEAT.toMillis());
    }
    return false;
  }

  /** Leaves out a member that has lost its data and has not caught up, because it has no vote. */
  private List<Run> working() {
    return cluster.serving().stream()
        .filter(run -> !stage.disks.members().contains(run.name()))
        .filter(run -> run.node().filter(Nodes::isIntact).isPresent())
        .toList();
  }

  private boolean put(List<Run> working) throws InterruptedException {
    Run run =
        cluster.leader().filter(working::contains).orElse(working.get(attempts++ % working.size()));
    return Result.of(run, node -> node.store().put(Clients.putOf("end", "v"), timeout), timeout)
        .value()
        .isPresent();
  }

  private String evidence(List<Run> working) {
    return cluster.serving().stream()
        .map(run -> run.name() + " " + run.status())
        .collect(
            Collectors.joining(
                ", ",
                "no write, although %s work beside %s; "
                    .formatted(names(working), stage.disks.members()),
                ""));
  }

  private static Set<String> names(List<Run> runs) {
    return runs.stream().map(Run::name).collect(Collectors.toSet());
  }
}
