package io.metastore.vertx;

import static io.metastore.vertx.TestNodes.await;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Bytes;
import io.metastore.api.Metastore;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.junit.MetastoreTest;
import io.metastore.testkit.Await;
import io.metastore.vertx.TestNodes.Node;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.Counter;
import io.vertx.core.shareddata.Lock;
import io.vertx.core.shareddata.SharedData;
import io.vertx.core.spi.cluster.RegistrationInfo;
import java.io.Serializable;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Names, values and sizes that Vert.x's suite does not try. */
@Tag("examples")
@MetastoreTest
final class SharedDataIT {
  private static final int TOO_LARGE = 3 << 20;

  @AutoClose private final TestNodes nodes = new TestNodes();

  private static Throwable failure(Future<?> future) {
    return requireNonNull(assertThrows(CompletionException.class, () -> await(future)).getCause());
  }

  @Test
  void everyTextIsANameOfItsOwn(Metastore store) {
    Node node = nodes.start(store);
    SharedData data = node.vertx().sharedData();
    List<String> names =
        List.of("a/b", "a", "a/", "/", "", "a%002fb", "%", "\0\n", "ü😀", "?", "\ud800", "\udc00");
    for (String name : names) {
      AsyncMap<String, String> map = await(data.getAsyncMap(name));
      await(map.put(name, name));
      assertEquals(Map.of(name, name), await(map.entries()));
      assertEquals(1, await(data.getCounter(name).compose(Counter::incrementAndGet)));
      await(data.getLockWithTimeout(name, 0));
      node.answer(name);
      assertEquals(name, KeyLayout.unescape(KeyLayout.escape(name)));
    }
    for (String name : names) {
      List<RegistrationInfo> consumers =
          await(Future.future(done -> node.manager().getRegistrations(name, done)));
      assertEquals(1, consumers.size(), name);
    }
  }

  @Test
  void nodeThatClosesLeavesTheHolderOfALockTimeToEnd(Metastore store) {
    Node closing = nodes.start(store);
    Node other = nodes.start(store);
    Lock held = await(closing.vertx().sharedData().getLock("job"));
    Future<Long> taken =
        other
            .vertx()
            .sharedData()
            .getLockWithTimeout("job", TestNodes.LONG.toMillis())
            .andThen(next -> next.result().release())
            .map(next -> System.nanoTime());

    long began = System.nanoTime();
    await(closing.vertx().close());

    long waited = await(taken) - began;
    assertTrue(waited >= TimeUnit.SECONDS.toNanos(3), () -> "taken after " + waited + " ns");
    held.release();
  }

  @Test
  void senderFollowsTheConsumersOfAnAddressWithSlashes(Metastore store) {
    Node first = nodes.start(store);
    Node second = nodes.start(store);
    String address = "/orders/" + second.id() + "/100%";
    MessageConsumer<Object> former =
        first.vertx().eventBus().consumer(address, message -> message.reply("former"));
    await(former.completion());
    assertEquals("former", second.ask(address));

    second.answer(address);

    Await.until("the new consumer", () -> second.ask(address).equals(second.id()));
    Await.until("the former consumer", () -> second.ask(address).equals("former"));
  }

  @Test
  void valueThatIsTooLargeIsRefusedAndChangesNothing(Metastore store) {
    AsyncMap<String, Buffer> map = await(nodes.start(store).vertx().sharedData().getAsyncMap("m"));
    Buffer large = Buffer.buffer(new byte[1 << 20]);
    await(map.put("key", large));
    Set<Long> leases = Set.copyOf(store.leases());

    Throwable refusal = failure(map.put("key", Buffer.buffer(new byte[TOO_LARGE]), 600_000));

    assertEquals(
        ErrorCode.REQUEST_TOO_LARGE, assertInstanceOf(RefusedException.class, refusal).code());
    assertEquals(large, await(map.get("key")));
    assertTrue(leases.containsAll(store.leases()));
  }

  @Test
  void addressThatIsTooLargeFailsOnlyItsOwnConsumer(Metastore store) {
    Node node = nodes.start(store);
    EventBus bus = node.vertx().eventBus();
    List<Future<Void>> added =
        Stream.of("a", "b", "x".repeat(TOO_LARGE), "c")
            .map(address -> bus.consumer(address, message -> {}).completion())
            .toList();

    assertInstanceOf(RefusedException.class, failure(added.get(2)));
    await(Future.all(added.get(0), added.get(1), added.get(3)));
    node.answer("later");
  }

