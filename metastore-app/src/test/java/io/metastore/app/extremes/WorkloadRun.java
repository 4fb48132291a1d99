package io.metastore.app.extremes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.metastore.api.error.ErrorCode;
import io.metastore.app.grpc.stub.LeaseGrpc;
import io.metastore.core.message.LeaseKeepAliveRequest;
import io.metastore.core.message.LeaseTimeToLiveRequest;
import io.metastore.support.model.Answer;
import io.metastore.support.model.Command;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Execution of the steps of one workload, which compares every answer with the model's. */
final class WorkloadRun {
  private static final long LEASE_SECONDS = 86_400;

  /** How long each client repeats a read. */
  private static final Duration REPEAT = Duration.ofSeconds(1);

  private final Cluster cluster;
  private final Records records;
  private final Oracle oracle;
  private final long firstRevision;

  WorkloadRun(Cluster cluster, Records records) throws Exception {
    this.cluster = cluster;
    this.records = records;
    Command.Grant lease = new Command.Grant(records.lease(), LEASE_SECONDS);
    Client client = cluster.client(cluster.member(0));
    client.grant(lease);
    oracle = new Oracle(lease);
    firstRevision = client.smallPut();
  }

  /** Runs a step, and its disturbance at a member. */
  void run(Step step, Member disturbed) throws Exception {
    Client root = cluster.root(disturbed);
    long before = step instanceof Step.Remove ? root.smallPut() : firstRevision;
    Tasks.together(() -> work(step, before), () -> step.meanwhile().run(root, before));
  }

  private void work(Step step, long before) throws Exception {
    switch (step) {
      case Step.Fill fill ->
          watch(
              fill.watchers(),
              before,
              () -> write(fill.writers(), records.creation(fill.putsEach()), before));
      case Step.Read read -> read(read);
      case Step.Replay replay -> watch(replay.watchers(), before, () -> {});
      case Step.Remove remove -> watch(remove.watchers(), before, () -> remove(remove, before));
    }
  }

  private void write(Crowd writers, List<Write> all, long before) throws Exception {
    Queue<Write> writes = new ConcurrentLinkedQueue<>(all);
    List<Member> among = cluster.accepting(Requests.of(writes.element().command()));
    Tasks.Work<Client, List<Write.Done>> writer =
        client -> {
          List<Write.Done> done = new ArrayList<>();
          for (Write write = writes.poll(); write != null; write = writes.poll()) {
            done.add(write.execute(client, before));
          }
          return done;
        };
    oracle.record(writers.run(cluster, among, writer).stream().flatMap(List::stream).toList());
  }

  private void remove(Step.Remove remove, long before) throws Exception {
    Command.Range all = records.range(records.shape().keys());
    Command.Delete delete = new Command.Delete(records.all(), false);
    List<Write> writes =
        switch (remove.by()) {
          case REVOKE -> List.of(records.removal(new Command.Revoke(records.lease())));
          case DELETE -> List.of(records.removal(delete));
          case DELETE_WITH_PREV_KV ->
              List.of(records.removal(new Command.Delete(records.all(), true)));
          case DELETE_EACH_WITH_PREV_KV -> records.singleDeletes();
          case TXN_OF_RANGE_AND_DELETE ->
              List.of(records.removal(Records.txn(List.of(all, delete))));
        };
    write(remove.writers(), writes, before);
    for (Member member : cluster.members()) {
      oracle.expect(all).accept(cluster.client(member).read(all));
    }
  }

  /** Watches the events after a revision, of which each key gets one, while writes run. */
  private void watch(Step.Watchers watchers, long after, Tasks.Task writes) throws Exception {
    Command.Watch watch =
        new Command.Watch(records.first(watchers.keys()), after + 1, watchers.prevKv(), true, true);
    CountDownLatch connected = new CountDownLatch(watchers.crowd().clients());
    Tasks.Work<Client, Answer> watcher =
        client -> {
          connected.countDown();
          return client.retry(to -> Calls.watch(to, watch, watchers.fragments(), watchers.keys()));
        };
    List<Answer> answers = new ArrayList<>();
    Tasks.together(
        () -> answers.addAll(watchers.crowd().run(cluster, cluster.members(), watcher)),
        () -> {
          connected.await();
          writes.run();
        });
    answers.forEach(oracle.expect(watch));
  }

  private void read(Step.Read read) throws Exception {
    Crowd crowd = read.readers();
    int keys = read.keys();
    switch (read.query()) {
      case GET -> ask(crowd, records.get(0));
      case RANGE -> ask(crowd, records.range(keys));
      case STREAM -> ask(crowd, new Command.Stream(records.range(keys)));
      case SORTED_BY_KEY -> ask(crowd, records.sorted(keys, Command.Target.KEY));
      case SORTED_BY_VALUE -> ask(crowd, records.sorted(keys, Command.Target.VALUE));
      case TXN_OF_GETS -> ask(crowd, records.gets(keys));
      case LEASE_KEYS -> askForLeaseKeys(crowd);
      case RENEWAL ->
          repeat(crowd, cluster.members(), this::renew, ttl -> assertEquals(LEASE_SECONDS, ttl));
      case LOGIN ->
          repeat(
              crowd,
              cluster.members(),
              to -> Users.logIn(to, Users.APP),
              token -> assertNotEquals("", token));
    }
  }

  /** The manual limits this reply to an eighth of the heap, and says how a key counts. */
  private void askForLeaseKeys(Crowd crowd) throws Exception {
    Shape shape = records.shape();
    if (shape.keys() * (3L * shape.keyBytes() + 200) <= Member.HEAP_BYTES / 8) {
      ask(crowd, new Command.LeaseKeys(records.lease()));
      return;
    }
    LeaseTimeToLiveRequest request = Requests.leaseKeys(records.lease());
    List<Boolean> refused =
        crowd.run(
            cluster,
            cluster.members(),
            client ->
                client.failsWith(
                    LeaseGrpc.getLeaseTimeToLiveMethod(), request, ErrorCode.REPLY_TOO_LARGE));
    assertFalse(refused.contains(false), "a reply has more keys of a lease than its limit allows");
  }

  private long renew(Connection to) throws InterruptedException {
    LeaseKeepAliveRequest renewal =
        LeaseKeepAliveRequest.newBuilder().setID(records.lease()).build();
    return to.call(LeaseGrpc.getLeaseKeepAliveMethod(), renewal).getTTL();
  }

  private void ask(Crowd crowd, Command read) throws Exception {
    repeat(
        crowd,
        cluster.accepting(Requests.of(read)),
        to -> Calls.execute(to, read),
        oracle.expect(read));
  }

  private <T> void repeat(
      Crowd crowd, List<Member> among, Client.Attempt<T> request, Consumer<T> check)
      throws Exception {
    Tasks.Work<Client, Client> reader =
        client -> {
          long start = System.nanoTime();
          do {
            check.accept(client.retry(request));
          } while (System.nanoTime() - start < REPEAT.toNanos());
          return client;
        };
    // Few clients test no limit, so they look for races.
    Tasks.together(
        () -> crowd.run(cluster, among, reader),
        () -> preemptOften(crowd.isFew() ? among : List.of()));
  }

  private static void preemptOften(List<Member> members) throws Exception {
    for (Member member : members) {
      Preemption.setFrequent(member.folder(), true);
    }
    TimeUnit.NANOSECONDS.sleep(REPEAT.toNanos());
    for (Member member : members) {
      Preemption.setFrequent(member.folder(), false);
    }
  }
}
