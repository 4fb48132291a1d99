package io.metastore.app.cluster;

import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.Transaction;
import io.metastore.api.WorkQueue;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.error.UnknownOutcomeException;
import io.metastore.app.cluster.TransactionHistory.Access;
import io.metastore.app.cluster.TransactionHistory.Told;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.Direction;
import io.metastore.testkit.network.LinkFault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Random transactions of many clients, and the workers of their queue, on a cluster that loses
 * replies and its leader. The seed chooses the transactions; their interleaving is the machine's.
 */
final class TransactionSearch {
  private static final int CONNECTIONS = 3;
  private static final int CLIENTS = 12;
  private static final int WORKERS = 4;

  /** Number of commits between two faults. */
  private static final int COMMITS_PER_PHASE = 150;

  /** More keys than a request may have conditions. */
  private static final int WIDE_KEYS = 150;

  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final ProcessCluster cluster;
  private final long seed;
  private final TransactionHistory history = new TransactionHistory();
  private final AtomicBoolean stopped = new AtomicBoolean();
  private final AtomicBoolean drained = new AtomicBoolean();
  private final QueueWorkers workers = new QueueWorkers(this::connect);
  private final AtomicLong numbers = new AtomicLong();
  private final List<Future<?>> clients = new ArrayList<>();

  TransactionSearch(ProcessCluster cluster, long seed) {
    this.cluster = cluster;
    this.seed = seed;
  }

