package io.metastore.raft.explorer;

import io.metastore.core.message.KeyValue;
import io.metastore.core.message.MemberListRequest;
import io.metastore.core.message.MemberListResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Schedule with automatic membership. Between the faults of the {@link Director}, instances come,
 * stop, vanish, return, and are cut off for long enough to be replaced. For one thread.
 */
final class InstanceSchedule {
  private static final int STEPS = 10;
  private static final Duration TIMEOUT = Duration.ofSeconds(4);

  private static final String COME = "come";
  private static final String RETURN = "return";

  /** Instances stop in order, and stay away. */
  private static final String LEAVE = "leave";

  /** An instance crashes, and stays away. */
  private static final String VANISH = "vanish";

  private final Stage stage;
  private final Cluster cluster;
  private final Director director;
  private String listed = "";

  InstanceSchedule(Stage stage, Cluster cluster) {
    this.stage = stage;
    this.cluster = cluster;
    this.director = new Director(stage, cluster);
  }

  void run() throws Exception {
    stage.tasks.fork(stage.slowness::run);
    cluster.found();
    stage.listen(director);
    stage.choices.setOpen(stage.plan.early());
    Thread supervisor = stage.tasks.fork(this::supervise);
    try {
      if (stage.plan.early() || settles()) {
        disturbAndCheck();
      }
    } finally {
      supervisor.interrupt();
      supervisor.join();
    }
  }

  /** Starts new instances, and those that have ended in order to join again. */
  private void supervise() {
    try {
      while (true) {
        staying().forEach(cluster::start);
        stage.sleep(Plan.HEARTBEAT.toMillis());
      }
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
    }
  }

  private void disturbAndCheck() throws Exception {
    stage.choices.setOpen(true);
    Clients clients = new Clients(stage, cluster);
    clients.start();
    Dice pace = new Dice(stage.plan.seed(), "pace");
    for (int i = 0; i < STEPS && !stage.isOver(); i++) {
      take(stage.choices.at("instances", this::step));
      stage.sleep(pace.between(100, 2 * InstancePlan.REPLACE_AFTER.toMillis()));
      if (pace.chance(0.5)) {
        director.step();
      }
      long before = stage.logs.committedIndex();
      director.awaitCommit();
      if (stage.logs.committedIndex() == before) {
        recallVoters();
      }
    }
    stage.choices.setOpen(false);
    stage.links.heal();
    stage.trace.event("the faults end");
    clients.stop();
    if (settles()) {
      Optional<List<KeyValue>> data = new Recovery(stage, cluster).await();
      data.ifPresent(clients::check);
    }
  }

  private Decision step(Dice dice) {
    List<Member> staying = staying();
    List<Member> away = cluster.members().stream().filter(Member::hasLeft).toList();
    if (staying.isEmpty()
        || dice.chance(staying.size() > stage.plan.instances().voters() ? 0.15 : 0.45)) {
      return away.isEmpty()
              || (cluster.members().size() < InstancePlan.COUNT_MAX && dice.chance(0.5))
          ? Decision.of(COME)
          : Decision.of(RETURN, dice.oneOf(away).name());
    }
    String any = dice.oneOf(staying).name();
    String one = dice.chance(0.3) ? stage.logs.latestLeader().orElse(any) : any;
    double share = dice.oneOf(List.of(0.0, 0.0, 0.3, 0.7));
    String group =
        Stream.concat(
                Stream.of(one),
                staying.stream().map(Member::name).filter(name -> dice.chance(share)))
            .distinct()
            .collect(Collectors.joining(","));
    if (stage.plan.instances().orderlyStops() && dice.chance(0.6)) {
      return Decision.of(LEAVE, group);
    }
    long silence = InstancePlan.REPLACE_AFTER.toMillis();
    return dice.chance(0.35)
        ? Decision.of(VANISH, one)
        : Decision.of(Fault.ISOLATE.verb(), group, dice.between(2 * silence, 4 * silence));
  }

  private void take(Decision step) throws IOException {
    switch (step.verb()) {
      case COME -> {
        if (cluster.members().size() < InstancePlan.COUNT_MAX) {
          cluster.addInstance();
        }
      }
      case RETURN -> director.named(step.word(1)).forEach(cluster::start);
      case LEAVE, VANISH ->
          director
              .named(step.word(1))
              .forEach(member -> cluster.with(member, () -> end(member, step)));
      default -> director.take(step);
    }
  }

  private void end(Member member, Decision step) throws IOException {
    member.stayAway();
    if (step.verb().equals(LEAVE)) {
      member.stop();
    } else {
      member.crash(/* powerLost= */ true);
    }
    stage.trace.event(member.name() + " is down");
  }

  private List<Member> staying() {
    return cluster.members().stream().filter(member -> !member.hasLeft()).toList();
  }

  /**
   * Starts the absent instances whose votes may be needed. The cluster must do without the rest.
   */
  private void recallVoters() {
    cluster.members().stream()
        .filter(member -> stage.logs.mayBeVoter(member.name()))
        .forEach(cluster::start);
  }

  private boolean settles() throws Exception {
    return stage.expect(
        this::isSettled,
        () ->
            new Stage.Obstacle(
                Invariant.LIST_SETTLES,
                staying().stream()
                    .map(member -> member.name() + " " + member.run().flatMap(Run::status))
                    .collect(Collectors.joining(", ", "listed: " + listed + "; running: ", ""))));
  }

  private boolean isSettled() throws InterruptedException {
    recallVoters();
    Optional<Run> leader = cluster.leader();
    if (leader.isEmpty()) {
      listed = "no leader";
      return false;
    }
    MemberListRequest request = MemberListRequest.newBuilder().setLinearizable(true).build();
    var list =
        Result.of(leader.get(), node -> node.cluster().memberList(request, TIMEOUT), TIMEOUT);
    listed =
        list.value()
            .map(all -> all.getMembersList().toString().replace('\n', ' '))
            .orElse(list.failure());
    return list.value().filter(this::isWanted).isPresent();
  }

  /** A voter that returns in the middle of its replacement leaves one voter too many (ADR 80). */
  private boolean isWanted(MemberListResponse list) {
    Set<Long> ids =
        list.getMembersList().stream().map(entry -> entry.getID()).collect(Collectors.toSet());
    long voters = list.getMembersList().stream().filter(entry -> !entry.getIsLearner()).count();
    int wanted = Math.min(ids.size(), stage.plan.instances().voters());
    return ids.equals(staying().stream().map(Member::id).collect(Collectors.toSet()))
        && voters == stage.logs.committedVoters().size()
        && (voters == wanted || voters == wanted + 1)
        && staying().stream().allMatch(InstanceSchedule::isReady);
  }

  private static boolean isReady(Member member) {
    return member
        .run()
        .flatMap(Run::node)
        .filter(node -> node.ready().state() == Future.State.SUCCESS)
        .isPresent();
  }
}
