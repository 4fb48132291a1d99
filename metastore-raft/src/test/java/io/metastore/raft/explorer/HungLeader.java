package io.metastore.raft.explorer;

import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseKeepAliveRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.raft.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Last part of a schedule with hung disks. The leader's log hangs, and reads and renewals must
 * outlast three phases:
 *
 * <ol>
 *   <li>So many followers are down, or have hung disks too, that no successor can be elected. A
 *       follower that restarts meanwhile must find the leader again.
 *   <li>The followers that were down return. If a majority now works, it must take a write.
 *   <li>Followers are frozen until the successor's majority needs the hung members.
 * </ol>
 *
 * <p>A busy machine can cost any leader its majority, and hung members elect no other. So only the
 * same failure in several attempts is a violation. For one thread.
 */
final class HungLeader {
  private static final int ATTEMPTS = 3;

  /** Time within which a member has noticed a stall. */
  private static final Duration NOTICING = Duration.ofMillis(1500);

  /** Election timeouts within which a leader without a majority has stepped down. */
  private static final int LASTING = 6;

  private static final int CALLS_MAX = 5;

  private final Stage stage;
  private final Cluster cluster;
  private final Duration timeout;
  private long lease = 1_000_000_000;

  HungLeader(Stage stage, Cluster cluster) {
    this.stage = stage;
    this.cluster = cluster;
    this.timeout = stage.scaled(Plan.ELECTION.multipliedBy(4));
  }

  void run() throws Exception {
    Optional<String> failure = Optional.empty();
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      if (!stage.expect(this::prepare, () -> Stage.Obstacle.of("no lease is granted"))) {
        return;
      }
      stage.slowness.reset();
      try {
        failure = attempt();
      } finally {
        stage.disks.release();
        stage.links.thaw();
      }
      if (failure.isEmpty() || new Recovery(stage, cluster).await().isEmpty()) {
        return;
      }
      stage.trace.event(failure.get());
      stage.trace.count("repeated attempts to read beside a hung disk");
    }
    stage.blame(new Stage.Obstacle(Invariant.READS_GO_ON, failure.orElseThrow()));
  }

  /** Grants a lease, once no change of the members is under way. */
  private boolean prepare() throws InterruptedException {
    lease++;
    var grant = LeaseGrantRequest.newBuilder().setID(lease).setTTL(3600).build();
    Optional<Run> leader = cluster.leader();
    return stage.requests.get() == 0
        && stage.logs.isSettled()
        && leader.isPresent()
        && Result.of(leader.get(), node -> node.store().leaseGrant(grant, timeout), timeout)
            .value()
            .isPresent();
  }

  /** Returns what has failed. */
  private Optional<String> attempt() throws InterruptedException {
    Dice dice = new Dice(stage.plan.seed(), "hung leader");
    Optional<Run> leader = cluster.leader();
    List<Member> followers = followers();
    int majority = (followers.size() + 1) / 2 + 1;
    if (leader.isEmpty() || followers.isEmpty()) {
      return Optional.empty();
    }
    List<Member> idle = new ArrayList<>();
    while (followers.size() >= majority) {
      Member spoiled = dice.oneOf(followers);
      followers.remove(spoiled);
      if (dice.chance(0.5) && spoiled.take()) {
        spoiled.stop();
        spoiled.release();
      } else {
        idle.add(spoiled);
      }
    }
    stage.disks.hang(leader.get().name(), HungDisks.Part.LOG);
    var _ = leader.get().call(node -> node.store().put(Clients.putOf("end", "v"), timeout));
    // Half of these have written the entry, and so do not know that their disks hang.
    stage.sleep(dice.chance(0.5) ? 2 * Plan.HEARTBEAT.toMillis() : 0);
    idle.forEach(member -> stage.disks.hang(member.name(), HungDisks.Part.LOG));
    Thread.sleep(NOTICING);
    if (!serves(leader.get()) || !serves(dice.oneOf(followers).run().orElse(leader.get()))) {
      return Optional.of("no read or renewal, although the leader has had no successor");
    }
    boolean oneIsSpare = !followers.isEmpty() && followers.size() + idle.size() >= majority;
    if (oneIsSpare && !findsLeaderAfterRestart(followers.getFirst())) {
      return Optional.of("a restarted member does not find the leader");
    }
    stage.trace.count("reads at a leader with a hung disk");
    return new WorkingMajority(stage, cluster).writes() ? relyOnHungMembers() : Optional.empty();
  }

  private boolean findsLeaderAfterRestart(Member follower) throws InterruptedException {
    if (follower.take()) {
      follower.stop();
      follower.start();
      follower.release();
    }
    for (int i = 0; i < 4 * LASTING; i++) {
      if (follower.run().flatMap(Run::status).filter(now -> now.leaderId() != 0).isPresent()) {
        return true;
      }
      stage.sleep(Plan.ELECTION.toMillis());
    }
    return false;
  }

  private Optional<String> relyOnHungMembers() throws InterruptedException {
    List<Member> followers = followers();
    int dispensable = followers.size() - (followers.size() + 1) / 2;
    followers.stream()
        .filter(member -> !stage.disks.members().contains(member.name()))
        .limit(dispensable)
        .forEach(member -> stage.links.freeze(member.name()));
    Optional<Run> leader = cluster.leader();
    if (leader.isEmpty() || !serves(leader.get())) {
      return Optional.of("no read or renewal by a majority with the former leader");
    }
    for (Run run : cluster.serving()) {
      if (!answers(run, node -> node.report().make())) {
        return Optional.of(run.name() + " gives no report");
      }
    }
    stage.trace.count("reads that a hung member has confirmed");
    return Optional.empty();
  }

  /** Returns the voters without the latest leader. */
  private List<Member> followers() {
    String leader = stage.logs.latestLeader().orElse("");
    return new ArrayList<>(
        cluster.members().stream()
            .filter(member -> stage.logs.committedVoters().contains(member.name()))
            .filter(member -> !member.name().equals(leader))
            .toList());
  }

  private boolean serves(Run run) throws InterruptedException {
    stage.sleep(LASTING * Plan.ELECTION.toMillis());
    RangeRequest read = Clients.everything().setLimit(1).build();
    var renew = LeaseKeepAliveRequest.newBuilder().setID(lease).build();
    return answers(run, node -> node.store().range(read, timeout))
        && answers(run, node -> node.store().leaseKeepAlive(renew, timeout));
  }

  private <T> boolean answers(Run run, Function<Node, CompletableFuture<T>> call)
      throws InterruptedException {
    for (int i = 0; i < CALLS_MAX; i++) {
      if (Result.of(run, call, timeout).value().isPresent()) {
        return true;
      }
    }
    return false;
  }
}
