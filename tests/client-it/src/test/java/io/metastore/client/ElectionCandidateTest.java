package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Delete;
import io.metastore.api.Election;
import io.metastore.api.ElectionCandidate;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.Link;
import io.metastore.testkit.network.LinkFault;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests of the candidate that stays in an election. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ElectionCandidateTest {
  private final Metastore store = Patient.openServer();
  private final Election election = store.election("/leader");
  private final BlockingQueue<String> calls = new LinkedBlockingQueue<>();

  @AfterEach
  void close() {
    store.close();
  }

  private ElectionCandidate join(Election in, String name) {
    return in.join(name, term -> calls.add("+" + name), () -> calls.add("-" + name));
  }

  private void expect(String... expected) throws InterruptedException {
    for (String call : expected) {
      assertEquals(call, calls.poll(1, TimeUnit.MINUTES));
    }
  }

  private void awaitQueue(int length) {
    Await.until(
        "a queue of " + length,
        () -> store.range(Range.of(Keys.prefix("/leader/"))).count() == length);
  }

  @Test
  void leaderIsToldBeforeTheNextOneWins() throws Exception {
    ElectionCandidate first = join(election, "a");
    expect("+a");
    try (ElectionCandidate second = join(election, "b")) {
      awaitQueue(2);
      assertTrue(first.isLeading());
      assertFalse(second.isLeading());
      join(election, "c").close();
      first.close();
      expect("-a", "+b");
      assertFalse(first.isLeading());
      second.leadership().orElseThrow().close();
      expect("-b", "+b");
      store.close();
      expect("-b");
    }
  }

  @Test
  void interruptThatOnElectedLeavesIsNoResignation() throws Exception {
    CompletableFuture<Thread> thread = new CompletableFuture<>();
    try (ElectionCandidate candidate =
        election.join(
            "a",
            term -> {
              Thread.currentThread().interrupt();
              thread.complete(Thread.currentThread());
            },
            () -> calls.add("-a"))) {
      Await.until(
          "the leader waits or resigns",
          () -> thread.join().getState() == Thread.State.TIMED_WAITING || !calls.isEmpty());
      assertEquals(List.of(), List.copyOf(calls));
      assertTrue(candidate.isLeading());
    }
  }

  @Test
  void interruptedExceptionOfTheWorkEndsTheLeadership() throws Exception {
    Election.Work work =
        term -> {
          throw new InterruptedException("thrown on purpose");
        };
    try (var _ = election.join("a", work, () -> calls.add("-a"))) {
      expect("-a");
    }
  }

  @Test
  void candidatesAreListedInTheirOrderAndCanBeAwaited() throws Exception {
    Duration patient = Duration.ofHours(1);
    assertEquals(List.of(), election.candidates());
    ElectionCandidate first = join(election, "z");
    assertTrue(first.awaitLeadership(patient).orElseThrow().isLeading());
    ElectionCandidate second = join(election, "a");
    awaitQueue(2);
    ElectionCandidate third = join(election, "m");
    awaitQueue(3);

    assertEquals(
        List.of("z", "a", "m"), election.candidates().stream().map(KeyValue::valueText).toList());
    assertTrue(second.awaitLeadership(Duration.ofMillis(10)).isEmpty());
    Thread.ofVirtual().start(first::close);
    assertTrue(second.awaitLeadership(patient).isPresent());
    assertTrue(first.awaitLeadership(patient).isEmpty());
    Thread.ofVirtual().start(store::close);
    assertTrue(third.awaitLeadership(patient).isEmpty());
  }

  @Test
  void closeOfTheStoreIsALossForListenersButAResignationIsNone() throws Exception {
    ElectionCandidate candidate = join(election, "a");
    Election.Leadership first = candidate.awaitLeadership(Duration.ofHours(1)).orElseThrow();
    first.close();
    Election.Leadership second = candidate.awaitLeadership(Duration.ofHours(1)).orElseThrow();

    store.close();

    assertFalse(first.awaitLost(Duration.ZERO));
    assertTrue(second.awaitLost(Duration.ZERO));
  }

  @Test
  void lossInterruptsABusyLeaderWhichThenWinsAgain() throws Exception {
    Consumer<Election.Leadership> work =
        term -> {
          calls.add("+");
          while (!Thread.interrupted()) {
            LockSupport.park();
          }
        };
    try (ElectionCandidate busy = election.join("a", work, () -> calls.add("-"))) {
      expect("+");
      store.delete(Delete.of(Keys.one(busy.leadership().orElseThrow().key())));
      expect("-", "+");
    }
    expect("-");
    assertEquals(List.of(), store.leases());
  }

  @Test
  void failingLeaderResignsAndACallbackMayCloseItsCandidate() throws Exception {
    CompletableFuture<ElectionCandidate> self = new CompletableFuture<>();
    AtomicInteger terms = new AtomicInteger();
    Consumer<Election.Leadership> work =
        term -> {
          switch (terms.incrementAndGet()) {
            case 1 -> throw new IllegalStateException("of this test");
            case 2 -> throw new StackOverflowError("of this test");
            default -> self.join().close();
          }
        };
    self.complete(election.join("a", work, () -> calls.add("-")));
    expect("-", "-", "-");
    self.join().close();
    assertEquals(3, terms.get());
    assertEquals(List.of(), store.leases());
  }

  @Test
  void closeOfTheStoreInterruptsTheWorkOnlyOnce() throws Exception {
    Consumer<Election.Leadership> work =
        term -> {
          calls.add("works");
          while (!Thread.interrupted()) {
            LockSupport.park();
          }
          try {
            // Like the wait for a worker thread. A second interrupt gets the time to show.
            var _ = new CountDownLatch(1).await(300, TimeUnit.MILLISECONDS);
            calls.add("stopped");
          } catch (InterruptedException e) {
            calls.add("interrupted again");
          }
        };
    try (ElectionCandidate me = election.join("a", work, () -> {})) {
      expect("works");
      store.close();
      expect("stopped");
      assertFalse(me.isLeading());
    }
  }

  @Test
  @Tag("long")
  void waiterQueuesAgainAfterAnOutageBeyondItsTtl() throws Exception {
    InetAddress local = InetAddress.getLoopbackAddress();
    try (Link link =
            Link.open(
                new InetSocketAddress(local, 0),
                new InetSocketAddress(local, store.endpoints().getFirst().getPort()));
        Metastore client =
            Metastore.remote("http://127.0.0.1:" + link.address().getPort()).connect()) {
      Election.Leadership other = election.campaign("other");
      ElectionCandidate waiter =
          join(client.election("/leader").withTtl(Duration.ofSeconds(2)), "a");
      awaitQueue(2);
      link.setFault(new LinkFault.Cut());
      awaitQueue(1);
      other.close();
      link.setFault(new LinkFault.None());
      expect("+a");
      waiter.close();
      expect("-a");
    }
  }
}
