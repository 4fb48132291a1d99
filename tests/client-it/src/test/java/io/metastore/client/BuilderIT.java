package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Bootstrap;
import io.metastore.api.ClusterMember;
import io.metastore.api.EmbeddedSetup;
import io.metastore.api.Keys;
import io.metastore.api.ListeningWatch;
import io.metastore.api.Metastore;
import io.metastore.api.Operation;
import io.metastore.api.Put;
import io.metastore.api.Range;
import io.metastore.api.TlsSource;
import io.metastore.api.Txn;
import io.metastore.api.Watch;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.lang.reflect.Field;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests of what the builder's options do with new and used directories. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class BuilderIT {
  private static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  @TempDir private Path folder;

  private EmbeddedSetup at(String name) {
    return Metastore.embedded(folder.resolve(name)).withRequestTimeout(Duration.ofMinutes(1));
  }

  @Test
  void loneStoreRefusesOtherMembersUntilItHasGrown() {
    URI a = URI.create("http://127.0.0.1:" + FreePorts.next());
    URI b = URI.create("http://127.0.0.1:" + FreePorts.next());
    try (Metastore alone = at("a").open()) {
      alone.put("/k", "v");
    }
    EmbeddedSetup named = at("a").asMember("a", a, "shop");
    EmbeddedSetup listed = at("a").asMember("a", Map.of("a", a, "b", b), "shop");
    for (EmbeddedSetup setup :
        List.of(listed, listed.withBootstrap(new Bootstrap.FoundOrJoin()), named.joining(b))) {
      Exception refusal = assertThrows(RefusedException.class, () -> setup.open().close());
      assertTrue(refusal.toString().contains("has always been alone"), refusal::toString);
    }
    at("a").open().close();
    EmbeddedSetup joiner = at("b").asMember("b", b, "shop").joining(a);
    try (Metastore first = named.open();
        Metastore second = joiner.open()) {
      Await.until(
          "two voters", () -> first.admin().members().stream().noneMatch(ClusterMember::learner));
      assertTrue(Await.answer("the key", () -> second.get("/k")).isPresent());
    }
    try (Metastore first = listed.open();
        Metastore second = joiner.open()) {
      long id = second.status().member().id();
      Await.answer(
          "a removal",
          () -> {
            if (first.admin().members().size() > 1) {
              first.admin().removeMember(id);
            }
            return id;
          });
    }
    try (Metastore shrunk = listed.open()) {
      assertTrue(shrunk.get("/k").isPresent());
    }
  }

  @Test
  void firstFounderWithTheWholeListOpensWhenAPeerHasJoined() throws Exception {
    URI a = URI.create("http://127.0.0.1:" + FreePorts.next());
    URI b = URI.create("http://127.0.0.1:" + FreePorts.next());
    BiFunction<String, String, EmbeddedSetup> listed =
        (directory, name) ->
            at(directory)
                .asMember(name, Map.of("a", a, "b", b), "shop")
                .withBootstrap(new Bootstrap.FoundOrJoin());
    listed.apply("waiting", "a").open().close();
    listed.apply("waiting", "a").open().close();
    at("a").asMember("a", a, "shop").open().close();
    at("a").asMember("a", a, "shop").joining(a).open().close();
    at("lone").asMember("b", b, "shop").open().close();
    try (Metastore first = at("a").asMember("a", a, "shop").open()) {
      first.put("/k", "v");
      Exception refusal =
          assertThrows(RefusedException.class, () -> listed.apply("lone", "b").open().close());
      assertTrue(refusal.toString().contains("has always been alone"), refusal::toString);
    }
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<Metastore> opening = threads.submit(() -> listed.apply("a", "a").open());
      // On a slow machine this may miss a fault, but does not fail.
      assertThrows(TimeoutException.class, () -> opening.get(3, TimeUnit.SECONDS));
      try (Metastore second = listed.apply("b", "b").open();
          Metastore first = opening.get()) {
        assertTrue(Await.answer("the key", () -> first.get("/k")).isPresent());
        assertTrue(Await.answer("the key", () -> second.get("/k")).isPresent());
      }
    }
  }

  @Test
  void singleStoresWithFurtherOptionsHaveTheirOwnClusterIds() throws Exception {
    Certificate own = Certificate.make(folder, "own");
    TlsSource tls = TlsSource.ofPem(own.certificate(), own.key(), own.certificate());
    Set<Long> ids = new HashSet<>();
    for (String name : List.of("a", "b")) {
      EmbeddedSetup slow =
          at(name + "-slow").withElections(Duration.ofMillis(200), Duration.ofSeconds(2));
      for (EmbeddedSetup setup : List.of(at(name).withTls(tls), slow)) {
        try (Metastore store = setup.open()) {
          ids.add(store.status().member().clusterId());
        }
      }
    }
    assertEquals(4, ids.size());
  }

  @Test
  void raisedLimitsHoldInTheProgramAndAtThePort() {
    Operation[] puts =
        IntStream.range(0, 301).mapToObj(i -> Put.of("/k" + i, "")).toArray(Operation[]::new);
    try (Metastore server =
            at("a").withRequestLimit(6 << 20).withTxnLimit(300).servingClients(ANY_PORT).open();
        Metastore client = Patient.connect(server)) {
      for (Metastore store : List.of(server, client)) {
        store.put("/large", "x".repeat(5 << 20));
        assertThrows(RefusedException.class, () -> store.put("/large", "x".repeat(6 << 20)));
        assertTrue(store.txn(Txn.when().then(Arrays.copyOf(puts, 300))).succeeded());
        assertThrows(RefusedException.class, () -> store.txn(Txn.when().then(puts)));
      }
    }
    assertThrows(IllegalArgumentException.class, () -> at("a").withTxnLimit(0));
    assertThrows(IllegalArgumentException.class, () -> at("a").withRequestLimit(Integer.MAX_VALUE));
  }

  @Test
  void revisionOfAQuietWatchFollowsTheStore() {
    try (Metastore server = Patient.openServer();
        Metastore client = Patient.connect(server);
        Watch unread = server.watch(Keys.prefix("/busy"));
        ListeningWatch local = server.watch(Keys.prefix("/quiet"), event -> {});
        Watch remote = client.watch(Keys.prefix("/quiet"))) {
      long busy = server.put("/busy", "").revision();
      long last = server.put("/other", "").revision();
      Await.until("both advance", () -> local.revision() == last && remote.revision() == last);
      assertTrue(unread.revision() < busy);
    }
  }

  @RepeatedTest(5)
  void storeThatWasClosedAtOnceRecordsTimes() {
    at("a").open().close();
    try (Metastore store = at("a").open()) {
      assertEquals(1, store.origins(Keys.all(), List.of(store.put("/k", "").revision())).size());
    }
  }

  private static EmbeddedSetup byDefault(EmbeddedSetup setup, Duration period) throws Exception {
    EmbeddedSetup shorter = setup.keepingHistory(period);
    Field mark = shorter.options().getClass().getDeclaredField("defaultHistory");
    mark.setAccessible(true);
    mark.set(shorter.options(), true);
    return shorter;
  }

  @Test
  void chosenLimitOfTheHistoryDoesNotWait() {
    Duration period = Duration.ofSeconds(3);
    assertTrue(at("a").options().defaultHistory());
    // Each attempt has a new limit, for less than a period.
    Await.until(
        "a compaction",
        () ->
            !keepsFirstWrite(at("a").keepingAllHistory(), period)
                || !keepsFirstWrite(at("a").keepingHistory(period), period.dividedBy(3)));
  }

  @Test
  void defaultLimitOfANewMemberWaitsInAClusterThatHadNone() throws Exception {
    Duration period = Duration.ofSeconds(5);
    URI a = URI.create("http://127.0.0.1:" + FreePorts.next());
    URI b = URI.create("http://127.0.0.1:" + FreePorts.next());
    try (Metastore first = at("a").asMember("a", a, "shop").keepingAllHistory().open()) {
      for (int step = 0; step < 36; step++) {
        first.put("/k", "");
        long end = System.nanoTime() + period.toNanos() / 10;
        Await.until("a tenth of a period", () -> System.nanoTime() - end > 0);
      }
      long began = System.nanoTime();
      try (Metastore second =
          byDefault(at("b").asMember("b", b, "shop").joining(a), period).open()) {
        Await.answer(
            "a compaction",
            () -> {
              first.admin().moveLeader(second.status().member().id());
              return Optional.of(first).filter(store -> !hasFirstWrite(store)).orElseThrow();
            });
        assertTrue(System.nanoTime() - began > period.toNanos());
      }
    }
  }

  @Test
  void newLimitOfTheHistoryWaitsForAPeriodThatOutlastsRestarts() throws Exception {
    Duration period = Duration.ofSeconds(3);
    EmbeddedSetup limited = byDefault(at("a"), period);
    limited.open().close();
    assertTrue(keepsFirstWrite(at("a").keepingAllHistory(), period.plusSeconds(1)));
    long began = System.nanoTime();
    Await.until("a compaction", () -> !keepsFirstWrite(limited, period.dividedBy(3)));
    assertTrue(System.nanoTime() - began > period.toNanos());
  }

  private static boolean keepsFirstWrite(EmbeddedSetup setup, Duration run) {
    try (Metastore store = setup.open()) {
      long end = System.nanoTime() + run.toNanos();
      Await.until(
          "the end of the run",
          () -> store.put("/k", "").revision() > 0 && System.nanoTime() - end > 0);
      return hasFirstWrite(store);
    }
  }

  private static boolean hasFirstWrite(Metastore store) {
    try {
      return store.range(Range.of("/k").at(2)).count() == 1;
    } catch (RefusedException e) {
      assertEquals(ErrorCode.COMPACTED, e.code());
      return false;
    }
  }
}
