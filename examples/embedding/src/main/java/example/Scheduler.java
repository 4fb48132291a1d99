package example;

import io.metastore.api.Codec;
import io.metastore.api.Election;
import io.metastore.api.Metastore;
import io.metastore.api.Transaction;
import io.metastore.api.TypedKeys;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/** Job scheduler. The value of a job is the name of its worker, or empty while the job waits. */
record Scheduler(Metastore store, TypedKeys<Long> budgets, TypedKeys<String> jobs) {
  Scheduler(Metastore store) {
    this(store, store.typed("/budgets/", Codec.DECIMAL), store.typed("/crew/jobs/", Codec.TEXT));
  }

  boolean submit(String team, String job, long cost) {
    return store.transact(tx -> {
      long left = tx.get(budgets, team).orElse(0L);
      if (left < cost || tx.get(jobs, job).isPresent()) return false;
      tx.put(budgets, team, left - cost);
      tx.put(jobs, job, "");
      return true;
    });
  }

  void lead(Election.Leadership term) throws InterruptedException {
    var changes = new Semaphore(0);
    try (var work = store.cache("/crew/")) {
      work.addListener(change -> changes.release());
      while (true) {
        changes.acquire(Math.max(1, changes.availablePermits()));
        store.transactWithoutResult(tx -> assign(tx, term));
      }
    }
  }

  private void assign(Transaction tx, Election.Leadership term) {
    tx.require(term.stillLeading());
    var live = List.copyOf(tx.list(store.typed("/crew/workers/", Codec.TEXT)).keySet());
    var orphans = tx.list(jobs).entrySet().stream().filter(job -> !live.contains(job.getValue()));
    orphans.limit(live.isEmpty() ? 0 : 100).forEach(job ->
        tx.put(jobs, job.getKey(), live.get(Math.floorMod(job.getKey().hashCode(), live.size()))));
  }

  void work(String name, Consumer<String> task) throws InterruptedException {
    var mine = new LinkedBlockingQueue<String>();
    try (var me = store.registry("/crew/workers").register(name, ""); var all = jobs.cache()) {
      all.addListener(job -> job.value().filter(name::equals).ifPresent(own -> mine.add(job.id())));
      while (true) task.andThen(jobs::delete).accept(mine.take());
    }
  }
}
