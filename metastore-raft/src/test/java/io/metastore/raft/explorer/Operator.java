package io.metastore.raft.explorer;

import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.member.ClusterStore;
import io.metastore.core.message.MemberAddRequest;
import io.metastore.core.message.MemberPromoteRequest;
import io.metastore.core.message.MemberRemoveRequest;
import io.metastore.core.message.MoveLeaderRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

/**
 * Requests that change the members or the leader. Each goes to the latest leader, once, and may
 * fail like any other. Thread-safe; the methods block.
 */
final class Operator {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final int PRESENT_MAX = 5;
  private static final int POLLS_MAX = 100;

  private final Stage stage;
  private final Cluster cluster;
  private final Losses losses;
  private final Semaphore adding = new Semaphore(1);

  Operator(Stage stage, Cluster cluster, Losses losses) {
    this.stage = stage;
    this.cluster = cluster;
    this.losses = losses;
  }

  /** Adds a member and starts it. One whose addition was refused is taken for the next one. */
  void add(boolean learner) throws IOException, InterruptedException {
    if (!adding.tryAcquire()) {
      return;
    }
    try {
      Optional<Member> candidate = cluster.unlisted();
      if (candidate.isEmpty()
          && cluster.present().size() < PRESENT_MAX
          && cluster.members().size() < Cluster.MEMBERS_MAX) {
        candidate = Optional.of(cluster.newcomer());
      }
      if (candidate.isPresent()) {
        Member member = candidate.get();
        requestAddition(member, learner);
        slowDown(member);
        cluster.start(member);
      }
    } finally {
      adding.release();
    }
  }

  /** May delay the log of a new member, so that later steps overlap with its addition. */
  private void slowDown(Member member) {
    Decision delay =
        stage.choices.at(
            member.name() + " catches up",
            dice ->
                dice.chance(0.5)
                    ? Decision.of(Fates.DELAY, dice.between(500, 4000))
                    : Decision.NONE);
    if (!delay.equals(Decision.NONE)) {
      stage.links.cut(Links.LOG, member.name(), delay.millis());
      stage.trace.count("slow joiners");
    }
  }

  void requestAddition(Member member, boolean learner) throws InterruptedException {
    MemberAddRequest request =
        MemberAddRequest.newBuilder()
            .addPeerURLs(member.url().toString())
            .setIsLearner(learner)
            .build();
    ask("addition", member, api -> api.memberAdd(request, TIMEOUT));
  }

  /** Starts a replica that does not run, on another thread. A removed one joins as a new member. */
  void addReplica(Member replica) {
    if (replica.run().isPresent()) {
      return;
    }
    cluster.with(
        replica,
        () -> {
          replica.stop();
          if (replica.hasLeft()) {
            replica.replaceDirectory(Optional.empty());
          }
          boolean addsItself = stage.plan.replicas().selfAdding() && !stage.plan.authentication();
          if (!replica.hasData() && !addsItself) {
            requestAddition(replica, /* learner= */ true);
          }
          replica.start();
        });
  }

  void promote(Member member) throws InterruptedException {
    var request = MemberPromoteRequest.newBuilder().setID(member.id()).build();
    ask("promotion", member, api -> api.memberPromote(request, TIMEOUT));
  }

  void remove(Member member) throws InterruptedException {
    if (losses.remove(member)) {
      requestRemoval(member);
    }
  }

  /** Asks for a removal without a look at the {@link Losses}. */
  void requestRemoval(Member member) throws InterruptedException {
    member.askRemoval();
    var request = MemberRemoveRequest.newBuilder().setID(member.id()).build();
    ask("removal", member, api -> api.memberRemove(request, TIMEOUT));
  }

  void transferTo(Member member) throws InterruptedException {
    var request = MoveLeaderRequest.newBuilder().setTargetID(member.id()).build();
    ask("transfer", member, api -> api.moveLeader(request, TIMEOUT));
  }

  private <T> void ask(
      String what, Member member, Function<ClusterStore, CompletableFuture<T>> call)
      throws InterruptedException {
    // An operator waits a while for a leader, so that fewer steps are wasted.
    for (int i = 0; i < POLLS_MAX && stage.choices.isOpen() && leader().isEmpty(); i++) {
      stage.links.delay(Plan.HEARTBEAT.toMillis());
    }
    Optional<Run> leader = leader();
    if (leader.isPresent()) {
      stage.requests.incrementAndGet();
      Result<T> result = Result.of(leader.get(), node -> call.apply(node.cluster()), TIMEOUT);
      stage.requests.decrementAndGet();
      stage.trace.event(what + " of " + member.name() + ": " + result);
      result
          .value()
          .ifPresent(
              done -> stage.trace.count(what + (member.isReplica() ? "s of replicas" : "s")));
    }
  }

  private Optional<Run> leader() {
    return cluster
        .leader()
        .filter(run -> run.status().filter(ConsensusStatus::isLeader).isPresent());
  }
}
