package io.metastore.raft.explorer;

import io.metastore.core.message.KeyValue;
import io.metastore.raft.options.StartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** One cluster from its founding through its faults to the last check. For one thread. */
final class Schedule {
  private final Stage stage;
  private final Plan plan;
  private final Cluster cluster;
  private final Path backup;
  private final Path otherBackup;

  private Schedule(Stage stage, Cluster cluster, Backups backups) {
    this.stage = stage;
    this.plan = stage.plan;
    this.cluster = cluster;
    boolean earlier = new Dice(plan.seed(), "backup").chance(0.5);
    this.backup = earlier ? backups.earlier() : backups.later();
    this.otherBackup = earlier ? backups.later() : backups.earlier();
  }

  /**
   * Runs a schedule. Its outcome is in the stage's trace.
   *
   * @param folder for the members' directories; deleted at the end
   */
  static void run(Stage stage, Path folder, List<Integer> ports, Backups backups) throws Exception {
    try (Cluster cluster = new Cluster(stage, Files.createDirectory(folder), ports)) {
      try {
        if (stage.plan.instances().isOn()) {
          new InstanceSchedule(stage, cluster).run();
        } else {
          new Schedule(stage, cluster, backups).run();
        }
      } finally {
        stage.choices.setOpen(false);
        stage.links.heal();
        stage.disks.release();
      }
    }
  }

  private void run() throws Exception {
    stage.tasks.fork(stage.slowness::run);
    found();
    Director director = new Director(stage, cluster);
    stage.listen(director);
    stage.choices.setOpen(plan.early());
    cluster.members().forEach(cluster::start);
    if (!plan.early() && !prepare()) {
      return;
    }
    stage.choices.setOpen(true);
    Clients clients = new Clients(stage, cluster);
    clients.start();
    Watchers watchers = new Watchers(stage, cluster);
    watchers.start();
    if (plan.authentication()) {
      stage.tasks.fork(new Stranger(stage, cluster)::run);
    }
    director.run();
    stage.choices.setOpen(false);
    stage.links.heal();
    stage.trace.event("the faults end");
    clients.stop();
    if (plan.hangs().isOn()) {
      var _ = new WorkingMajority(stage, cluster).writes();
      stage.disks.release();
      stage.trace.event("the disks work again");
    }
    if (plan.origin() == Plan.Origin.TWO_BACKUPS) {
      restoreAgain(cluster.founders().getLast());
    }
    if (plan.replicas().absence() && !new Absence(stage, cluster).run()) {
      return;
    }
    Recovery recovery = new Recovery(stage, cluster);
    Optional<List<KeyValue>> data = recovery.await();
    if (data.isPresent()) {
      clients.check(data.get());
      watchers.check(data.get(), recovery.compared());
      Optional<Restoration> restoration = Restoration.of(stage, cluster, recovery.compared());
      if (restoration.isPresent()) {
        restoration.get().run();
      } else if (plan.hangs().isOn()) {
        new HungLeader(stage, cluster).run();
      } else {
        new ListedMajority(stage, cluster).run();
      }
    }
  }

  private void found() throws IOException, StartException {
    cluster.found();
    if (plan.replicas().count() > 0) {
      stage.trace.count("schedules with replicas");
    }
    if (plan.origin() != Plan.Origin.EMPTY) {
      for (Member member : cluster.founders()) {
        boolean odd =
            plan.origin() == Plan.Origin.TWO_BACKUPS && member.equals(cluster.founders().getLast());
        Backups.restore(member, odd ? otherBackup : backup);
      }
    }
  }

  /** Waits for a working cluster that n1 leads, so that a replay begins in the same state. */
  private boolean prepare() throws Exception {
    if (!recovers()) {
      return false;
    }
    Operator operator = new Operator(stage, cluster, new Losses(stage, cluster));
    // Before the learners, because a replica may need the place of one.
    if (!cluster.replicas().isEmpty() && !joins(cluster.replicas().getFirst(), operator)) {
      return false;
    }
    for (int i = 0; i < plan.learners(); i++) {
      operator.add(/* learner= */ true);
      if (!recovers()) {
        return false;
      }
    }
    if (plan.slowElection() && !new SlowElection(stage, cluster).run()) {
      return false;
    }
    if (plan.authentication()
        && !stage.expect(
            () -> Stranger.lockOut(cluster),
            () -> Stage.Obstacle.of("authentication is not turned on"))) {
      return false;
    }
    operator.transferTo(cluster.members().getFirst());
    return true;
  }

  private boolean joins(Member replica, Operator operator) throws Exception {
    return stage.expect(
            () -> {
              operator.addReplica(replica);
              return replica.id() != 0;
            },
            () -> Stage.Obstacle.of(replica.name() + " does not join"))
        && recovers();
  }

  private boolean recovers() throws Exception {
    return new Recovery(stage, cluster).await().isPresent();
  }

  /** Gives the founder with the wrong backup the right one, as its operator would. */
  private void restoreAgain(Member member) throws Exception {
    if (!stage.expect(
        member::take, () -> Stage.Obstacle.of(member.name() + " hangs in its start or end"))) {
      return;
    }
    member.crash(false);
    member.replaceDirectory(Optional.empty());
    Backups.restore(member, backup);
    stage.trace.event(member.name() + " is restored from the backup of the others");
    member.release();
  }
}
