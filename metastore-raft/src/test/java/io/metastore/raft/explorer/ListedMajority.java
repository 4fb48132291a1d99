package io.metastore.raft.explorer;

import io.metastore.core.message.MemberListRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;

/**
 * Last part of a schedule: an operator trusts the list of members. Often the operator first changes
 * the members while a new member cannot catch up. Then everything is switched off except a bare
 * majority of the listed voters, which must take a write. For one thread.
 */
final class ListedMajority {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final Stage stage;
  private final Cluster cluster;
  private final Operator operator;
  private final Dice dice;
  // By the last list.
  private List<Member> listed = List.of();
  private List<Member> voters = List.of();

  ListedMajority(Stage stage, Cluster cluster) {
    this.stage = stage;
    this.cluster = cluster;
    this.operator = new Operator(stage, cluster, new Losses(stage, cluster));
    this.dice = new Dice(stage.plan.seed(), "listed majority");
  }

  void run() throws Exception {
    try {
      if (expect(Invariant.CATCH_UP, "the changes of members do not end", this::isAtRest)
          && (dice.chance(0.5) || changeBesideSlowJoiner())
          && expect(Invariant.LISTED_MAJORITY, "no write while all run", () -> writes(voters))) {
        keepBareMajority();
      }
    } finally {
      stage.links.releaseLog();
      stage.links.thaw();
    }
  }

  private boolean isAtRest() throws InterruptedException {
    return stage.requests.get() == 0
        && list()
        && listedRun()
        && stage.logs.committedVoters().equals(Set.copyOf(names(voters)));
  }

  private boolean changeBesideSlowJoiner() throws Exception {
    if (cluster.members().size() == Cluster.MEMBERS_MAX) {
      return true;
    }
    List<Member> before = voters;
    boolean learner = dice.chance(0.6);
    Member joiner = cluster.newcomer();
    stage.links.holdLog(joiner.name());
    operator.requestAddition(joiner, learner);
    if (!expect(
        Invariant.SLOW_JOINER,
        joiner.name() + " does not start",
        () -> writes(before) && list() && listedRun())) {
      return false;
    }
    stage.sleep(2 * Plan.ELECTION.toMillis());
    // A removal whose request had timed out may have ended only now.
    List<Member> earlier = before.stream().filter(voters::contains).toList();
    // Of two voters, the one that stays would need the new voter for its quorum.
    if (earlier.size() > (learner ? 1 : 2)) {
      Member leaving = dice.oneOf(earlier);
      Member successor = dice.oneOf(earlier);
      stage.tasks.fork(() -> operator.transferTo(successor));
      if (!expect(
          Invariant.SLOW_JOINER, leaving.name() + " is not removed", () -> remove(leaving))) {
        return false;
      }
      stage.trace.count("removals beside a slow joiner");
    }
    // A bare majority of an odd number of voters may need the new one, however far behind it is.
    return !voters.contains(joiner)
        || voters.size() % 2 == 0
        || expect(
            Invariant.LISTED_MAJORITY,
            joiner.name() + " gets no vote",
            () -> stage.logs.committedVoters().contains(joiner.name()));
  }

  private boolean remove(Member member) throws InterruptedException {
    operator.requestRemoval(member);
    return list() && !listed.contains(member);
  }

  private void keepBareMajority() throws Exception {
    List<Member> majority = new ArrayList<>(voters);
    while (majority.size() > voters.size() / 2 + 1) {
      majority.remove(dice.oneOf(majority));
    }
    String state = "of the listed voters " + names(voters) + ", " + names(majority) + " run";
    stage.trace.event(state);
    cluster.all().stream()
        .filter(member -> !majority.contains(member))
        .forEach(member -> stage.links.freeze(member.name()));
    stage.links.releaseLog();
    if (expect(Invariant.LISTED_MAJORITY, state, () -> writes(majority))) {
      stage.trace.count("writes of a bare majority");
    }
  }

  /** Asks the leader for the members. Returns false if it does not answer. */
  private boolean list() throws InterruptedException {
    Optional<Run> leader = cluster.leader();
    if (leader.isEmpty()) {
      return false;
    }
    MemberListRequest request = MemberListRequest.newBuilder().setLinearizable(true).build();
    var list =
        Result.of(leader.get(), node -> node.cluster().memberList(request, TIMEOUT), TIMEOUT);
    if (list.value().isEmpty()) {
      return false;
    }
    listed = new ArrayList<>();
    voters = new ArrayList<>();
    for (var entry : list.value().get().getMembersList()) {
      for (Member member : cluster.members()) {
        if (entry.getID() == member.id()
            || entry.getPeerURLsList().contains(member.url().toString())) {
          listed.add(member);
          if (!entry.getIsLearner()) {
            voters.add(member);
          }
        }
      }
    }
    return true;
  }

  /** Starts the listed members. Returns true if all of them run. */
  private boolean listedRun() {
    listed.forEach(cluster::start);
    return listed.stream().allMatch(member -> member.run().flatMap(Run::node).isPresent());
  }

  private boolean writes(List<Member> running) throws InterruptedException {
    Optional<Run> leader = cluster.leader().filter(run -> names(running).contains(run.name()));
    return leader.isPresent()
        && Result.of(
                leader.get(), node -> node.store().put(Clients.putOf("end", "v"), TIMEOUT), TIMEOUT)
            .value()
            .isPresent();
  }

  private boolean expect(Invariant rule, String evidence, Callable<Boolean> condition)
      throws Exception {
    return stage.expect(condition, () -> new Stage.Obstacle(rule, evidence));
  }

  private static List<String> names(List<Member> members) {
    return members.stream().map(Member::name).toList();
  }
}
