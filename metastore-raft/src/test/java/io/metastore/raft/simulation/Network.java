package io.metastore.raft.simulation;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Connections between members, and from clients to members. */
final class Network {
  private static final long RESET_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);

  /** Request that has no answer yet. */
  private record Call(int from, Machine machine, int to, CompletableFuture<?> answer) {}

  private final Scheduler scheduler;
  private final SplittableRandom random;
  private final int delayNanosMax;
  // Null for a member that does not run.
  private final @Nullable Member[] members;
  private final boolean[] isolated;
  private final List<Call> calls = new ArrayList<>();

  Network(Scheduler scheduler, SplittableRandom random, @Nullable Member[] members) {
    this.scheduler = scheduler;
    this.random = random;
    this.delayNanosMax = 20_000 << random.nextInt(10);
    this.members = members;
    this.isolated = new boolean[members.length];
  }

  /** Returns the usual time that a message takes at most. */
  int delayNanosMax() {
    return delayNanosMax;
  }

  /** Returns the time that the next message takes. */
  long delay() {
    // One message in a hundred is late.
    return random.nextInt(delayNanosMax) * (random.nextInt(100) == 0 ? 8L : 1L);
  }

  /** Cuts a member off from the others, but not from clients. */
  void isolate(int number) {
    isolated[number] = true;
    lose(call -> isCut(call.from(), call.to()), 3 * Cluster.ELECTION_NANOS);
  }

  void connect(int number) {
    isolated[number] = false;
  }

  boolean isIsolated(int number) {
    return isolated[number];
  }

  /** Returns true if no message gets from a member, or a client, to another member. */
  boolean isCut(int from, int to) {
    return from >= 0 && from != to && (isolated[from] || isolated[to]);
  }

  /** Runs an action on a member at once, if it runs. */
  void tell(int number, Consumer<Member> message) {
    Member member = members[number];
    if (member != null) {
      scheduler.fork(member.machine, "message", () -> message.accept(member));
    }
  }

  /**
   * Sends a request to a member over a connection.
   *
   * @param from number of the asking member; negative for a client
   * @param machine machine of the caller
   * @return fails if the connection is lost. The request may have arrived
   */
  <T> CompletableFuture<T> ask(
      int from, Machine machine, int to, Function<Member, CompletableFuture<T>> request) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    Call call = new Call(from, machine, to, answer);
    calls.removeIf(each -> each.answer().isDone());
    calls.add(call);
    scheduler.after(
        delay(),
        () -> {
          Member member = members[to];
          if (member == null || isCut(from, to)) {
            lose(call, Cluster.ELECTION_NANOS);
          } else {
            scheduler.fork(member.machine, "request", () -> handle(call, answer, request, member));
          }
        });
    return answer;
  }

  private <T> void handle(
      Call call,
      CompletableFuture<T> answer,
      Function<Member, CompletableFuture<T>> request,
      Member member) {
    var _ =
        request
            .apply(member)
            .whenComplete(
                (value, failure) ->
                    scheduler.after(
                        delay(),
                        () -> {
                          if (isCut(call.from(), call.to())) {
                            lose(call, Cluster.ELECTION_NANOS);
                          } else if (failure == null) {
                            scheduler.fork(call.machine(), "answer", () -> answer.complete(value));
                          } else {
                            scheduler.fork(
                                call.machine(),
                                "refusal",
                                () -> answer.completeExceptionally(failure));
                          }
                        }));
  }

  /** Loses all connections to a member that has ended. */
  void disconnect(int number) {
    lose(call -> call.to() == number, RESET_NANOS_MAX);
  }

  /** Loses the connections of a member to others than the leader. */
  void abandon(int number, int leader) {
    lose(call -> call.from() == number && call.to() != leader, RESET_NANOS_MAX);
  }

  private void lose(Predicate<Call> which, long nanosMax) {
    calls.stream().filter(which).toList().forEach(call -> lose(call, nanosMax));
  }

  private void lose(Call call, long nanosMax) {
    scheduler.forkAfter(
        call.machine(),
        random.nextLong(nanosMax),
        "lost connection",
        () -> call.answer().completeExceptionally(new IOException("connection lost")));
  }
}
