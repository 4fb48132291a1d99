package io.metastore.vertx;

import static io.metastore.vertx.TestNodes.LONG;
import static io.metastore.vertx.TestNodes.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Put;
import io.metastore.api.Range;
import io.metastore.junit.MetastoreTest;
import io.metastore.junit.TestMember;
import io.metastore.junit.TestStore;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.Link;
import io.metastore.testkit.network.LinkFault;
import io.metastore.vertx.TestNodes.Node;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.Counter;
import io.vertx.core.shareddata.Lock;
import io.vertx.core.spi.cluster.NodeInfo;
import io.vertx.core.spi.cluster.NodeListener;
import io.vertx.core.spi.cluster.RegistrationInfo;
import io.vertx.core.spi.cluster.RegistrationListener;
import io.vertx.core.spi.cluster.RegistrationUpdateEvent;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes that lose their lease, their connection or their store. */
@Tag("examples")
@MetastoreTest
final class FaultsIT {
  private static final Duration SHORT = Duration.ofSeconds(3);
  private static final String FAILOVER_MAP = "__vertx.haInfo";

  @AutoClose private final TestNodes nodes = new TestNodes();

  /** A verticle that does nothing. */
  public static final class Idle extends VerticleBase {}

  private List<KeyValue> entries(Metastore store, String prefix) {
    return nodes.keys(store).range(Range.of(Keys.prefix(prefix))).entries();
  }

  private static void awaitAnswer(Node asking, String address, Node answering) {
    assertEquals(answering.id(), Await.answer(address, () -> asking.ask(address)));
  }

  @Test
  void nodeWhoseLeaseHasEndedReturnsWithAllItsConsumers(Metastore store) {
    Node lost = nodes.start(store);
    Node other = nodes.start(store);
    for (int i = 0; i < 150; i++) {
      lost.vertx().eventBus().consumer("many", message -> {});
    }
    lost.answer("last");
    long lease = nodes.keys(store).get(KeyLayout.NODES + lost.id()).orElseThrow().lease();

    assertTrue(store.revokeLease(lease));

    Await.until("both nodes", () -> entries(store, KeyLayout.NODES).size() == 2);
    assertEquals(151, entries(store, KeyLayout.CONSUMERS).size());
    awaitAnswer(other, "last", lost);
  }

  @Test
  void nodeThatIsCutOffLosesItsLockAndItsQuorumAndThenReturns(TestStore test) throws IOException {
    Metastore store = test.client();
    int port = URI.create(test.endpoint()).getPort();
    try (Link link = Link.open(loopback(0), loopback(port));
        Metastore far = Metastore.remote("http://127.0.0.1:" + link.address().getPort()).connect();
        nodes) {
      Node cut = nodes.start(far, SHORT, new VertxOptions().setHAEnabled(true));
      Node other = nodes.start(store);
      cut.answer("cut");
      MessageConsumer<Object> removed = cut.vertx().eventBus().consumer("removed", message -> {});
      await(removed.completion());
      await(cut.vertx().sharedData().getLock("lock"));
      await(cut.vertx().deployVerticle(Idle.class.getName(), new DeploymentOptions().setHa(true)));

      link.setFault(new LinkFault.Cut());
      Future<Void> removal = removed.unregister();
      cut.vertx().eventBus().consumer("added", message -> message.reply(cut.id()));
      await(other.vertx().sharedData().getLockWithTimeout("lock", LONG.toMillis()));
      Await.until("the node is gone", () -> other.manager().getNodes().equals(List.of(other.id())));
      assertThrows(CompletionException.class, () -> other.ask("cut"));
      Await.until("the verticle stops", () -> cut.vertx().deploymentIDs().isEmpty());
      assertThrows(CompletionException.class, () -> await(removal));

      link.setFault(new LinkFault.None());
      awaitAnswer(other, "cut", cut);
      awaitAnswer(other, "added", cut);
      Await.until("the verticle runs", () -> cut.vertx().deploymentIDs().size() == 1);
      Await.until("both nodes", () -> cut.manager().getNodes().size() == 2);
      assertEquals(List.of(), entries(store, KeyLayout.CONSUMERS + "removed/"));
    }
  }

