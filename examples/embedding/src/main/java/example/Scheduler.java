package example;

import io.metastore.api.Codec;
import io.metastore.api.Metastore;
import io.metastore.api.TypedKeys;
import io.metastore.api.WorkQueue;
import java.util.function.Consumer;

/** Job scheduler with budgets, and workers that may crash. */
final class Scheduler {
  private final Metastore store;
  final TypedKeys<Long> budgets; // what each team has left
  private final TypedKeys<Long> receipts; // the cost of each job that was ever accepted
  private final WorkQueue<String> jobs;

  Scheduler(Metastore store) {
    this.store = store;
    budgets = store.typed("/budgets/", Codec.DECIMAL);
    receipts = store.typed("/receipts/", Codec.DECIMAL);
    jobs = store.queue("/jobs", Codec.TEXT);
  }

  /** Returns false if the team cannot pay. A repeated call for the same job changes nothing. */
  boolean submit(String team, String job, long cost) {
    return store.transact(tx -> {
      if (tx.get(receipts, job).isPresent()) return true;
      long left = tx.get(budgets, team).orElse(0L);
      if (left < cost) return false;
      tx.put(budgets, team, left - cost);
      tx.put(receipts, job, cost);
      tx.offer(jobs, job);
      return true;
    });
  }

  /** Waits for a job, and runs it. If this fails, the job returns to the queue. */
  String runNext(Consumer<String> task) throws InterruptedException {
    try (WorkQueue.Item<String> job = jobs.take()) {
      task.accept(job.value());
      job.acknowledge();
      return job.value();
    }
  }
}
