package io.metastore.raft.explorer;

import com.google.protobuf.ByteString;
import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.PutResponse;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchRequest;
import io.metastore.core.value.PackedValue;
import io.metastore.support.history.Action;
import io.metastore.support.history.HistoryRecorder;
import io.metastore.support.history.LinearizabilityChecker;
import io.metastore.support.history.Outcome;
import io.metastore.support.history.RecordedOperation;
import io.metastore.support.history.Verdict;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Clients that call random members. They read and write a few shared keys, whose history must be
 * linearizable, and create keys that nobody writes again, which must all be there in the end.
 * Replicas have further clients, and a {@link LeaseHolder}.
 *
 * <p>Thread-safe.
 */
final class Clients {
  private static final int CLIENTS = 4;
  private static final int CLIENTS_OF_REPLICAS = 2;
  private static final int BURST_PUTS = 4;
  private static final Duration TIMEOUT = Duration.ofMillis(400);

  /** Writes with an unknown outcome make the check of a key slow, so keys are used briefly. */
  private static final int CALLS_PER_KEY = 60;

  private static final String ONCE = "once/";

  private final Stage stage;
  private final Cluster cluster;
  private final Duration timeout;
  private final HistoryRecorder history = new HistoryRecorder();
  private final AtomicInteger calls = new AtomicInteger();
  // The highest revision in any answer so far.
  private final AtomicLong seenRevision = new AtomicLong();
  // The revision of each acknowledged key.
  private final Map<String, Long> created = new ConcurrentHashMap<>();
  private final List<Thread> threads = new CopyOnWriteArrayList<>();
  private volatile boolean stopped;

  Clients(Stage stage, Cluster cluster) {
    this.stage = stage;
    this.cluster = cluster;
    this.timeout = stage.scaled(TIMEOUT);
  }

  void start() {
    for (int i = 1; i <= CLIENTS; i++) {
      String name = "c" + i;
      threads.add(stage.tasks.fork(() -> run(name, cluster::serving)));
    }
    if (!cluster.replicas().isEmpty()) {
      for (int i = 1; i <= CLIENTS_OF_REPLICAS; i++) {
        String name = "c" + (CLIENTS + i);
        threads.add(stage.tasks.fork(() -> run(name, cluster::servingReplicas)));
      }
      threads.add(stage.tasks.fork(this::holdLeases));
    }
  }

  private void holdLeases() throws InterruptedException {
    LeaseHolder holder = new LeaseHolder(stage, cluster, timeout);
    for (long id = 1; !stopped; id++) {
      holder.use(id);
    }
  }

  void stop() throws InterruptedException {
    stopped = true;
    for (Thread thread : threads) {
      thread.join();
    }
  }

  private void run(String client, Supplier<List<Run>> members) throws InterruptedException {
    Dice dice = new Dice(stage.plan.seed(), client);
    while (!stopped) {
      stage.sleep(dice.between(5, 80));
      List<Run> runs = members.get();
      if (runs.isEmpty()) {
        continue;
      }
      Run any = dice.oneOf(runs);
      Run run = dice.chance(0.3) ? cluster.leader().orElse(any) : any;
      int call = calls.incrementAndGet();
      String key = "shared/" + call / CALLS_PER_KEY;
      String caller = client + " at " + run.name();
      if (dice.chance(0.1)) {
        burst(run, ONCE + call);
      } else if (dice.chance(0.35)) {
        create(run, ONCE + call);
        // At once, while the leader may not have applied what another member has acknowledged.
        Run next = cluster.leader().filter(leader -> !leader.equals(run)).orElse(any);
        read(client + " at " + next.name(), next, key);
      } else if (dice.chance(0.55)) {
        // Some values are large enough to be packed, and stored apart from their keys.
        write(
            caller,
            run,
            key,
            "v" + call + (call % 8 == 0 ? " ".repeat(PackedValue.LENGTH_MIN) : ""));
      } else {
        read(caller, run, key);
      }
    }
  }

  private void create(Run run, String key) throws InterruptedException {
    put(run, key, "v").value().ifPresent(done -> created.put(key, done.getHeader().getRevision()));
  }

  /** Fills the pipeline: each put has an entry of its own, and nobody waits for it. */
  private void burst(Run run, String prefix) throws InterruptedException {
    for (int i = 0; i < BURST_PUTS; i++) {
      PutRequest put = putOf(prefix + "/" + i, "v");
      // Long enough for a retry at the next leader.
      var _ = run.call(node -> node.store().put(put, timeout.multipliedBy(5)));
      stage.sleep(1);
    }
  }

  private void write(String caller, Run run, String key, String value) throws InterruptedException {
    HistoryRecorder.Running running = history.begin(caller, key, new Action.Put(value));
    Result<PutResponse> result = put(run, key, value);
    running.end(
        result.value().isPresent() ? new Outcome.Written() : new Outcome.Unknown(result.failure()));
  }