  @Test
  void entriesWithATtlLeaveNoEmptyLeases(Metastore store) {
    AsyncMap<String, String> map = await(nodes.start(store).vertx().sharedData().getAsyncMap("m"));
    Set<Long> leases = Set.copyOf(store.leases());
    long ttl = 600_000;

    await(map.put("key", "1", ttl));
    await(map.put("key", "2", ttl));
    assertEquals("2", await(map.putIfAbsent("key", "3", ttl)));
    assertEquals("2", await(map.replace("key", "4", ttl)));
    assertEquals(1, store.leases().stream().filter(lease -> !leases.contains(lease)).count());
    assertEquals("4", await(map.remove("key")));

    assertTrue(leases.containsAll(store.leases()));
    assertInstanceOf(IllegalArgumentException.class, failure(map.put("key", "5", 0)));
  }

  @Test
  void valuesAreComparedAsObjectsAndCopiedByTheCall(Metastore store) {
    AsyncMap<String, Object> map = await(nodes.start(store).vertx().sharedData().getAsyncMap("m"));
    JsonObject json = new JsonObject().put("a", 1).put("b", 2);
    Future<Void> put = map.put("key", json);
    json.clear();
    await(put);

    assertTrue(await(map.removeIfPresent("key", new JsonObject().put("b", 2).put("a", 1))));
    assertNull(await(map.get("key")));
    assertThrows(
        IllegalArgumentException.class, () -> map.put("key", new ArrayList<>(List.of(store))));
  }

  @Test
  void equalJsonIsOneKeyAndKeysOfEarlierReleasesStay(Metastore store) {
    Node node = nodes.start(store);
    AsyncMap<JsonObject, String> map = await(node.vertx().sharedData().getAsyncMap("m"));
    JsonObject one = new JsonObject("{\"b\":[{\"y\":null,\"x\":1}],\"a\":2}");
    JsonObject other = new JsonObject("{\"a\":2,\"b\":[{\"x\":1,\"y\":null}]}");
    await(map.put(one, "first"));
    assertEquals("first", await(map.putIfAbsent(other, "second")));
    assertEquals("first", await(map.remove(one)));

    nodes.keys(store).put("maps/m/j" + one.encode(), "sold");
    assertEquals("old", await(map.replace(one, "new")));
    assertEquals(Map.of(one, "new"), await(map.entries()));
    assertEquals("new", await(map.remove(one)));
    assertEquals(0, await(map.size()));

    Map<JsonObject, String> sync = node.manager().getSyncMap("m");
    sync.put(other, "first");
    assertEquals("first", sync.get(one));
  }

  private record Order(int number) implements Serializable {}

  @Test
  void onlyPlainAndAllowedClassesAreDeserialized(Metastore store) {
    AsyncMap<String, Object> map = await(nodes.start(store).vertx().sharedData().getAsyncMap("m"));
    Object plain = new HashMap<>(Map.of(UUID.randomUUID(), List.of(BigDecimal.TEN, Instant.EPOCH)));
    await(map.put("plain", plain));
    await(map.put("own", new ArrayList<>(List.of(new Order(1)))));

    assertEquals(plain, await(map.get("plain")));
    String refusal = String.valueOf(failure(map.get("own")).getMessage());
    assertTrue(refusal.contains("$Order is not allowed"), refusal);
  }

  @Test
  void unreadableEntryFailsItsReadAndCanBeReplaced(Metastore store) {
    AsyncMap<String, String> map = await(nodes.start(store).vertx().sharedData().getAsyncMap("m"));
    String otherClass = "c\0\0\0\20java.lang.Object";
    for (String value : List.of("", "foreign", "o", "c\0\0\0\1x", otherClass)) {
      nodes.keys(store).put(Bytes.of("maps/m/skey"), Bytes.of(value));
      assertInstanceOf(IllegalStateException.class, failure(map.get("key")));
    }
    await(map.put("key", "readable"));
    assertEquals("readable", await(map.get("key")));
  }

  @Test
  void synchronousMapRefusesNull(Metastore store) {
    Map<String, String> map = nodes.start(store).manager().getSyncMap("m");
    assertThrows(NullPointerException.class, () -> map.put("key", null));
    assertThrows(NullPointerException.class, () -> map.put(null, "value"));
    assertEquals(0, map.size());
  }

  @Test
  void burstOfIncrementsGetsEachNumberOnce(Metastore store) {
    List<Future<Long>> increments = new ArrayList<>();
    for (Node node : List.of(nodes.start(store), nodes.start(store))) {
      Counter counter = await(node.vertx().sharedData().getCounter("counter"));
      Stream.generate(counter::incrementAndGet).limit(50).forEach(increments::add);
    }
    assertEquals(100, increments.stream().map(TestNodes::await).distinct().count());
  }
}