  /** Counts its starts. */
  public static final class Counted extends VerticleBase {
    @Override
    public Future<?> start() {
      return vertx.sharedData().getLocalCounter("starts").compose(Counter::incrementAndGet);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void verticleRunsOnceAfterItsNodeHasReturned(boolean takenOver, TestStore test)
      throws IOException {
    int port = URI.create(test.endpoint()).getPort();
    try (Link link = Link.open(loopback(0), loopback(port));
        Metastore far = Metastore.remote("http://127.0.0.1:" + link.address().getPort()).connect();
        nodes) {
      Node cut = nodes.start(far, SHORT, new VertxOptions().setHAEnabled(true));
      Node other = nodes.start(test.client(), LONG, new VertxOptions().setHAEnabled(takenOver));
      Counter starts = await(cut.vertx().sharedData().getLocalCounter("starts"));
      var options = new DeploymentOptions().setHa(true);
      await(cut.vertx().deployVerticle(Counted.class.getName(), options));

      link.setFault(new LinkFault.Cut());
      Await.until("the verticle stops", () -> cut.vertx().deploymentIDs().isEmpty());
      Await.until("the node is gone", () -> other.manager().getNodes().size() == 1);
      Map<String, String> listed = other.manager().getSyncMap(FAILOVER_MAP);
      Await.until("the failover", () -> !takenOver || !listed.containsKey(cut.id()));
      String before = listed.get(cut.id());
      link.setFault(new LinkFault.None());

      Await.until("Vert.x starts it again", () -> await(starts.get()) >= 2);
      int here = takenOver ? 0 : 1;
      Await.until("a new entry", () -> !Objects.equals(before, listed.get(cut.id())));
      Await.until("one deployment", () -> cut.vertx().deploymentIDs().size() == here);
      assertEquals(1 - here, other.vertx().deploymentIDs().size());
      assertEquals(here, new JsonObject(listed.get(cut.id())).getJsonArray("verticles").size());
    }
  }

  private static InetSocketAddress loopback(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  @Test
  void eventBusWorksDuringARestartOfTheStore(TestStore test) {
    Metastore store = test.client();
    Node first = nodes.start(store.withTimeout(LONG), SHORT, new VertxOptions());
    Node second = nodes.start(store.withTimeout(LONG), SHORT, new VertxOptions());
    first.answer("before");
    // The cache that shows a later node has the consumer too.
    Node later = nodes.start(store);
    Await.until("the later node", () -> second.manager().getNodes().contains(later.id()));
    TestMember member = test.members().getFirst();

    member.stop();
    try {
      Await.until("the store is missed", () -> second.manager().getNodes().isEmpty());
      assertEquals(first.id(), second.ask("before"));
      first.vertx().eventBus().consumer("during", message -> message.reply(first.id()));
    } finally {
      member.start();
    }

    awaitAnswer(second, "during", first);
    awaitAnswer(later, "before", first);
    Await.until("all nodes", () -> second.manager().getNodes().size() == 3);
  }

  @Test
  void keysOfANodeAreCorrected(Metastore store) {
    Node node = nodes.start(store);
    node.answer("kept");
    KeyValue kept = entries(store, KeyLayout.CONSUMERS).getFirst();
    String stale = KeyLayout.CONSUMERS + "stale/" + node.id() + "/7";

    nodes.keys(store).put(Put.of(stale, "").withLease(kept.lease()));
    nodes.keys(store).delete(kept.key());

    Await.until(
        "only the kept key",
        () ->
            entries(store, KeyLayout.CONSUMERS).stream()
                .map(KeyValue::key)
                .toList()
                .equals(List.of(kept.key())));
  }

  /** Vert.x replaces what it has read by each later update, and would forget a consumer. */
  @Test
  void noUpdateIsOlderThanTheConsumersThatASenderHasRead(Metastore store) {
    Node node = nodes.start(store);
    Promise<List<RegistrationInfo>> read = Promise.promise();
    CompletableFuture<Void> lag = new CompletableFuture<>();
    CompletableFuture<Boolean> readBeforeOlderUpdate = new CompletableFuture<>();
    RegistrationListener slow =
        new RegistrationListener() {
          @Override
          public void registrationsUpdated(RegistrationUpdateEvent event) {
            lag.join();
            readBeforeOlderUpdate.complete(read.future().isComplete());
          }
        };
    node.manager().registrationListener(slow);
    node.answer("address");
    node.answer("address");

    node.manager().getRegistrations("address", read);
    read.future().timeout(300, TimeUnit.MILLISECONDS).onComplete(end -> lag.complete(null));

    assertFalse(await(Future.fromCompletionStage(readBeforeOlderUpdate)));
    assertEquals(2, await(read.future()).size());
  }

  @Test
  void noCallBlocksAnEventLoopWhileTheStoreIsPaused(TestStore test) {
    TestMember member = test.members().getFirst();
    Node node = nodes.start(member.store());
    Vertx vertx = node.vertx();
    AsyncMap<String, String> map = await(vertx.sharedData().getAsyncMap("map"));
    Counter counter = await(vertx.sharedData().getCounter("counter"));
    Lock lock = await(vertx.sharedData().getLock("held"));
    MessageConsumer<Object> consumer = vertx.eventBus().consumer("old", message -> {});
    await(consumer.completion());
    Promise<List<Future<?>>> begun = Promise.promise();

    test.pause(member);
    List<Future<?>> calls;
    try {
      vertx.runOnContext(
          now -> {
            lock.release();
            assertEquals(List.of(node.id()), node.manager().getNodes());
            assertThrows(IllegalStateException.class, node.manager().getSyncMap("sync")::size);
            begun.complete(
                List.of(
                    map.put("a", "1", 60_000),
                    map.get("a"),
                    map.replaceIfPresent("a", "2", "3"),
                    map.entries(),
                    counter.incrementAndGet(),
                    vertx.sharedData().getLockWithTimeout("held", LONG.toMillis()),
                    vertx.eventBus().consumer("new", message -> message.reply("")).completion(),
                    vertx.eventBus().request("new", ""),
                    consumer.unregister(),
                    Future.<NodeInfo>future(done -> node.manager().getNodeInfo("nobody", done))
                        .otherwiseEmpty()));
          });
      calls = await(begun.future());
      calls.forEach(call -> assertFalse(call.isComplete(), "the call has needed the store"));
    } finally {
      test.resume(member);
    }
    await(Future.all(calls));
  }

  @Test
  void nodeThatLeavesTakesItsKeysAndItsWaitersAlong(Metastore store) {
    Node node = nodes.start(store.withTimeout(LONG), LONG.multipliedBy(10), new VertxOptions());
    node.answer("address");
    await(node.vertx().sharedData().getLock("lock"));
    Promise<Lock> waiter = Promise.promise();
    node.manager().getLockWithTimeout("lock", Long.MAX_VALUE, waiter);
    Await.until("the waiter", () -> entries(store, KeyLayout.LOCKS).size() == 2);

    await(node.vertx().close());

    assertTrue(waiter.future().failed());
    Await.until("no key", () -> entries(store, "").isEmpty());
  }

  @Test
  void onlyTheFirstNodeDropsTheVerticlesOfAFormerCluster(Metastore store) {
    Node former = nodes.start(store);
    former.manager().getSyncMap(FAILOVER_MAP).put("killed", "verticles");
    Node second = nodes.start(store);
    assertEquals(1, second.manager().getSyncMap(FAILOVER_MAP).size());
    await(former.vertx().close());
    await(second.vertx().close());

    assertEquals(Map.of(), nodes.start(store).manager().getSyncMap(FAILOVER_MAP));
  }

  @Test
  void listenerDoesNotSeeANodeThatHasJoinedAfterItsEvent(Metastore store) {
    Node observer = nodes.start(store);
    Node leaving = nodes.start(store);
    Map<String, String> verticles = observer.manager().getSyncMap(FAILOVER_MAP);
    verticles.put(leaving.id(), "");
    CompletableFuture<Void> joined = new CompletableFuture<>();
    CompletableFuture<List<?>> seen = new CompletableFuture<>();
    whenANodeLeaves(
        observer,
        () -> {
          joined.join();
          seen.complete(List.of(observer.manager().getNodes(), Set.copyOf(verticles.keySet())));
        });

    await(leaving.vertx().close());
    verticles.put(nodes.start(store).id(), "");
    joined.complete(null);

    assertEquals(
        List.of(List.of(observer.id()), Set.of(leaving.id())),
        await(Future.fromCompletionStage(seen)));
    assertEquals(2, verticles.keySet().stream().count());
  }

  @Test
  void nodeFinishesAFailoverBeforeItLeaves(Metastore store) {
    Node observer = nodes.start(store);
    Map<String, String> map = observer.manager().getSyncMap("map");
    Promise<Void> left = Promise.promise();
    whenANodeLeaves(
        observer,
        () -> {
          observer.manager().leave(left);
          Await.until("the node begins to leave", () -> !observer.manager().isActive());
          map.put("first", "step");
          map.put("last", "step");
        });

    await(nodes.start(store).vertx().close());

    await(left.future());
    assertEquals(2, map.size());
  }

  private static void whenANodeLeaves(Node observer, Runnable action) {
    NodeListener listener =
        new NodeListener() {
          @Override
          public void nodeAdded(String id) {}

          @Override
          public void nodeLeft(String id) {
            action.run();
          }
        };
    observer.manager().nodeListener(listener);
  }
}
