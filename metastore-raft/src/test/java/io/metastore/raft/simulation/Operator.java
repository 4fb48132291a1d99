package io.metastore.raft.simulation;

import io.metastore.core.member.ClusterStore;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberAddRequest;
import io.metastore.core.message.MemberListRequest;
import io.metastore.core.message.MemberPromoteRequest;
import io.metastore.core.message.MemberRemoveRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Operator who replaces members by empty ones, while faults happen. Each request goes to any
 * member, and is repeated until the list of members shows its effect.
 */
record Operator(Machine machine, Cluster cluster, SplittableRandom random) {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
  private static final long PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(2);

  /** Runs steps. */
  void run(List<Step> steps) throws InterruptedException {
    for (Step step : steps) {
      Scheduler.current().pause(step.pauseMillis() * 1_000_000L);
      cluster.setChanging(true);
      remove(step.member());
      add(step.member(), random.nextBoolean());
      cluster.setChanging(false);
    }
  }

  private void remove(int number) throws InterruptedException {
    long id = cluster.identities.id(number);
    MemberRemoveRequest request = MemberRemoveRequest.newBuilder().setID(id).build();
    change(
        "removal",
        store -> store.memberRemove(request, TIMEOUT),
        members -> !Replication.has(members, id));
    long began = Scheduler.current().now();
    while (!cluster.hasLeft(number)) {
      pause("the end of the removed member", began);
    }
  }

  private void add(int number, boolean learner) throws InterruptedException {
    String url = Identities.url(number).toString();
    Predicate<Member> isNew = member -> member.getPeerURLs(0).equals(url);
    MemberAddRequest add =
        MemberAddRequest.newBuilder().addPeerURLs(url).setIsLearner(learner).build();
    List<Member> all =
        change(
            "addition",
            store -> store.memberAdd(add, TIMEOUT),
            list -> list.stream().anyMatch(isNew));
    long id = all.stream().filter(isNew).findFirst().orElseThrow().getID();
    cluster.startEmpty(number, id);
    if (learner) {
      MemberPromoteRequest promote = MemberPromoteRequest.newBuilder().setID(id).build();
      change(
          "promotion",
          store -> store.memberPromote(promote, TIMEOUT),
          members -> members.stream().noneMatch(Member::getIsLearner));
    }
  }

  /** Requests a change until it is done. Returns the members after it. */
  private <T> List<Member> change(
      String what,
      Function<ClusterStore, CompletableFuture<T>> request,
      Predicate<List<Member>> done)
      throws InterruptedException {
    MemberListRequest list = MemberListRequest.newBuilder().setLinearizable(true).build();
    long began = Scheduler.current().now();
    boolean acknowledged = false;
    while (true) {
      acknowledged = acknowledged || call(what, request).isPresent();
      Optional<List<Member>> members =
          call("list", store -> store.memberList(list, TIMEOUT)).map(all -> all.getMembersList());
      if (members.filter(done).isPresent()) {
        return members.get();
      }
      if (acknowledged && members.isPresent()) {
        throw new Violation("acknowledged changes of members are durable", what + " is lost");
      }
      pause(what, began);
    }
  }

  private <T> Optional<T> call(String what, Function<ClusterStore, CompletableFuture<T>> request)
      throws InterruptedException {
    int at = random.nextInt(Cluster.SIZE);
    try {
      return Optional.of(
          Hooks.get(
              cluster.network.ask(-1, machine, at, m -> request.apply(m.membership.facade()))));
    } catch (ExecutionException e) {
      Scheduler.current().note(() -> what + " fails at member " + at + ": " + e.getCause());
      return Optional.empty();
    }
  }

  private static void pause(String what, long began) {
    if (Scheduler.current().now() - began > PATIENCE_NANOS) {
      throw new Violation("changes of members end", what + " takes more than two minutes");
    }
    Scheduler.current().pause(PAUSE_NANOS);
  }
}
