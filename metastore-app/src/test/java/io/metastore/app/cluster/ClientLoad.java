package io.metastore.app.cluster;

import io.metastore.api.error.ErrorCode;
import io.metastore.support.TestThread;
import io.metastore.support.history.Action;
import io.metastore.support.history.HistoryRecorder;
import io.metastore.support.history.Outcome;
import io.metastore.support.history.RecordedOperation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Load from clients of every member. They put, read, delete and swap a few keys at a steady rate
 * and record each operation. Every value is unique, and each load has keys of its own. Not
 * thread-safe.
 */
final class ClientLoad {
  static final int KEYS = 4;
  private static final int CLIENTS_PER_MEMBER = 2;
  private static final long PACE_MILLIS = 70;
  private static final int READS_IN_A_ROW = 8;

  private final ProcessCluster cluster;
  private final String name;
  private final HistoryRecorder history = new HistoryRecorder();
  private final List<Thread> threads = new ArrayList<>();
  private final Map<String, AtomicLong> acknowledged = new HashMap<>();
  private final CountDownLatch stop = new CountDownLatch(1);

  private ClientLoad(ProcessCluster cluster, String name) {
    this.cluster = cluster;
    this.name = name;
  }

  /** Selection of the connection for the clients of a member. */
  interface Connections {
    MemberClient client(ProcessCluster cluster, String member);
  }

  /** Starts the clients. */
  static ClientLoad start(
      ProcessCluster cluster, Connections connections, String name, Random random) {
    ClientLoad load = new ClientLoad(cluster, name);
    for (String member : cluster.withClients()) {
      AtomicLong count = new AtomicLong();
      load.acknowledged.put(member, count);
      for (int i = 0; i < CLIENTS_PER_MEMBER; i++) {
        Random own = new Random(random.nextLong());
        String client = member + "/" + i;
        load.threads.add(
            TestThread.start(
                () -> load.run(client, connections.client(cluster, member), own, count)));
      }
    }
    return load;
  }

  /** Returns the prefix of all keys. */
  String prefix() {
    return name + "-";
  }

  List<String> keys() {
    List<String> keys = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      keys.add(prefix() + i);
    }
    return keys;
  }

  /**
   * Waits until the clients of each of these members have received a number of further responses.
   */
  void awaitProgress(Collection<String> members, int answers) throws Exception {
    Map<String, Long> enough = new HashMap<>();
    for (String member : members) {
      enough.put(member, acknowledged(member) + answers);
    }
    for (Map.Entry<String, Long> member : enough.entrySet()) {
      try {
        cluster.await(
            "answers to clients of " + member.getKey(),
            () -> acknowledged(member.getKey()) >= member.getValue());
      } catch (AssertionError e) {
        throw new AssertionError(e.getMessage() + lastAnswers(member.getKey()), e);
      }
    }
  }

  private String lastAnswers(String member) {
    List<RecordedOperation> all =
        history.operations().stream().filter(o -> o.client().startsWith(member + "/")).toList();
    return "last answers to its clients: " + all.subList(Math.max(0, all.size() - 6), all.size());
  }

  /** Returns the operations so far. */
  List<RecordedOperation> operations() {
    return history.operations();
  }

  /** Returns the number of responses that the clients of a member have received. */
  long acknowledged(String member) {
    return Objects.requireNonNull(acknowledged.get(member), member).get();
  }

  /** Stops the clients. Returns the recorded operations. */
  List<RecordedOperation> stop() throws InterruptedException {
    stop.countDown();
    for (Thread thread : threads) {
      thread.join();
    }
    return history.operations();
  }

  /**
   * Stops the clients and reads every key through every member. Returns all recorded operations.
   */
  List<RecordedOperation> end() throws Exception {
    var _ = stop();
    for (String member : cluster.withClients()) {
      for (String key : keys()) {
        cluster.await(
            "a last read through " + member,
            () -> isRead(member + "/end", cluster.client(member), key));
      }
    }
    return history.operations();
  }

  private boolean isRead(String client, MemberClient member, String key) {
    Action get = new Action.Get();
    HistoryRecorder.Running running = history.begin(client, key, get);
    return running.end(member.run(key, get)).outcome().isAcknowledged();
  }

  private void run(String client, MemberClient member, Random random, AtomicLong count) {
    Map<String, Optional<String>> last = new HashMap<>();
    try {
      for (int i = 0; true; i++) {
        String key = prefix() + random.nextInt(KEYS);
        Action action = action(random, client + "#" + i, last.getOrDefault(key, Optional.empty()));
        HistoryRecorder.Running running = history.begin(client, key, action);
        Outcome outcome = judged(client, member.run(key, action));
        var _ = running.end(outcome);
        if (outcome.isAcknowledged()) {
          count.incrementAndGet();
          remember(last, key, action, outcome);
          if (random.nextInt(READS_IN_A_ROW) == 0) {
            readInARow(client, member, key);
          }
        }
        if (stop.await(PACE_MILLIS / 2 + random.nextLong(PACE_MILLIS), TimeUnit.MILLISECONDS)) {
          return;
        }
        cluster.starts().giveWay();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Takes a replica's "no leader" as a refusal without effect. A replica that is cut off gives that
   * answer at once, and so many unknown outcomes could exhaust the checker's steps.
   */
  private static Outcome judged(String client, Outcome outcome) {
    return client.startsWith(ProcessCluster.REPLICA + "/")
            && outcome instanceof Outcome.Unknown(String reason)
            && reason.endsWith(ErrorCode.NO_LEADER.text())
        ? new Outcome.Failed(reason)
        : outcome;
  }

  /** Reads without a pause, so that a fault often meets a read. */
  private void readInARow(String client, MemberClient member, String key) {
    int reads = 0;
    while (reads < READS_IN_A_ROW && isRead(client, member, key)) {
      reads++;
    }
  }

  private static Action action(Random random, String value, Optional<String> expected) {
    return switch (random.nextInt(10)) {
      case 0, 1, 2, 3 -> new Action.Get();
      case 4, 5, 6 -> new Action.Put(value);
      case 7, 8 -> new Action.CompareAndSwap(expected, value);
      default -> new Action.Delete();
    };
  }

  /**
   * Returns the value that a swap expects. It is often right, and wrong if another client has
   * written.
   */
  private static void remember(
      Map<String, Optional<String>> last, String key, Action action, Outcome outcome) {
    switch (action) {
      case Action.Put put -> last.put(key, Optional.of(put.value()));
      case Action.Delete delete -> last.put(key, Optional.empty());
      case Action.CompareAndSwap swap -> last.put(key, Optional.of(swap.value()));
      case Action.Get get -> {
        if (outcome instanceof Outcome.Read read) {
          last.put(key, read.value());
        }
      }
    }
  }
}
