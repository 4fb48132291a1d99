package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.Txn;
import io.metastore.api.Watch;
import io.metastore.api.WatchOptions;
import io.metastore.api.error.UnknownOutcomeException;
import io.metastore.client.FakeMember.State;
import io.metastore.core.message.MemberListRequest;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.WatchRequest;
import io.metastore.support.TestThread;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of a client with two endpoints, whose own member goes bad. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("long")
final class FailoverTest {
  private List<FakeMember> members;
  private FakeMember own;
  private FakeMember other;
  private Metastore store;

  @BeforeEach
  void start() throws IOException {
    members = List.of(new FakeMember(0), new FakeMember(1));
    store = connect(members.get(0).url(), members.get(1).url());
    own = current();
    other = members.get(1 - members.indexOf(own));
  }

  @AfterEach
  void stop() {
    store.close();
    members.forEach(FakeMember::close);
  }

  private static Metastore connect(String... urls) {
    return Metastore.remote(urls).withRequestTimeout(Duration.ofMinutes(1)).connect();
  }

  private FakeMember current() {
    return members.get((int) store.status().member().id());
  }

  private static CompletableFuture<Void> begin(Runnable call) {
    return CompletableFuture.runAsync(call, TestThread::start);
  }

  @ParameterizedTest
  @EnumSource(names = {"FROZEN", "WITHOUT_LEADER", "LEARNER"})
  void readsAndRenewalsMove(State trouble) {
    own.state = trouble;
    CompletableFuture.allOf(
            begin(() -> store.get("k")),
            begin(() -> store.txn(Txn.when().then(Range.of("k")))),
            begin(() -> assertTrue(store.renewLease(1).isPresent())))
        .join();
  }

  @ParameterizedTest
  @EnumSource(names = {"WITHOUT_LEADER", "LEARNER"})
  void refusedWriteMoves(State trouble) {
    own.state = trouble;
    store.put("k", "v");
    assertEquals(0, own.count(PutRequest.class));
    assertEquals(1, other.count(PutRequest.class));
  }

  @Test
  void writeThatMayHaveBeenExecutedStays() {
    other.state = State.LEARNER;
    store.get("k");
    own.state = State.FROZEN;
    CompletableFuture<Void> put = begin(() -> store.put("k", "v"));
    Await.until("the put arrives", () -> own.count(PutRequest.class) == 1);
    other.state = State.SERVING;
    store.get("k");
    own.close();
    assertInstanceOf(
        UnknownOutcomeException.class,
        assertThrows(CompletionException.class, put::join).getCause());
    assertEquals(0, other.count(PutRequest.class));
  }

  @Test
  void writeLeavesAnEndpointThatNeverGreets() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 100, InetAddress.getLoopbackAddress())) {
      Runnable put =
          () -> {
            try (Metastore client =
                connect("http://127.0.0.1:" + silent.getLocalPort(), own.url())) {
              client.put("k", "v");
            }
          };
      // Several clients, because each begins at a random endpoint.
      Stream.generate(() -> begin(put)).limit(8).toList().forEach(CompletableFuture::join);
    }
    assertEquals(8, own.count(PutRequest.class));
  }

  @Test
  void idleWatchLeavesAFrozenMember() {
    other.state = State.LEARNER;
    try (Watch watch = store.watch(Keys.all())) {
      Await.until("the watch begins", () -> watch.revision() == 10);
      own.state = State.FROZEN;
      other.state = State.SERVING;
      Await.until("the watch moves", () -> other.count(WatchRequest.class) > 0);
      // The silent member may be gone, and the other one restored from a copy.
      Await.until("the move counts", () -> watch.reconnections() > 0);
    }
  }

  @Test
  void watchThatMovesAtOnceContinuesAfterTheRevisionOfItsLaggingMember() {
    other.state = State.LEARNER;
    own.appliedRevision = 5;
    try (Watch watch = store.watch(Keys.all())) {
      own.close();
      other.state = State.SERVING;
      Await.until("the watch moves", () -> other.count(WatchRequest.class) > 0);
      WatchRequest moved =
          (WatchRequest)
              other.accepted.stream().filter(WatchRequest.class::isInstance).toList().getFirst();
      assertEquals(6, moved.getCreateRequest().getStartRevision());
      assertEquals(5, watch.revision());
    }
  }

  @Test
  void watchDoesNotTakeALaggingMemberForARestoredOne() {
    other.state = State.LEARNER;
    try (Watch watch = store.watch(Keys.all())) {
      Await.until("the watch begins", () -> watch.revision() == 10);
      other.appliedRevision = 5;
      own.close();
      assertEquals(other, current());
      other.state = State.SERVING;
      Await.until(
          "the watch continues", () -> watch.reconnections() > 0 || watch.outcome().isPresent());
      assertEquals(Optional.empty(), watch.outcome());
    }
  }

  @Test
  void withoutAQuorumAMemberThatAnswersIsUsed() {
    other.state = State.WITHOUT_LEADER;
    own.state = State.FROZEN;
    assertEquals(other, current());
  }

  @ParameterizedTest
  @EnumSource(names = {"WITHOUT_LEADER", "LEARNER"})
  void clientOfALoadBalancerLeavesOneBadMemberAfterAnother(State trouble) throws IOException {
    try (FakeMember balancer = new FakeMember(2);
        Metastore balanced = connect(balancer.url())) {
      for (int i = 0; i < 3; i++) {
        assertEquals(Optional.empty(), Await.answer("a get", () -> balanced.get("k")));
        long probes = balancer.count(MemberListRequest.class);
        balancer.troubleLastReader(trouble);
        // A learner refuses this only call, so the search runs without traffic.
        begin(() -> balanced.get("k")).exceptionally(refused -> null).join();
        Await.until("a probe is served", () -> balancer.count(MemberListRequest.class) > probes);
      }
    }
  }

  @Test
  void slowMemberIsBetterThanADeadOne() {
    other.state = State.TOO_SLOW_FOR_PROBES;
    own.close();
    assertEquals(other, current());
  }

  @ParameterizedTest(name = "with a watch: {0}")
  @ValueSource(booleans = {false, true})
  void warningOfAnOutageNamesWatchesOnlyIfThereAreSome(boolean watching) throws IOException {
    try (FakeMember lonely = new FakeMember(0);
        Warnings warnings = new Warnings();
        Metastore client =
            Metastore.remote(lonely.url())
                .followingMembers()
                .withRequestTimeout(Duration.ofMillis(1))
                .connect()) {
      lonely.state = FakeMember.State.WITHOUT_LEADER;
      if (watching) {
        var _ = client.watch(WatchOptions.of(Keys.all()).from(1));
      } else {
        var _ = client.withTimeout(Duration.ofMinutes(5)).async().get("k");
      }
      assertEquals(watching, warnings.await(lonely.url() + ":").contains("watches"));
    }
  }
}
