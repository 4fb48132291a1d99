package io.metastore.app.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.api.Delete;
import io.metastore.api.Election;
import io.metastore.api.ElectionCandidate;
import io.metastore.api.Metastore;
import io.metastore.api.Put;
import io.metastore.api.Txn;
import io.metastore.api.TxnResult;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.message.Event;
import io.metastore.testkit.network.Link;
import io.metastore.testkit.network.LinkFault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Candidates that stay in one election during a fault, and end their leaderships in each {@link
 * Way} in turn. Never may two lead, a leader that stops in order must keep its key meanwhile, and
 * each candidate must lead again afterwards. Not thread-safe.
 */
final class CandidateLoad implements AutoCloseable {
  private static final long TERM_NANOS = 150_000_000;
  private static final long LOOK_NANOS = 15_000_000;
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(1);

  // The turns go on from fault to fault, so only the first fault must wait for all ways.
  private static final AtomicInteger TURN = new AtomicInteger();
  private static final Set<Way> TAKEN = ConcurrentHashMap.newKeySet();

  /** Way to end a leadership. Up to {@link #CLOSES_STORE}, the leader gives up its key itself. */
  private enum Way {
    RESIGNS,
    THROWS,
    IS_RESIGNED,
    IS_CLOSED,
    STORE_IS_CLOSED,
    CLOSES_ITSELF,
    CLOSES_STORE,
    KEY_IS_DELETED,
    LEASE_IS_REVOKED,
    OVERRUNS,
    /** To the store, the end of a JVM looks like this. */
    VANISHES
  }

  private final String name;
  private final Duration ttl;
  private final HoldHistory terms;
  private final List<Seat> seats = new ArrayList<>();
  private final Set<Seat> leaders = ConcurrentHashMap.newKeySet();
  private final AtomicInteger openTerms = new AtomicInteger();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();

  CandidateLoad(String name, Duration ttl) {
    this.name = name;
    this.ttl = ttl;
    terms = new HoldHistory(name, 1);
  }

  /** Adds a candidate with a client and links of its own. A closed one is replaced. */
  void join(List<Link> own, Function<List<Link>, Metastore> connect) {
    seats.add(new Seat(own, connect));
  }

  /** Leadership that was told to a candidate. */
  private static final class Term {
    final Election.Leadership leadership;
    final long from = System.nanoTime();
    final CountDownLatch deposed = new CountDownLatch(1);
    // The candidate's thread writes these.
    long until = from;
    long written;
    // Counts only after a write.
    Way way = Way.RESIGNS;

    Term(Election.Leadership leadership) {
      this.leadership = leadership;
    }
  }

  /** Place of one candidate. Its driver is the other thread that some ways need. */
  private final class Seat {
    private final List<Link> links;
    private final Function<List<Link>, Metastore> connect;
    private final Queue<Term> ending = new ConcurrentLinkedQueue<>();
    private final Thread driver;
    private volatile boolean done;
    private volatile Metastore store;
    private volatile CompletableFuture<ElectionCandidate> candidate = new CompletableFuture<>();

    Seat(List<Link> links, Function<List<Link>, Metastore> connect) {
      this.links = links;
      this.connect = connect;
      store = connect.apply(links);
      driver = Thread.ofPlatform().daemon().start(this::drive);
    }

    private void join() {
      candidate = new CompletableFuture<>();
      Election election = store.election(name).withTtl(ttl).withStopTimeout(STOP_TIMEOUT);
      AtomicReference<Term> term = new AtomicReference<>();
      Consumer<Election.Leadership> elected =
          leadership -> {
            Term own = new Term(leadership);
            term.set(own);
            lead(own);
          };
      candidate.complete(
          election.join("", elected, () -> stop(Objects.requireNonNull(term.get()))));
    }

    /** Records how long the leader is told that it leads. It ends only if the store answers. */
    private void lead(Term own) {
      openTerms.incrementAndGet();
      for (long now = own.from;
          own.leadership.isLeading() && !Thread.currentThread().isInterrupted() && own.written == 0;
          now = System.nanoTime()) {
        own.until = now;
        LockSupport.parkNanos(LOOK_NANOS);
        own.written = now - own.from > TERM_NANOS ? Math.max(0, fencedWrite(own)) : 0;
      }
      if (own.written > 0) {
        leaders.add(this);
        own.way = List.of(Way.values()).get(TURN.getAndIncrement() % Way.values().length);
        ending.add(own);
        endFromInside(own);
      }
    }

