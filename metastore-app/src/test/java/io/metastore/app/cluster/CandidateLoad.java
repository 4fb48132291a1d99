package io.metastore.app.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.api.Election;
import io.metastore.api.ElectionCandidate;
import io.metastore.api.Metastore;
import io.metastore.api.Put;
import io.metastore.api.Txn;
import io.metastore.api.TxnResult;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.message.Event;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Candidates that stay in one election during a fault. Never may two lead, and each must lead again
 * afterwards. Not thread-safe.
 */
final class CandidateLoad {
  private static final long TERM_NANOS = 300_000_000;
  private static final long LOOK_NANOS = 15_000_000;

  private final String name;
  private final HoldHistory terms;
  private final List<ElectionCandidate> candidates = new ArrayList<>();
  private final Set<Metastore> leaders = ConcurrentHashMap.newKeySet();
  private final AtomicInteger openTerms = new AtomicInteger();

  CandidateLoad(String name) {
    this.name = name;
    terms = new HoldHistory(name, 1);
  }

  void join(Metastore store, Duration ttl) {
    candidates.add(
        store
            .election(name)
            .withTtl(ttl)
            .join("", term -> lead(store, term), openTerms::decrementAndGet));
  }

  /** Records how long the leader is told that it leads. It resigns only if the store answers. */
  private void lead(Metastore store, Election.Leadership term) {
    openTerms.incrementAndGet();
    long from = System.nanoTime();
    long until = from;
    long written = 0;
    for (long now = from;
        term.isLeading() && !Thread.currentThread().isInterrupted() && written == 0;
        now = System.nanoTime()) {
      until = now;
      LockSupport.parkNanos(LOOK_NANOS);
      written = now - from > TERM_NANOS ? fencedWrite(store, term) : 0;
    }
    terms.add(new HoldHistory.Hold(term.fencingToken(), from, until, written));
    if (written > 0) {
      leaders.add(store);
      term.close();
    }
  }

  private long fencedWrite(Metastore store, Election.Leadership term) {
    try {
      TxnResult result =
          store.txn(Txn.when(term.stillLeading()).then(Put.of(name + "-fenced", "")));
      return result.succeeded() ? result.revision() : 0;
    } catch (MetastoreException outage) {
      return 0;
    }
  }

  /** Waits until each candidate has led after the fault, and closes them. */
  void end(ProcessCluster cluster) throws Exception {
    leaders.clear();
    cluster.await("each candidate leads again", () -> leaders.size() == candidates.size());
    candidates.forEach(ElectionCandidate::close);
  }

  void check(List<Event> events) {
    assertEquals(0, openTerms.get(), "leaderships whose end was not told");
    terms.check(events);
  }
}