  private Result<PutResponse> put(Run run, String key, String value) throws InterruptedException {
    Result<PutResponse> result =
        Result.of(run, node -> node.store().put(putOf(key, value), timeout), timeout);
    if (result.value().isPresent()) {
      seenRevision.accumulateAndGet(result.value().get().getHeader().getRevision(), Math::max);
      stage.trace.count("acknowledged writes");
      if (ReplicaInvariants.isReplica(run.name())) {
        stage.trace.count("acknowledged writes at replicas");
      } else if (run.status().filter(ConsensusStatus::learner).isPresent()) {
        stage.trace.count("acknowledged writes at learners");
      }
    }
    return result;
  }

  static PutRequest putOf(String key, String value) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(ByteString.copyFromUtf8(value))
        .build();
  }

  /** Returns a linearizable request for all keys. */
  static RangeRequest.Builder everything() {
    ByteString zero = ByteString.copyFrom(new byte[] {0});
    return RangeRequest.newBuilder().setKey(zero).setRangeEnd(zero);
  }

  /** Returns a request to watch all keys from a revision on. */
  static WatchRequest watchOfEverything(long revision) {
    RangeRequest all = everything().build();
    return WatchRequest.newBuilder()
        .setCreateRequest(
            WatchCreateRequest.newBuilder()
                .setKey(all.getKey())
                .setRangeEnd(all.getRangeEnd())
                .setStartRevision(revision))
        .build();
  }

  private void read(String caller, Run run, String key) throws InterruptedException {
    RangeRequest request = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
    HistoryRecorder.Running running = history.begin(caller, key, new Action.Get());
    long frames = stage.links.frames();
    long seen = seenRevision.get();
    Result<RangeResponse> result =
        Result.of(run, node -> node.store().range(request, timeout), timeout);
    running.end(
        result
            .value()
            .<Outcome>map(found -> outcome(found.getKvsList(), key))
            .orElse(new Outcome.Failed(result.failure())));
    result.value().ifPresent(found -> requireFresh(run, found.getHeader().getRevision(), seen));
    if (result.value().isPresent()) {
      requireQuorum(run, frames);
      if (ReplicaInvariants.isReplica(run.name())) {
        stage.trace.count("linearizable reads at replicas");
      }
    }
  }

  /** The history shows a stale read only if the missing write has the same key. */
  private void requireFresh(Run run, long revision, long seenBefore) {
    seenRevision.accumulateAndGet(revision, Math::max);
    if (revision < seenBefore) {
      stage.trace.violation(
          Invariant.FRESH_READ,
          "%s answers a read at revision %d, after a client has seen revision %d"
              .formatted(run.name(), revision, seenBefore));
    }
  }

  /** A read that nobody has confirmed is rarely stale, so the history would rarely show it. */
  private void requireQuorum(Run run, long framesBefore) {
    Set<String> heard = new TreeSet<>(stage.links.sendersAfter(framesBefore));
    heard.add(run.name());
    if (!stage.logs.isAnyQuorum(heard)) {
      stage.trace.violation(
          Invariant.READ_QUORUM,
          run.name() + " answers a read that only " + heard + " can have confirmed");
    }
  }

  private static Outcome outcome(List<KeyValue> found, String key) {
    return new Outcome.Read(
        found.stream()
            .filter(kv -> kv.getKey().toStringUtf8().equals(key))
            .map(kv -> kv.getValue().toStringUtf8())
            .findFirst());
  }

  /**
   * Checks what the clients have seen. They must have stopped.
   *
   * @param data all keys, from a linearizable read after the stop
   */
  void check(List<KeyValue> data) {
    Map<String, KeyValue> byKey = new HashMap<>();
    data.forEach(kv -> byKey.put(kv.getKey().toStringUtf8(), kv));
    byKey.forEach(
        (key, kv) -> {
          if (key.startsWith(ONCE) && kv.getVersion() > 1) {
            stage.trace.violation(
                Invariant.DURABILITY, key + " was put once, and has version " + kv.getVersion());
          }
        });
    created.forEach(
        (key, revision) -> {
          KeyValue kv = byKey.getOrDefault(key, KeyValue.getDefaultInstance());
          if (kv.getModRevision() != revision || kv.getVersion() != 1) {
            stage.trace.violation(
                Invariant.DURABILITY,
                "%s was acknowledged at revision %d, and has version %d at revision %d"
                    .formatted(key, revision, kv.getVersion(), kv.getModRevision()));
          }
        });
    for (String key :
        history.operations().stream().map(RecordedOperation::key).distinct().toList()) {
      history.begin("the end", key, new Action.Get()).end(outcome(data, key));
    }
    switch (LinearizabilityChecker.check(history.operations())) {
      case Verdict.Linearizable linearizable -> stage.trace.count("linearizable histories");
      case Verdict.Undecided undecided -> stage.trace.count("undecided histories");
      case Verdict.Violation violation ->
          stage.trace.violation(Invariant.LINEARIZABILITY, violation.explanation());
    }
  }
}
