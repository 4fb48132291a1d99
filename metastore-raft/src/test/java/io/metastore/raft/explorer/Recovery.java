package io.metastore.raft.explorer;

import io.metastore.core.message.KeyValue;
import io.metastore.core.message.MemberListRequest;
import io.metastore.core.message.MemberListResponse;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Wait for a cluster without faults: it takes a write, and every member in its list has the same
 * keys up to that write. Members that are down are started. For one thread.
 */
final class Recovery {
  private static final Duration TIMEOUT = Duration.ofSeconds(4);

  private final Stage stage;
  private final Cluster cluster;
  private final Supplier<List<Member>> expected;
  private List<Member> compared = List.of();
  private Stage.Obstacle obstacle = Stage.Obstacle.of("");
  private List<KeyValue> data = List.of();
  private int attempts;

  Recovery(Stage stage, Cluster cluster) {
    this(stage, cluster, cluster::all);
  }

  private Recovery(Stage stage, Cluster cluster, Supplier<List<Member>> expected) {
    this.stage = stage;
    this.cluster = cluster;
    this.expected = expected;
  }

  /** Returns a wait that neither starts replicas nor asks them. */
  static Recovery withoutReplicas(Stage stage, Cluster cluster) {
    return new Recovery(stage, cluster, cluster::members);
  }

  /** Returns the members that have the data, after a successful wait. */
  List<Member> compared() {
    return compared;
  }

  /** Returns all keys; empty after a violation, or if the machine is too slow. */
  Optional<List<KeyValue>> await() throws Exception {
    return await(() -> false);
  }

  /** Does the same, but also returns empty when a condition says that the wait is in vain. */
  Optional<List<KeyValue>> await(BooleanSupplier inVain) throws Exception {
    AtomicBoolean complete = new AtomicBoolean();
    Callable<Boolean> ended =
        () -> {
          complete.set(!inVain.getAsBoolean() && isComplete());
          return complete.get() || inVain.getAsBoolean();
        };
    return stage.expect(ended, this::report) && complete.get()
        ? Optional.of(data)
        : Optional.empty();
  }

  private Stage.Obstacle report() {
    return new Stage.Obstacle(
        obstacle.rule(),
        cluster.all().stream()
            .map(member -> member.name() + " " + member.run().flatMap(Run::status))
            .collect(Collectors.joining(", ", obstacle.evidence() + "; ", "")));
  }

  private boolean isComplete() throws InterruptedException {
    cluster.members().forEach(cluster::retrieve);
    expected.get().stream()
        .filter(member -> !member.hasLeft() && (!member.isReplica() || member.runs() > 0))
        .forEach(cluster::start);
    List<Run> runs = cluster.serving();
    if (runs.isEmpty()) {
      return blocked("no member runs");
    }
    Run run = cluster.leader().orElse(runs.get(attempts++ % runs.size()));
    var put = Result.of(run, node -> node.store().put(Clients.putOf("end", "v"), TIMEOUT), TIMEOUT);
    if (put.value().isEmpty()) {
      return blocked(run.name() + " takes no write: " + put);
    }
    MemberListRequest request = MemberListRequest.newBuilder().setLinearizable(true).build();
    var list = Result.of(run, node -> node.cluster().memberList(request, TIMEOUT), TIMEOUT);
    if (list.value().isEmpty()) {
      return blocked(run.name() + " lists no members: " + list);
    }
    if (expected.get().stream().anyMatch(member -> Moves.isOutdated(list.value().get(), member))) {
      return blocked("the list has the old address of a member: " + list);
    }
    compared =
        expected.get().stream().filter(member -> isListed(member, list.value().get())).toList();
    return haveEqualData(compared, put.value().get().getHeader().getRevision());
  }

  /**
   * A learner that was added for a replica does not count until the replica has taken its place.
   */
  private static boolean isListed(Member member, MemberListResponse list) {
    return list.getMembersList().stream()
        .anyMatch(
            listed ->
                listed.getPeerURLsList().contains(member.url().toString())
                    && listed.getMetastoreReplica() == member.isReplica());
  }

  private boolean haveEqualData(List<Member> members, long revision) throws InterruptedException {
    RangeRequest request = Clients.everything().setSerializable(true).setRevision(revision).build();
    Map<List<KeyValue>, String> versions = new HashMap<>();
    for (Member member : members) {
      Optional<Run> run = member.run();
      if (run.isEmpty()) {
        return blocked(member.name() + " does not run");
      }
      Result<RangeResponse> read = read(run.get(), request);
      if (read.value().isEmpty()) {
        obstacle =
            new Stage.Obstacle(
                member.wasMarked() ? Invariant.REBUILD : Invariant.CATCH_UP,
                member.name() + " lacks revision " + revision + ": " + read);
        return false;
      }
      data = read.value().get().getKvsList();
      versions.put(data, member.name());
    }
    if (versions.size() != 1) {
      stage.trace.violation(
          Invariant.CATCH_UP, versions.values() + " differ at revision " + revision);
    }
    return true;
  }

  /** Reads a revision. A slow member gets some time, because the next attempt writes a new one. */
  private static Result<RangeResponse> read(Run run, RangeRequest request)
      throws InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (true) {
      var read = Result.of(run, node -> node.store().range(request, TIMEOUT), TIMEOUT);
      if (read.value().isPresent() || !run.isOn() || System.nanoTime() - deadline > 0) {
        return read;
      }
      TimeUnit.MILLISECONDS.sleep(Plan.HEARTBEAT.toMillis());
    }
  }

  private boolean blocked(String reason) {
    obstacle = Stage.Obstacle.of(reason);
    return false;
  }
}