  /** Runs the load and the faults, and checks the history. */
  void run() throws Exception {
    SortedMap<String, String> first = new TreeMap<>();
    IntStream.range(0, WIDE_KEYS).forEach(id -> first.put(key("wide/", id), "first"));
    List<Metastore> stores = Stream.generate(this::connect).limit(CONNECTIONS).toList();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      try {
        first.forEach((key, value) -> Await.answer(key, () -> stores.getFirst().put(key, value)));
        for (int i = 0; i < CLIENTS; i++) {
          Metastore store = stores.get(i % CONNECTIONS);
          Random random = new Random(seed + i);
          clients.add(threads.submit(() -> callUntilStopped(store, random)));
        }
        for (int i = 0; i < WORKERS; i++) {
          Random random = new Random(seed - 1 - i);
          clients.add(
              threads.submit(
                  () -> {
                    workers.work(random, drained::get);
                    return null;
                  }));
        }
        injectFaults();
        stopped.set(true);
        for (Future<?> client : clients.subList(0, CLIENTS)) {
          client.get();
        }
        WorkQueue<String> queue = QueueWorkers.queueOf(stores.getFirst());
        Await.until("the queue is empty", () -> Await.answer("its size", queue::size) == 0);
      } finally {
        stopped.set(true);
        drained.set(true);
        setFault(new LinkFault.None());
      }
      for (Future<?> client : clients) {
        client.get();
      }
      Range all = Range.of(Keys.between("a", QueueWorkers.PREFIX));
      List<KeyValue> last = Await.answer("all keys", () -> stores.getFirst().range(all)).entries();
      history.check(first, last);
      workers.check(stores.getFirst(), history.offered(last));
      checkThatMembersAgree();
    } finally {
      stores.forEach(Metastore::close);
    }
  }

  private Metastore connect() {
    String[] urls =
        cluster.names().stream()
            .map(name -> "http://127.0.0.1:" + cluster.clientLink(name).address().getPort())
            .toArray(String[]::new);
    return Metastore.remote(urls).withRequestTimeout(TIMEOUT).connect();
  }

  private void injectFaults() throws Exception {
    awaitCommits(COMMITS_PER_PHASE);
    // Until callers have been left in doubt: a commit whose reply is held back must be in flight.
    while (history.count(Told.UNKNOWN) < 5) {
      setFault(new LinkFault.OneWay(Direction.BACK));
      // A write of its own gives the requests in flight the time to be committed.
      direct(cluster.leader(), store -> Await.answer("a write", () -> store.delete("absent")));
      setFault(new LinkFault.Cut());
      setFault(new LinkFault.None());
      awaitCommits(COMMITS_PER_PHASE / 5);
    }
    while (workers.kills() < 3) {
      awaitCommits(COMMITS_PER_PHASE / 5);
    }
    String leader = cluster.leader();
    cluster.kill(leader);
    awaitCommits(COMMITS_PER_PHASE);
    cluster.launch(leader);
    cluster.awaitServing();
    awaitCommits(COMMITS_PER_PHASE);
  }

  private void setFault(LinkFault fault) {
    cluster.names().forEach(name -> cluster.clientLink(name).setFault(fault));
  }

  private <T> T direct(String member, Function<Metastore, T> calls) {
    try (Metastore store = Metastore.remote(cluster.clientUrl(member)).connect()) {
      return calls.apply(store);
    }
  }

  /**
   * A commit that is refused by a read of an impossible revision must be refused on each member.
   */
  private void checkThatMembersAgree() {
    Range all = Range.of(Keys.all());
    Await.until(
        "all members have the same keys",
        () ->
            cluster.names().stream()
                    .map(name -> direct(name, store -> Await.answer(name, () -> store.range(all))))
                    .distinct()
                    .count()
                == 1);
  }

  private void awaitCommits(int more) throws Exception {
    long wanted = history.count(Told.COMMITTED) + more;
    Await.until(
        more + " more commits",
        () -> history.count(Told.COMMITTED) >= wanted || clients.stream().anyMatch(Future::isDone));
    for (Future<?> client : clients) {
      if (client.isDone()) {
        client.get();
      }
    }
  }

  private void callUntilStopped(Metastore store, Random random) {
    while (!stopped.get()) {
      call(store, random.nextLong(), random.nextInt(5) > 0);
    }
  }

  private void call(Metastore store, long program, boolean writes) {
    Map<String, List<Access>> runs = new LinkedHashMap<>();
    long began = history.tick();
    Told last = Told.COMMITTED;
    try {
      store.transactWithoutResult(
          tx -> {
            String marker = TransactionHistory.MARKERS + numbers.incrementAndGet();
            List<Access> steps = new ArrayList<>();
            runs.put(marker, steps);
            Random random = new Random(program);
            play(tx, random, writes ? marker : "", steps);
            if (writes && random.nextInt(3) == 0) {
              tx.offer(QueueWorkers.queueOf(store), marker);
              steps.add(new Access.Offer());
            }
          });
    } catch (UnknownOutcomeException e) {
      last = Told.UNKNOWN;
    } catch (UnavailableException e) {
      last = Told.NOT_COMMITTED;
    }
    long ended = history.tick();
    int left = runs.size();
    for (Map.Entry<String, List<Access>> run : runs.entrySet()) {
      Told told = --left == 0 ? last : Told.NOT_COMMITTED;
      history.add(
          new TransactionHistory.Run(run.getKey(), writes, run.getValue(), told, began, ended));
    }
  }

  /**
   * Makes random steps.
   *
   * @param marker empty for a run that only reads
   */
  private static void play(Transaction tx, Random random, String marker, List<Access> steps) {
    for (int left = random.nextInt(1, 5); left > 0; left--) {
      String folder = List.of("a/", "a/", "b/", "c/", "wide/").get(random.nextInt(5));
      String key = key(folder, random.nextInt(folder.equals("wide/") ? WIDE_KEYS : 4));
      if (!marker.isEmpty() && random.nextInt(12) == 0) {
        playLarge(tx, random, folder, marker, steps);
      }
      int kind = random.nextInt(marker.isEmpty() ? 2 : 5);
      if (kind == 0) {
        steps.add(new Access.Read(folder, tx.list(folder)));
      } else if (kind <= 2) {
        steps.add(
            new Access.Read(key, tx.get(key).map(value -> Map.of(key, value)).orElse(Map.of())));
      }
      if (kind == 2 || kind == 3) {
        tx.put(key, marker);
        steps.add(new Access.Write(key, marker));
      } else if (kind == 4) {
        tx.delete(key);
        steps.add(new Access.Removal(key));
      }
    }
    if (!marker.isEmpty()) {
      tx.put(marker, "");
    }
  }

  /** Deletes a folder, and fills it again. */
  private static void playLarge(
      Transaction tx, Random random, String folder, String marker, List<Access> steps) {
    tx.delete(Keys.prefix(folder));
    steps.add(new Access.Removal(folder));
    for (int id = 0; id < (folder.equals("wide/") ? WIDE_KEYS : 4); id++) {
      if (random.nextInt(10) > 0) {
        tx.put(key(folder, id), marker);
        steps.add(new Access.Write(key(folder, id), marker));
      }
    }
  }

  private static String key(String folder, int id) {
    return folder + (1000 + id);
  }
}
