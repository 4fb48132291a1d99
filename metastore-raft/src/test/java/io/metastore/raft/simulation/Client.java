package io.metastore.raft.simulation;

import com.google.protobuf.ByteString;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.api.error.UnknownOutcomeException;
import io.metastore.core.ReplicatedStore;
import io.metastore.core.message.Compare;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.message.TxnResponse;
import io.metastore.core.task.Burst;
import io.metastore.support.history.Action;
import io.metastore.support.history.HistoryRecorder;
import io.metastore.support.history.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;

/** Client that runs its steps one after the other, and tells the invariants what it got. */
final class Client {
  /** Entries of this many puts are answered by a loop of their own. */
  private static final int PUTS = 70;

  private static final int GETS = 6;

  private static final int LARGE_VALUE_BYTES = 17_000;

  /** Failure of a request. */
  static final class Failed extends Exception {
    private static final long serialVersionUID = 1L;

    // True if the request may have been executed.
    final boolean unknown;
    // True if the request was wrong in the state of the store.
    final boolean refused;

    Failed(Throwable cause) {
      super(cause.toString(), null, false, false);
      this.unknown =
          !(cause instanceof MetastoreException) || cause instanceof UnknownOutcomeException;
      this.refused = cause instanceof RefusedException;
    }
  }

  private final String name;
  private final Machine machine;
  private final Cluster cluster;
  private final Invariants invariants;
  private final SplittableRandom random;
  private final Map<String, Optional<String>> known = new HashMap<>();

  Client(String name, Cluster cluster, Invariants invariants, SplittableRandom random) {
    this.random = random;
    this.name = name;
    this.machine = new Machine(name, 0);
    this.cluster = cluster;
    this.invariants = invariants;
  }

  Machine machine() {
    return machine;
  }

  /** Runs steps. */
  void run(List<Step> steps) throws InterruptedException {
    for (Step step : steps) {
      Scheduler.current().pause(step.pauseMillis() * 1_000_000L);
      run(step);
    }
  }

  private void run(Step step) throws InterruptedException {
    Scheduler.current().note(() -> "begins " + step);
    perform(step);
    Scheduler.current().note(() -> "ends   " + step);
  }

  private void perform(Step step) throws InterruptedException {
    String key = "k" + step.key();
    String value = "v" + step.number();
    switch (step.kind()) {
      case PUT -> put(step.member(), key, value);
      case PUTS -> putMany(step);
      case LARGE_PUT -> put(step.member(), key, value + "x".repeat(LARGE_VALUE_BYTES));
      case GET -> get(step.member(), key);
      case GETS -> {
        for (int i = 0; i < GETS; i++) {
          get(step.member(), key);
        }
      }
      case LOOK -> look(step.member(), key);
      case DELETE -> delete(step.member(), key);
      case SWAP -> swap(step.member(), key, value);
      case LOCK -> new LockHolder(this, invariants, step, random).run();
      case WATCH -> watch(step.member());
      case CRASH, STOP, ISOLATE, PAUSE, ELECT, REPLACE ->
          throw new IllegalStateException(step.toString());
    }
  }

  /**
   * Sends a request to a member and waits for the response, which must come soon.
   *
   * @param header returns the header of the response
   */
  <T> T call(
      int number,
      Function<ReplicatedStore, CompletableFuture<T>> request,
      Function<T, ResponseHeader> header)
      throws Failed, InterruptedException {
    return call(number, request, header, cluster.isQuiet());
  }

  /** Sends a request that may wait for others. */
  <T> T patientCall(
      int number,
      Function<ReplicatedStore, CompletableFuture<T>> request,
      Function<T, ResponseHeader> header)
      throws Failed, InterruptedException {
    return call(number, request, header, false);
  }

  private <T> T call(
      int number,
      Function<ReplicatedStore, CompletableFuture<T>> request,
      Function<T, ResponseHeader> header,
      boolean quiet)
      throws Failed, InterruptedException {
    long started = Scheduler.current().now();
    Member member = cluster.member(number);
    try {
      T response =
          Hooks.get(
              cluster.network.ask(
                  -1, machine, number, target -> start(() -> request.apply(target.store))));
      if (member != null && member == cluster.member(number)) {
        member.seenRevision = Math.max(member.seenRevision, header.apply(response).getRevision());
      }
      return response;
    } catch (ExecutionException e) {
      Failed failed = new Failed(cause(e));
      if (!failed.refused && quiet && cluster.disturbedAt() < started) {
        throw new Violation(
            "nothing waits without a reason",
            name + " got " + failed.getMessage() + " without a fault");
      }
      throw failed;
    } finally {
      invariants.answered(name, started, quiet && cluster.disturbedAt() < started);
    }
  }

  /** Starts a call like an embedding program, or in a burst like the client port. */
  private <T> CompletableFuture<T> start(Supplier<CompletableFuture<T>> call) {
    if (random.nextBoolean()) {
      return call.get();
    }
    List<CompletableFuture<T>> started = new ArrayList<>();
    Burst.run(() -> started.add(call.get()));
    return started.getFirst();
  }

