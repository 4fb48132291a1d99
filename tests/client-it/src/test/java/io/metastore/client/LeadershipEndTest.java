package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Delete;
import io.metastore.api.Election;
import io.metastore.api.ElectionCandidate;
import io.metastore.api.Metastore;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.Link;
import io.metastore.testkit.network.LinkFault;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Each way to end a candidate's leadership, with each kind of callback. Where the leader must give
 * up its key, the TTL is an hour, so nothing else can let the next leader begin.
 */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class LeadershipEndTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration SHORT_TTL = Duration.ofSeconds(6);

  enum Way {
    CLOSE_LEADERSHIP,
    CLOSE_CANDIDATE,
    CLOSE_STORE,
    WORK_THROWS,
    WORK_CLOSES_LEADERSHIP,
    WORK_CLOSES_CANDIDATE,
    WORK_CLOSES_STORE,
    DELETE_KEY,
    REVOKE_LEASE,
    CUT_OFF;

    boolean isByWork() {
      return name().startsWith("WORK");
    }

    boolean isLoss() {
      return compareTo(DELETE_KEY) >= 0;
    }
  }

  /** What {@code onElected} does after its start. */
  private enum Work {
    RETURNS,
    WAITS_FOR_INTERRUPT,
    BLOCKS
  }

  /** What {@code onDeposed} does. */
  private enum Stop {
    RETURNS,
    THROWS,
    CLOSES_LEADERSHIP,
    CLOSES_CANDIDATE,
    CLOSES_STORE,
    BLOCKS
  }

  private final Metastore server = Patient.openServer();
  private final Logger log = Logger.getLogger(ElectionCandidate.class.getName());
  private final List<String> logged = new CopyOnWriteArrayList<>();
  private final Handler listener =
      new Handler() {
        @Override
        public void publish(LogRecord line) {
          logged.add(new SimpleFormatter().formatMessage(line));
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
      };

  @BeforeEach
  void listen() {
    log.addHandler(listener);
  }

  @AfterEach
  void close() {
    log.removeHandler(listener);
    server.close();
  }

  @Test
  void workStopsBeforeTheNextLeaderBegins() throws Exception {
    new Trial(Way.CLOSE_LEADERSHIP, Work.WAITS_FOR_INTERRUPT, Stop.RETURNS).run();
    new Trial(Way.CLOSE_STORE, Work.WAITS_FOR_INTERRUPT, Stop.RETURNS).run();
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void eachCallbackEndsInOrderOrAtTheLimit(Way way) throws Exception {
    List<Trial> trials = new ArrayList<>();
    for (Stop stop : Stop.values()) {
      trials.add(new Trial(way, Work.WAITS_FOR_INTERRUPT, stop));
    }
    trials.add(new Trial(way, Work.RETURNS, Stop.RETURNS));
    if (way != Way.WORK_THROWS) {
      trials.add(new Trial(way, Work.BLOCKS, Stop.RETURNS));
    }
    // Together, because some wait for a TTL.
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      List<Future<Void>> running = trials.stream().map(one -> threads.submit(one::run)).toList();
      for (Future<Void> trial : running) {
        trial.get();
      }
    }
  }

  /** One leader, its end, and its successor. */
  private final class Trial {
    private final Way way;
    private final Work work;
    private final Stop stop;
    private final String name;
    private final List<String> events = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Metastore> store = new CompletableFuture<>();
    private final CompletableFuture<ElectionCandidate> candidate = new CompletableFuture<>();
    private final CompletableFuture<Election.Leadership> term = new CompletableFuture<>();
    private final CompletableFuture<Void> go = new CompletableFuture<>();
    private final CompletableFuture<Void> succeeded = new CompletableFuture<>();
    private final CompletableFuture<Void> unblocked = new CompletableFuture<>();

    Trial(Way way, Work work, Stop stop) {
      this.way = way;
      this.work = work;
      this.stop = stop;
      name = "/" + way + "-" + work + "-" + stop;
    }

    private boolean blocks() {
      return work == Work.BLOCKS || stop == Stop.BLOCKS;
    }

    private boolean waitsForTtl() {
      boolean closesOwnStore = way == Way.WORK_CLOSES_STORE || stop == Stop.CLOSES_STORE;
      return way == Way.CUT_OFF || (!way.isLoss() && (blocks() || closesOwnStore));
    }

    Void run() throws Exception {
      try (Link link = link();
          Metastore own = Patient.to(url(link)).connect()) {
        store.complete(own);
        candidate.complete(
            own.election(name)
                .withTtl(waitsForTtl() ? SHORT_TTL : HOUR)
                .withStopTimeout(blocks() ? Duration.ofSeconds(1) : HOUR)
                .join("first", this::elected, this::deposed));
        term.join();
        try (ElectionCandidate next = server.election(name).join("", this::succeed, () -> {})) {
          Await.until(name + " queues", () -> server.election(name).candidates().size() == 2);
          assertFalse(next.isLeading());
          end(link);
          succeeded.get(2, TimeUnit.MINUTES);
          check();
        } finally {
          unblocked.complete(null);
          link.setFault(new LinkFault.None());
        }
      }
      return null;
    }

    private Link link() throws IOException {
      InetAddress local = InetAddress.getLoopbackAddress();
      int port = server.endpoints().getFirst().getPort();
      return Link.open(new InetSocketAddress(local, 0), new InetSocketAddress(local, port));
    }

    private static String url(Link link) {
      return "http://127.0.0.1:" + link.address().getPort();
    }

    private void succeed(Election.Leadership unused) {
      events.add("next");
      succeeded.complete(null);
    }

    private void elected(Election.Leadership leadership) {
      if (!term.complete(leadership)) {
        return;
      }
      try {
        if (way.isByWork()) {
          go.join();
          endFromWork();
        }
        while (work == Work.WAITS_FOR_INTERRUPT && !Thread.interrupted()) {
          LockSupport.park();
        }
        if (work == Work.BLOCKS) {
          unblocked.join();
        }
      } finally {
        events.add("worked");
      }
    }

    private void endFromWork() {
      switch (way) {
        case WORK_CLOSES_LEADERSHIP -> term.join().close();
        case WORK_CLOSES_CANDIDATE -> candidate.join().close();
        case WORK_CLOSES_STORE -> store.join().close();
        default -> throw new IllegalStateException("of this test");
      }
    }

    private void deposed() {
      if (events.contains("stopped")) {
        return;
      }
      try {
        switch (stop) {
          case RETURNS -> {}
          case THROWS -> throw new IllegalStateException("of this test");
          case CLOSES_LEADERSHIP -> term.join().close();
          case CLOSES_CANDIDATE -> candidate.join().close();
          case CLOSES_STORE -> store.join().close();
          case BLOCKS -> unblocked.join();
        }
      } finally {
        // A successor that begins too early gets the time to show it.
        succeeded.copy().completeOnTimeout(null, 200, TimeUnit.MILLISECONDS).join();
        events.add("stopped");
      }
    }

    private void end(Link link) {
      Election.Leadership leadership = term.join();
      switch (way) {
        case CLOSE_LEADERSHIP -> leadership.close();
        case CLOSE_CANDIDATE -> candidate.join().close();
        case CLOSE_STORE -> store.join().close();
        case DELETE_KEY -> server.delete(Delete.of(leadership.key()));
        case REVOKE_LEASE -> server.revokeLease(server.get(leadership.key()).get().lease());
        case CUT_OFF -> link.setFault(new LinkFault.Cut());
        default -> go.complete(null);
      }
      if (!way.isByWork() && !way.isLoss()) {
        assertFalse(leadership.isLeading(), name);
      }
      // A resignation waits only for a moment, which a busy machine may exceed.
      if (way == Way.CLOSE_CANDIDATE || way == Way.CLOSE_STORE) {
        assertEquals(!blocks(), events.contains("stopped"), name + ": when close has returned");
      }
    }

    private void check() {
      if (blocks()) {
        String warning = "the leader of the election " + name + " has not stopped within 1000 ms";
        Await.until(warning, () -> logged.stream().anyMatch(line -> line.startsWith(warning)));
        assertFalse(events.contains("stopped"), name);
        unblocked.complete(null);
      }
      Await.until(name + " stops", () -> events.contains("stopped"));
      assertTrue(events.indexOf("worked") < events.indexOf("stopped"), name + events);
      if (!blocks() && !way.isLoss()) {
        assertEquals(List.of("worked", "stopped", "next"), events, name);
      }
    }
  }
}