    private void endFromInside(Term own) {
      switch (own.way) {
        case RESIGNS, OVERRUNS -> own.leadership.close();
        case THROWS -> throw new IllegalStateException("of this test");
        case CLOSES_ITSELF -> candidate.join().close();
        case CLOSES_STORE -> store.close();
        default -> {
          while (!Thread.currentThread().isInterrupted()) {
            LockSupport.park();
          }
        }
      }
    }

    private void stop(Term own) {
      if (own.written > 0 && own.way.compareTo(Way.CLOSES_STORE) < 0) {
        LockSupport.parkNanos(LOOK_NANOS);
        // The lease outlives the last look at it by a tenth of the TTL.
        if (fencedWrite(own) == 0 && System.nanoTime() - own.until < ttl.toNanos() / 10) {
          failures.add(own.way + ": the key was given up before onDeposed had returned");
        }
      } else if (own.way == Way.OVERRUNS) {
        // Only the end of the lease lets this go on.
        while (!done && fencedWrite(own) != 0) {
          LockSupport.parkNanos(TERM_NANOS);
        }
      }
      terms.add(
          new HoldHistory.Hold(own.leadership.fencingToken(), own.from, own.until, own.written));
      openTerms.decrementAndGet();
      own.deposed.countDown();
    }

    /** Returns the revision of the write; 0 if the key is gone, and -1 without an answer. */
    private long fencedWrite(Term own) {
      try {
        Txn write = Txn.when(own.leadership.stillLeading()).then(Put.of(name + "-fenced", ""));
        TxnResult result = store.txn(write);
        return result.succeeded() ? result.revision() : 0;
      } catch (MetastoreException outage) {
        return -1;
      }
    }

    private void drive() {
      join();
      try {
        while (!done) {
          Term own = ending.poll();
          if (own == null) {
            LockSupport.parkNanos(LOOK_NANOS);
          } else {
            endFromOutside(own);
            own.deposed.await();
            TAKEN.add(own.way);
            replace(own.way);
          }
        }
      } catch (InterruptedException | RuntimeException e) {
        failures.add(e.toString());
      } finally {
        store.close();
      }
    }

    private void endFromOutside(Term own) throws InterruptedException {
      try {
        switch (own.way) {
          case IS_RESIGNED -> own.leadership.close();
          case IS_CLOSED -> candidate.join().close();
          case STORE_IS_CLOSED -> store.close();
          case KEY_IS_DELETED -> store.delete(Delete.of(own.leadership.key()));
          case LEASE_IS_REVOKED ->
              store.get(own.leadership.key()).ifPresent(key -> store.revokeLease(key.lease()));
          case VANISHES -> {
            links.forEach(link -> link.setFault(new LinkFault.Cut()));
            own.deposed.await();
            store.close();
            links.forEach(link -> link.setFault(new LinkFault.None()));
          }
          default -> {}
        }
      } catch (MetastoreException outage) {
        own.leadership.close();
      }
    }

    private void replace(Way way) {
      if (Set.of(Way.STORE_IS_CLOSED, Way.CLOSES_STORE, Way.VANISHES).contains(way)) {
        store = connect.apply(links);
        join();
      } else if (way == Way.IS_CLOSED || way == Way.CLOSES_ITSELF) {
        join();
      }
    }
  }

  /** Waits until each candidate has led after the fault, and each way was taken. Closes them. */
  void end(ProcessCluster cluster) throws Exception {
    leaders.clear();
    cluster.await("each candidate leads again", () -> leaders.size() == seats.size());
    cluster.await("leaderships end in each way", () -> TAKEN.size() == Way.values().length);
    close();
    cluster.await(
        "each end is told",
        () -> openTerms.get() == 0 && seats.stream().noneMatch(seat -> seat.driver.isAlive()));
  }

  void check(List<Event> events) {
    assertEquals(List.of(), List.copyOf(failures));
    terms.check(events);
  }

  @Override
  public void close() {
    seats.forEach(seat -> seat.done = true);
  }
}
