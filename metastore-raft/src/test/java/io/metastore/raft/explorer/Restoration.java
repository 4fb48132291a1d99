package io.metastore.raft.explorer;

import io.metastore.core.message.RangeRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Last part of some schedules: all members but one replica return to copies of their directories.
 * The voters must go on, and the forgotten replica must stop without a wrong answer.
 *
 * <p>The seed decides whether the members restart or change their leader after the copies, and when
 * the replica returns. A restore breaks Raft's invariants, so they are no longer checked. For one
 * thread.
 */
final class Restoration {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final String KEY = "restored";
  private static final String LOST = "lost";

  private enum Comeback {
    NEVER_AWAY,
    WITH_THE_VOTERS,
    AFTER_A_WRITE
  }

  private final Stage stage;
  private final Cluster cluster;
  private final List<Member> restored;
  private final Member replica;
  private final Dice dice;

  private Restoration(Stage stage, Cluster cluster, List<Member> restored, Member replica) {
    this.stage = stage;
    this.cluster = cluster;
    this.restored = restored;
    this.replica = replica;
    this.dice = new Dice(stage.plan.seed(), "restoration");
  }

  /**
   * Returns this part for half of the clusters that have a replica.
   *
   * @param members the members of a cluster that has recovered
   */
  static Optional<Restoration> of(Stage stage, Cluster cluster, List<Member> members) {
    Optional<Member> replica = members.stream().filter(Member::isReplica).findFirst();
    // A change of members that is still under way could end a member, or add one that is down.
    // A removal may also have ended since the members were listed.
    if (replica.isEmpty()
        || members.stream().anyMatch(Member::isRemovalAsked)
        || stage.requests.get() > 0
        || new Dice(stage.plan.seed(), "last part").chance(0.5)) {
      return Optional.empty();
    }
    List<Member> others = members.stream().filter(one -> !one.equals(replica.get())).toList();
    return Optional.of(new Restoration(stage, cluster, others, replica.get()));
  }

  void run() throws Exception {
    Set<String> names = restored.stream().map(Member::name).collect(Collectors.toSet());
    if (!expect(() -> names.containsAll(stage.logs.committedVoters()), "a removal does not end")) {
      return;
    }
    for (Member member : cluster.all()) {
      if (!expect(member::take, member.name() + " hangs in its start or end")) {
        return;
      }
      if (!restored.contains(member) && !member.equals(replica)) {
        member.crash(/* powerLost= */ false);
      }
    }
    List<Image> copies = copiesOfOneMoment();
    if (!loseWrite()) {
      return;
    }
    Comeback comeback = dice.oneOf(List.of(Comeback.values()));
    stage.trace.event("the members return to their copies; " + replica.name() + ": " + comeback);
    stage.trace.checkOnly(Invariant.FORGOTTEN_REPLICA);
    if (comeback != Comeback.NEVER_AWAY) {
      replica.stop();
    }
    crashAll();
    for (Image copy : copies) {
      copy.write();
    }
    if (comeback == Comeback.WITH_THE_VOTERS) {
      replica.start();
    }
    startAll();
    if (!allWrite()) {
      return;
    }
    if (comeback == Comeback.AFTER_A_WRITE) {
      replica.start();
    }
    if (expect(this::hasReplicaStopped, replica.name() + " does not stop") && allWrite()) {
      stage.trace.count("forgotten replicas");
    }
  }

  private List<Image> copiesOfOneMoment() throws IOException {
    while (true) {
      List<Image> first = copies();
      List<Image> second = copies();
      if (IntStream.range(0, first.size()).allMatch(i -> first.get(i).isEqualTo(second.get(i)))) {
        return first;
      }
    }
  }

  private List<Image> copies() throws IOException {
    List<Image> copies = new ArrayList<>();
    for (Member member : restored) {
      copies.add(Image.of(member.options().member().dataDirectory()));
    }
    return copies;
  }

  /** Gives the replica a write that the copies lack. */
  private boolean loseWrite() throws Exception {
    if (dice.chance(0.5)) {
      crashAll();
      startAll();
    } else if (dice.chance(0.5)) {
      new Operator(stage, cluster, new Losses(stage, cluster)).transferTo(dice.oneOf(restored));
    }
    return expect(() -> writes(replica, LOST), replica.name() + " takes no write");
  }

  private void crashAll() throws IOException {
    for (Member member : restored) {
      member.crash(/* powerLost= */ false);
    }
  }

  private void startAll() throws InterruptedException {
    for (Member member : restored) {
      member.start();
    }
  }

  private boolean allWrite() throws Exception {
    for (Member member : restored) {
      if (!expect(() -> writes(member, "new"), member.name() + " takes no write")) {
        return false;
      }
    }
    return true;
  }

  private boolean writes(Member member, String value) throws InterruptedException {
    Optional<Run> run = member.run();
    if (run.isEmpty()) {
      stage.trace.violation(Invariant.FORGOTTEN_REPLICA, member.name() + " has stopped");
      return false;
    }
    return Result.of(
            run.get(), node -> node.store().put(Clients.putOf(KEY, value), TIMEOUT), TIMEOUT)
        .value()
        .isPresent();
  }

  private boolean hasReplicaStopped() throws InterruptedException {
    Optional<Run> run = replica.run();
    if (run.isEmpty()) {
      return true;
    }
    RangeRequest read = RangeRequest.newBuilder().setKey(Clients.putOf(KEY, LOST).getKey()).build();
    if (Result.of(run.get(), node -> node.store().range(read, TIMEOUT), TIMEOUT)
        .value()
        .isPresent()) {
      stage.trace.violation(
          Invariant.FORGOTTEN_REPLICA, replica.name() + " answers a linearizable read");
    }
    // The cluster's log grows past the end of the replica's.
    var _ = writes(restored.getFirst(), "new");
    return false;
  }

  private boolean expect(Callable<Boolean> condition, String otherwise) throws Exception {
    return stage.expect(
        condition, () -> new Stage.Obstacle(Invariant.FORGOTTEN_REPLICA, otherwise));
  }
}