  private static Throwable cause(Throwable failure) {
    Throwable cause = failure.getCause();
    return cause == null ? failure : cause(cause);
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private void put(int member, String key, String value) throws InterruptedException {
    HistoryRecorder.Running running = invariants.begin(name, key, new Action.Put(value));
    try {
      PutRequest request =
          PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build();
      long revision =
          call(member, store -> store.put(request, Member.TIMEOUT), r -> r.getHeader())
              .getHeader()
              .getRevision();
      invariants.acknowledged(key, value, revision);
      running.end(new Outcome.Written());
    } catch (Failed e) {
      running.end(outcome(e));
    }
  }

  private static Outcome outcome(Failed failure) {
    return failure.unknown
        ? new Outcome.Unknown(failure.toString())
        : new Outcome.Failed(failure.toString());
  }

  /** Puts many keys at once, which share one log entry. */
  private void putMany(Step step) throws InterruptedException {
    List<PutRequest> puts = new ArrayList<>();
    for (int i = 0; i < PUTS; i++) {
      puts.add(
          PutRequest.newBuilder()
              .setKey(bytes("p" + i))
              .setValue(bytes("v" + step.number() + "." + i))
              .build());
    }
    try {
      call(
          step.member(),
          store -> {
            List<CompletableFuture<Void>> answers = new ArrayList<>();
            for (PutRequest put : puts) {
              answers.add(
                  store
                      .put(put, Member.TIMEOUT)
                      .thenAccept(
                          response ->
                              invariants.acknowledged(
                                  put.getKey().toStringUtf8(),
                                  put.getValue().toStringUtf8(),
                                  response.getHeader().getRevision())));
            }
            return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new));
          },
          all -> ResponseHeader.getDefaultInstance());
    } catch (Failed e) {
      // What was acknowledged is noted above.
      known.clear();
    }
  }

  /** Reads a key from any member, also after the last step. */
  void get(int member, String key) throws InterruptedException {
    HistoryRecorder.Running running = invariants.begin(name, key, new Action.Get());
    long floor = invariants.acknowledgedRevision();
    try {
      RangeResponse response = range(member, key, false);
      invariants.atLeast("reads are linearizable", floor, response.getHeader().getRevision());
      Optional<String> value = value(response);
      known.put(key, value);
      running.end(new Outcome.Read(value));
    } catch (Failed e) {
      running.end(outcome(e));
    }
  }

  private static Optional<String> value(RangeResponse response) {
    return response.getKvsCount() == 0
        ? Optional.empty()
        : Optional.of(response.getKvs(0).getValue().toStringUtf8());
  }

  private RangeResponse range(int member, String key, boolean serializable)
      throws Failed, InterruptedException {
    RangeRequest request =
        RangeRequest.newBuilder().setKey(bytes(key)).setSerializable(serializable).build();
    return call(member, store -> store.range(request, Member.TIMEOUT), r -> r.getHeader());
  }

  /** Reads what a member has. It must be at least as new as all that clients have seen there. */
  private void look(int number, String key) throws InterruptedException {
    Member member = cluster.member(number);
    long floor = member == null ? 0 : member.seenRevision;
    try {
      long revision = range(number, key, true).getHeader().getRevision();
      if (member == cluster.member(number)) {
        invariants.atLeast("views are monotone", floor, revision);
      }
    } catch (Failed e) {
      known.remove(key);
    }
  }

  /** Opens a watch that may begin in the past. */
  private void watch(int number) throws InterruptedException {
    long from = 1 + random.nextLong(1 + invariants.acknowledgedRevision());
    try {
      Hooks.get(
          cluster.network.ask(
              -1,
              machine,
              number,
              member -> {
                invariants.watched(new Watching(member, from, random));
                return CompletableFuture.completedFuture(from);
              }));
    } catch (ExecutionException ignored) {
      // There is no such member at the moment.
    }
  }

  private void delete(int member, String key) throws InterruptedException {
    HistoryRecorder.Running running = invariants.begin(name, key, new Action.Delete());
    try {
      DeleteRangeRequest request = DeleteRangeRequest.newBuilder().setKey(bytes(key)).build();
      long deleted =
          call(member, store -> store.deleteRange(request, Member.TIMEOUT), r -> r.getHeader())
              .getDeleted();
      running.end(new Outcome.Deleted(deleted > 0));
    } catch (Failed e) {
      running.end(outcome(e));
    }
  }

  private void swap(int member, String key, String value) throws InterruptedException {
    Optional<String> expected = known.getOrDefault(key, Optional.empty());
    HistoryRecorder.Running running =
        invariants.begin(name, key, new Action.CompareAndSwap(expected, value));
    Compare.Builder compare = Compare.newBuilder().setKey(bytes(key));
    if (expected.isPresent()) {
      compare.setTarget(Compare.CompareTarget.VALUE).setValue(bytes(expected.get()));
    } else {
      compare.setTarget(Compare.CompareTarget.VERSION).setVersion(0);
    }
    TxnRequest request =
        TxnRequest.newBuilder()
            .addCompare(compare)
            .addSuccess(
                RequestOp.newBuilder()
                    .setRequestPut(
                        PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value))))
            .build();
    try {
      TxnResponse response =
          call(member, store -> store.txn(request, Member.TIMEOUT), r -> r.getHeader());
      if (response.getSucceeded()) {
        invariants.acknowledged(key, value, response.getHeader().getRevision());
        known.put(key, Optional.of(value));
      }
      running.end(new Outcome.Swapped(response.getSucceeded()));
    } catch (Failed e) {
      running.end(outcome(e));
    }
  }
}
