package example;

import io.metastore.api.Codec;
import io.metastore.api.Election;
import io.metastore.api.Metastore;
import io.metastore.api.TypedKeys;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/** Job scheduler with budgets, an elected leader, and workers that may crash. */
final class Scheduler {
  private static final String NO_WORKER = "";

  private final Metastore store;
  final TypedKeys<Long> budgets; // what each team has left
  private final TypedKeys<Long> receipts; // the cost of each job that was ever accepted
  private final TypedKeys<String> queue; // the worker of each unfinished job

  Scheduler(Metastore store) {
    this.store = store;
    budgets = store.typed("/budgets/", Codec.DECIMAL);
    receipts = store.typed("/receipts/", Codec.DECIMAL);
    queue = store.typed("/scheduler/queue/", Codec.TEXT);
  }

  /** Returns false if the team cannot pay. A repeated call for the same job changes nothing. */
  boolean submit(String team, String job, long cost) {
    return store.transact(tx -> {
      if (tx.get(receipts, job).isPresent()) return true;
      long left = tx.get(budgets, team).orElse(0L);
      if (left < cost) return false;
      tx.put(budgets, team, left - cost);
      tx.put(receipts, job, cost);
      tx.put(queue, job, NO_WORKER);
      return true;
    });
  }

  /** Gives each job a live worker, whenever the jobs or the workers change. */
  void lead(Election.Leadership term) throws InterruptedException {
    var changes = new Semaphore(0);
    try (var jobsAndWorkers = store.cache("/scheduler/")) {
      jobsAndWorkers.addListener(change -> changes.release());
      while (true) {
        changes.acquire();
        changes.drainPermits();
        var live = List.copyOf(store.registry("/scheduler/workers").instances().keySet());
        if (live.isEmpty()) continue;
        queue.list().forEach((job, worker) -> {
          if (!live.contains(worker)) assign(term, job, live);
        });
      }
    }
  }

  private void assign(Election.Leadership term, String job, List<String> live) {
    String worker = live.get(Math.floorMod(job.hashCode(), live.size()));
    store.transactWithoutResult(tx -> {
      tx.require(term.stillLeading());
      if (tx.get(queue, job).isPresent()) tx.put(queue, job, worker);
    });
  }

  /** Runs the jobs of a worker, also those that it had before a restart. */
  void work(String name, Consumer<String> task) throws InterruptedException {
    var inbox = new LinkedBlockingQueue<String>();
    Optional<String> me = Optional.of(name);
    try (var registration = store.registry("/scheduler/workers").register(name, "");
        var jobs = queue.cache()) {
      jobs.addListener(change -> {
        if (change.value().equals(me)) inbox.add(change.id());
      });
      while (true) {
        String job = inbox.take();
        if (!queue.get(job).equals(me)) continue; // It is done, or another worker has it now.
        task.accept(job);
        queue.delete(job);
      }
    }
  }
}
