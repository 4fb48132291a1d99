package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Election;
import io.metastore.api.ElectionCandidate;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.Link;
import io.metastore.testkit.network.LinkFault;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** How long each close waits for a leader that has no stop timeout. */
@Tag("long")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class LeaderWaitsTest {
  private static final Duration TTL = Duration.ofSeconds(8);
  private static final Duration HOUR = Duration.ofHours(1);

  /** Time for a close that takes a second, on a busy machine. */
  private static final Duration SOON = Duration.ofSeconds(8);

  private final Metastore server = Patient.openServer();
  private final CompletableFuture<Election.Leadership> term = new CompletableFuture<>();
  private final CompletableFuture<Void> drained = new CompletableFuture<>();
  private final CompletableFuture<Election.Leadership> next = new CompletableFuture<>();

  @AfterEach
  void close() {
    drained.complete(null);
    server.close();
  }

  @Test
  void leaderKeepsItsKeyForAStopOfAnyLength() throws Exception {
    ElectionCandidate first = lead(server, TTL, drained::join);
    queueNext();
    FutureTask<Void> closing = new FutureTask<>(first::close, null);
    Thread.ofPlatform().start(closing);
    assertThrows(TimeoutException.class, () -> closing.get(20, TimeUnit.SECONDS));
    assertFalse(next.isDone());
    drained.complete(null);
    closing.get();
    next.get();
  }

  @Test
  void resignationReturnsWhileOnDeposedWaitsForItsThread() throws Exception {
    var _ = lead(server, HOUR, drained::join);
    queueNext();
    assertEndsSoon(term.get()::close);
    drained.complete(null);
    next.get();
  }

  @Test
  void candidateClosesWhileOnDeposedNeedsAMonitorOfItsThread() throws Exception {
    Object service = new Object();
    Runnable onDeposed =
        () -> {
          synchronized (service) {
            drained.join();
          }
        };
    ElectionCandidate first = lead(server, HOUR, onDeposed);
    queueNext();
    closeOnThread(
        new CompletableFuture<>(),
        () -> {
          synchronized (service) {
            first.close();
          }
        });
    assertKeyGoesAfterTheDrain();
  }

  @Test
  void candidateClosesWhileOnDeposedJoinsItsThread() throws Exception {
    CompletableFuture<Thread> closer = new CompletableFuture<>();
    Runnable onDeposed =
        () -> {
          assertDoesNotThrow(() -> closer.join().join());
          drained.join();
        };
    ElectionCandidate first = lead(server, HOUR, onDeposed);
    queueNext();
    closeOnThread(closer, first::close);
    assertKeyGoesAfterTheDrain();
  }

  @Test
  void candidatesMayCloseEachOtherInOnDeposed() throws Exception {
    CompletableFuture<ElectionCandidate> second = new CompletableFuture<>();
    ElectionCandidate first = lead(server, HOUR, () -> second.join().close());
    ElectionCandidate other = server.election("/other").join("", won -> {}, first::close);
    assertTrue(other.awaitLeadership(HOUR).isPresent());
    second.complete(other);
    queueNext();
    closeOnThread(new CompletableFuture<>(), first::close);
    next.get();
  }

  private static void closeOnThread(CompletableFuture<Thread> thread, Runnable close)
      throws Exception {
    FutureTask<Void> closing = new FutureTask<>(close, null);
    thread.complete(Thread.ofPlatform().daemon().start(closing));
    closing.get(30, TimeUnit.SECONDS);
  }

  private void assertKeyGoesAfterTheDrain() throws Exception {
    assertEquals(2, server.election("/leader").candidates().size());
    assertFalse(next.isDone());
    drained.complete(null);
    next.get();
  }

  @Test
  void storeClosesAlthoughItsLeaderNeverStops() throws Exception {
    Metastore own = Patient.connect(server);
    var _ = lead(own, TTL, drained::join);
    queueNext();
    own.close();
    assertEndsSoon(own::close);
    next.get();
  }

  @Test
  void storeWithALeaderClosesSoonAtASilentServer() throws Exception {
    try (Link link = link()) {
      Metastore own = connect(link);
      var _ = lead(own, HOUR, () -> {});
      link.setFault(new LinkFault.Cut());
      assertEndsSoon(own::close);
    }
  }

  @Test
  void candidateClosesBeforeItsRequestTimeoutAtASilentServer() throws Exception {
    try (Link link = link();
        Metastore own = connect(link)) {
      ElectionCandidate first = lead(own, HOUR, () -> {});
      link.setFault(new LinkFault.Cut());
      closeOnThread(new CompletableFuture<>(), first::close);
    }
  }

  private Link link() throws IOException {
    InetAddress local = InetAddress.getLoopbackAddress();
    int port = server.endpoints().getFirst().getPort();
    return Link.open(new InetSocketAddress(local, 0), new InetSocketAddress(local, port));
  }

  private static Metastore connect(Link link) {
    return Patient.to("http://127.0.0.1:" + link.address().getPort()).connect();
  }

  private ElectionCandidate lead(Metastore store, Duration ttl, Runnable onDeposed) {
    ElectionCandidate first =
        store.election("/leader").withTtl(ttl).join("first", term::complete, onDeposed);
    term.join();
    return first;
  }

  private void queueNext() {
    var _ = server.election("/leader").join("next", next::complete, () -> {});
    Await.until("two queue", () -> server.range(Range.of(Keys.prefix("/leader/"))).count() == 2);
  }

  private static void assertEndsSoon(Runnable close) {
    long began = System.nanoTime();
    close.run();
    Duration taken = Duration.ofNanos(System.nanoTime() - began);
    assertTrue(taken.compareTo(SOON) < 0, taken::toString);
  }
}
