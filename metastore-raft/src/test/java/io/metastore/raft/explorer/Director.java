package io.metastore.raft.explorer;

import io.metastore.raft.Nodes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Chooses the steps of a schedule and carries them out. Most come at random times. Others follow a
 * {@link Moment} at once, and prefer the member that it belongs to.
 *
 * <p>Thread-safe. Only {@link #run} and {@link #awaitCommit} block.
 */
final class Director implements Moment.Listener {
  private static final int STEPS = 12;

  /**
   * Moments cause faults, and faults cause moments. Without a limit for each step there would be no
   * commit.
   */
  private static final int REACTIONS_MAX = 1;

  private static final int POLLS_MAX = 50;

  /** Number of committed entries that show a working cluster, whose pipeline has begun. */
  private static final int COMMITS_MIN = 4;

  /** Time for which clients call a cluster with learners, before a step can change its shape. */
  private static final long LEARNERS_MILLIS = 1000;

  /** Longest time for which a stranded member waits for the others. */
  private static final long STRAND_MILLIS_MAX = 6000;

  private final Stage stage;
  private final Cluster cluster;
  private final Steps steps;
  private final Losses losses;
  private final Operator operator;
  private final ReplicaSteps replicaSteps;
  private final HangSteps hangs;
  // Taken while a member is being stranded, which other faults would spoil.
  private final Semaphore stranding = new Semaphore(1);
  private final AtomicInteger reactions = new AtomicInteger();
  // Length of the isolation that waits for the next entries; 0 if there is none.
  private final AtomicLong deposingMillis = new AtomicLong();
  // The same for the next append of a follower.
  private final AtomicLong suspendingMillis = new AtomicLong();

  Director(Stage stage, Cluster cluster) {
    this.stage = stage;
    this.cluster = cluster;
    this.steps = new Steps(stage, cluster);
    this.losses = new Losses(stage, cluster);
    this.operator = new Operator(stage, cluster, losses);
    this.replicaSteps = new ReplicaSteps(stage, cluster, operator, this::take);
    this.hangs = new HangSteps(stage);
  }

  /** Takes all steps. */
  void run() throws InterruptedException {
    Dice pace = new Dice(stage.plan.seed(), "pace");
    stage.tasks.fork(replicaSteps::run);
    if (stage.plan.learners() > 0) {
      stage.sleep(LEARNERS_MILLIS);
    }
    for (int i = 0; i < STEPS && !stage.isOver() && !hangs.isOver(); i++) {
      stage.sleep(pace.between(30, 400));
      if (pace.chance(0.8)) {
        awaitCommit();
      }
      awaitStranding();
      cluster.unlisted().ifPresent(cluster::start);
      hangs.count();
      step();
    }
    if (stage.plan.hangs().inChange()) {
      awaitCommit();
    }
    hangs.finish(() -> stage.tasks.fork(() -> operator.add(/* learner= */ true)));
    stage.sleep(2 * Plan.ELECTION.toMillis());
    awaitStranding();
  }

  /** Takes one step. */
  void step() {
    reactions.set(0);
    take(stage.choices.at("step", dice -> steps.any(dice)));
  }

  private void awaitStranding() throws InterruptedException {
    stranding.acquire();
    stranding.release();
  }

  /** Gives the cluster some time to work again. Faults that only pile up show little. */
  void awaitCommit() throws InterruptedException {
    long before = stage.logs.committedIndex();
    for (int i = 0; i < POLLS_MAX && stage.logs.committedIndex() < before + COMMITS_MIN; i++) {
      stage.sleep(Plan.HEARTBEAT.toMillis());
    }
  }

  @Override
  public void at(Moment moment, String member) {
    boolean ofReplica = ReplicaInvariants.isReplica(member);
    if (moment == Moment.APPENDING) {
      if (!ofReplica) {
        suspend(member);
      }
      return;
    }
    if (moment == Moment.ENTRIES) {
      depose(named(member));
      return;
    }
    if (!ofReplica) {
      hangs.at(moment, member);
    }
    if (moment == Moment.PIECE) {
      named(member).forEach(receiver -> stage.tasks.fork(() -> beginTermWithout(receiver)));
      return;
    }
    replicaSteps.at(moment, member);
    if (ofReplica) {
      return;
    }
    take(
        stage.choices.at(
            member + " " + moment,
            dice ->
                dice.chance(stage.plan.momentRate()) && reactions.incrementAndGet() <= REACTIONS_MAX
                    ? steps.reaction(dice, member)
                    : Decision.NONE));
  }

  private void depose(List<Member> leader) {
    long millis = deposingMillis.getAndSet(0);
    if (millis > 0) {
      leader.forEach(member -> cluster.isolate(member, leader, millis));
    }
  }

  private void suspend(String follower) {
    long millis = suspendingMillis.getAndSet(0);
    if (millis > 0 && stage.choices.isOpen()) {
      named(follower)
          .forEach(member -> member.run().ifPresent(run -> run.pauses().suspend(millis)));
      stage
          .logs
          .latestLeader()
          .ifPresent(leader -> take(Decision.of(Fault.ISOLATE.verb(), leader, millis)));
    }
  }

  void take(Decision step) {
    if (step.equals(Decision.NONE)) {
      return;
    }
    hangs.during(step);
    Fault fault = Fault.of(step.verb());
    switch (fault) {
      case ADD_VOTER, ADD_LEARNER ->
          stage.tasks.fork(() -> operator.add(fault == Fault.ADD_LEARNER));
      case DEPOSE -> deposingMillis.set(step.millis());
      case SUSPEND -> suspendingMillis.set(step.millis());
      case SLOW_CONNECT -> stage.links.slowSetUp(Long.parseLong(step.word(1)), step.millis());
      case PURGE -> cluster.allServing().forEach(run -> stage.tasks.fork(() -> purge(run)));
      default -> named(step.word(1)).forEach(member -> take(fault, member, step));
    }
  }

  /** Returns the members in an argument. In a replay some of them may not exist. */
  List<Member> named(String names) {
    List<String> listed = List.of(names.split(",", -1));
    return cluster.all().stream()
        .filter(member -> listed.contains(Steps.ALL) || listed.contains(member.name()))
        .toList();
  }

  private void take(Fault fault, Member member, Decision step) {
    switch (fault) {
      case ISOLATE -> cluster.isolate(member, named(step.word(1)), step.millis());
      case CUT -> stage.links.cut(member.name(), step.word(2), step.millis());
      case MISROUTE ->
          named(step.word(2))
              .forEach(
                  target ->
                      stage.tasks.fork(
                          () -> cluster.network().misroute(member, target, step.millis())));
      case SEVER ->
          named(step.word(2))
              .forEach(other -> stage.tasks.fork(() -> sever(member, other, step.millis())));
      case BLOCK -> cluster.network().block(member, step.millis());
      case SHIFT -> stage.tasks.fork(() -> shift(member, Fault.of(step.word(2)), step.millis()));
      case STRAND -> stage.tasks.fork(() -> strandAlone(member, step));
      case THROTTLE -> stage.links.cut(Links.ENTRIES, member.name(), step.millis());
      case LAG -> member.run().ifPresent(run -> run.pauses().lag(step.millis()));
      case DIVERGE -> cluster.with(member, () -> diverge(member, step.millis()));
      case MOVE ->
          cluster.with(member, () -> new Moves(stage, cluster, losses).move(member, step.millis()));
      case SHAKE -> member.run().ifPresent(run -> run.pauses().shake(step.millis()));
      case STALL -> member.run().ifPresent(run -> run.pauses().stall(step.millis()));
      case CRASH, KILL, STOP, LOSE, ROLL_BACK -> {
        // Those that fail together with the first one keep their data, and come back one by one.
        boolean first = (step.word(1) + ",").startsWith(member.name() + ",");
        Fault own = first || fault == Fault.KILL ? fault : Fault.CRASH;
        long factor = first ? 1 : new Dice(stage.plan.seed(), step + member.name()).between(1, 4);
        cluster.with(member, () -> restart(own, member, factor * step.millis()));
      }
      case PROMOTE -> stage.tasks.fork(() -> operator.promote(member));
      case REMOVE -> stage.tasks.fork(() -> operator.remove(member));
      case TRANSFER -> stage.tasks.fork(() -> operator.transferTo(member));
      case REVIVE -> cluster.start(member);
      case ADD_VOTER, ADD_LEARNER, DEPOSE, SUSPEND, SLOW_CONNECT, PURGE ->
          throw new IllegalArgumentException(step.toString());
    }
  }

  private void sever(Member leader, Member other, long millis) throws InterruptedException {
    stage.hesitate(other.name() + " is severed", Plan.ELECTION.toMillis() / 2);
    cluster.network().sever(leader, other, millis);
  }

  /** Moves a partition over a member, or over another follower if that member is none. */
  private void shift(Member wanted, Fault fault, long millis) throws InterruptedException {
    awaitCommit();
    List<Member> voters = new ArrayList<>(named(String.join(",", stage.logs.committedVoters())));
    if (voters.size() < 3 || !stage.choices.isOpen()) {
      return;
    }
    // The leader's side comes first, then the pivot, then the largest minority.
    Collections.rotate(voters, voters.size() / 2 - voters.indexOf(wanted));
    named(stage.logs.latestLeader().orElse("")).stream()
        .filter(voters::contains)
        .forEach(leader -> Collections.swap(voters, 0, voters.indexOf(leader)));
    int minority = (voters.size() - 1) / 2;
    List<Member> behind = voters.subList(voters.size() - minority, voters.size());
    List<Member> ahead = voters.subList(0, minority);
    long lagMillis = Plan.ELECTION.toMillis();
    for (Member member : behind) {
      cluster.isolate(member, behind, lagMillis);
      ahead.forEach(other -> stage.links.cut(other.name(), member.name(), lagMillis + millis));
    }
    stage.links.delay(lagMillis);
    if (stage.choices.isOpen()) {
      ahead.forEach(member -> cluster.isolate(member, ahead, millis));
      take(Decision.of(fault.verb(), voters.get(voters.size() / 2).name(), lagMillis / 2));
    }
  }

  private void strandAlone(Member member, Decision step) throws InterruptedException {
    if (stranding.tryAcquire()) {
      stage.choices.setCalm(true);
      try {
        strand(member, Fault.of(step.word(2)), Fault.of(step.word(3)), step.millis());
      } finally {
        stage.choices.setCalm(false);
        stranding.release();
      }
    }
  }

  /** Leaves a member behind, if the others can go on without it. */
  private void strand(Member member, Fault before, Fault after, long millis)
      throws InterruptedException {
    awaitCommit();
    Set<String> voters = stage.logs.committedVoters();
    if (voters.contains(member.name()) && voters.size() < 3) {
      return;
    }
    boolean lags = before == Fault.LAG;
    take(Decision.of(before.verb(), member.name(), lags ? STRAND_MILLIS_MAX : millis / 8));
    if (lags) {
      // The member's log gets entries, and then a configuration, which all wait to be applied.
      awaitCommit();
      beginTermWithout(member);
    }
    cluster.isolate(member, List.of(member), STRAND_MILLIS_MAX);
    // A log is purged by whole segments, and each term begins a segment.
    beginTermWithout(member);
    if (after == Fault.PURGE) {
      for (Run run : cluster.allServing()) {
        if (!run.name().equals(member.name())) {
          purgeUnlessHung(run);
        }
      }
    } else {
      take(Decision.of(after.verb(), member.name(), millis));
    }
    stage.links.open(member.name());
    if (lags) {
      take(Decision.of(before.verb(), member.name(), millis));
    }
    stage.trace.count(member.isReplica() ? "stranded replicas" : "stranded members");
  }

  /** Moves the leadership to another voter than a member, or else restarts the leader. */
  private void beginTermWithout(Member member) throws InterruptedException {
    String leader = stage.logs.latestLeader().orElse("");
    Optional<Member> successor =
        named(String.join(",", stage.logs.committedVoters())).stream()
            .filter(voter -> !voter.equals(member) && !voter.name().equals(leader))
            .findFirst();
    if (successor.isPresent()) {
      operator.transferTo(successor.get());
    } else {
      take(Decision.of(Fault.STOP.verb(), leader, 1));
    }
    awaitCommit();
  }

  private void diverge(Member member, long downMillis) throws IOException, InterruptedException {
    if (losses.diverge(member)) {
      member.stop();
      member.markStoreWrong();
      stage.trace.event(member.name() + " has a wrong store");
      stage.trace.count("wrong stores");
      stage.links.delay(downMillis);
      member.start();
    }
  }

  /** Ends a member and starts it again. A loss that is not allowed now is a crash. */
  private void restart(Fault fault, Member member, long downMillis)
      throws IOException, InterruptedException {
    Optional<Member.Copy> copy =
        fault == Fault.ROLL_BACK ? losses.copyFor(member) : Optional.empty();
    boolean loses = (fault == Fault.LOSE || copy.isPresent()) && losses.lose(member);
    if (fault == Fault.STOP) {
      member.stop();
    } else {
      member.crash(fault != Fault.KILL);
    }
    stage.trace.event(member.name() + " is down");
    if (loses) {
      member.replaceDirectory(copy);
      cluster.keepFromFounding(member);
      losses.replaced(member);
      String what = copy.isPresent() ? "rolled back" : "lost";
      stage.trace.event("the directory of " + member.name() + " is " + what);
      stage.trace.count("directories " + (member.isReplica() ? "of replicas " : "") + what);
    }
    stage.links.delay(downMillis);
    member.start();
  }

  /** Waits for a purge only while the member's disk works. */
  private void purgeUnlessHung(Run run) throws InterruptedException {
    Semaphore purged = new Semaphore(0);
    stage.tasks.fork(
        () -> {
          purge(run);
          purged.release();
        });
    while (!purged.tryAcquire() && !stage.isOver() && !stage.disks.members().contains(run.name())) {
      stage.sleep(1);
    }
  }

  private void purge(Run run) {
    try {
      // An empty store has the index 0 without having entry 0.
      run.node()
          .filter(node -> node.storeStatistics().revision() > 1)
          .ifPresent(Nodes::flushAndPurge);
    } catch (RuntimeException e) {
      // The member may be closing, or replacing its store.
      stage.trace.event(run.name() + " does not purge its log: " + e);
    }
  }
}
