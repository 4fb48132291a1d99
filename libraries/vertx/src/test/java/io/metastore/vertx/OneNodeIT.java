package io.metastore.vertx;

import static io.metastore.vertx.TestNodes.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Bytes;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.junit.MetastoreTest;
import io.metastore.vertx.TestNodes.Node;
import io.vertx.core.CompositeFuture;
import io.vertx.core.Future;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.Counter;
import io.vertx.core.shareddata.SharedData;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a node decides by itself: the order of its calls, and its local consumers. */
@Tag("examples")
@MetastoreTest
final class OneNodeIT {
  private static final int ROUNDS = 20;

  @AutoClose private final TestNodes nodes = new TestNodes();

  @Test
  void callsOfAMapKeepTheirOrder(Metastore store) {
    SharedData data = nodes.start(store).vertx().sharedData();
    AsyncMap<String, String> map = await(data.getAsyncMap("m"));
    AsyncMap<String, String> same = await(data.getAsyncMap("m"));
    for (int i = 0; i < ROUNDS; i++) {
      map.put("a", "first", 600_000);
      var read = same.get("a");
      var removed = same.remove("a");
      map.put("b", "cleared", 600_000);
      same.clear();
      map.put("c", "kept", 600_000);
      Future<Set<String>> keys = same.keys();
      map.clear();
      assertNull(await(map.get("c")));
      assertEquals("first", await(read));
      assertEquals("first", await(removed));
      assertEquals(Set.of("c"), await(keys));
    }
  }

  @Test
  void callsOfACounterKeepTheirOrder(Metastore store) {
    Counter counter = await(nodes.start(store).vertx().sharedData().getCounter("c"));
    for (int i = 0; i < ROUNDS; i++) {
      List<Future<?>> calls =
          List.of(
              counter.incrementAndGet(),
              counter.addAndGet(2),
              counter.get(),
              counter.compareAndSet(3, 0));
      assertEquals(List.of(1L, 3L, 3L, true), await(Future.all(calls)).list());
    }
  }

  @Test
  void localConsumerIsNotStoredAndCountsAtOnce(Metastore store) {
    Node own = nodes.start(store);
    Node other = nodes.start(store);
    other.answer("a");
    assertEquals(other.id(), own.ask("a"));

    MessageConsumer<Object> local =
        own.vertx().eventBus().localConsumer("a", message -> message.reply("local"));
    await(local.completion());

    assertEquals(1, nodes.keys(store).range(Range.of(Keys.prefix(KeyLayout.CONSUMERS))).count());
    assertEquals(Set.of("local", other.id()), answers(own));
    assertEquals(Set.of(other.id()), answers(other));
    await(local.unregister());
    assertEquals(Set.of(other.id()), answers(own));
  }

  /** Asks several times, because each update of the consumers begins their turns anew. */
  private static Set<Object> answers(Node node) {
    return Set.copyOf(List.of(node.ask("a"), node.ask("a"), node.ask("a"), node.ask("a")));
  }

  @Test
  void callsOnOneKeyShareWritesAndKeepTheirResults(Metastore store) {
    AsyncMap<String, Integer> map = await(nodes.start(store).vertx().sharedData().getAsyncMap("m"));
    long before = store.status().revision();
    List<CompositeFuture> rounds = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      rounds.add(
          Future.all(
              List.of(
                  map.put("k", 1),
                  map.putIfAbsent("k", 9),
                  map.replace("k", 2),
                  map.replaceIfPresent("k", 1, 9),
                  map.replaceIfPresent("k", 2, 3),
                  map.removeIfPresent("k", 2),
                  map.put("k", 9, -1).map("stored").otherwise("refused"),
                  map.remove("k"),
                  map.replace("k", 9),
                  map.putIfAbsent("k", 4),
                  map.get("k"),
                  map.removeIfPresent("k", 4),
                  map.put("k", i))));
    }
    for (CompositeFuture round : rounds) {
      assertEquals(
          "[null, 1, 1, false, true, false, refused, 3, null, null, 4, true, null]",
          await(round).list().toString());
    }
    assertEquals(99, await(map.get("k")));
    assertTrue(store.status().revision() - before < 350, "700 changes share their writes");
  }

  @Test
  void batchThatLosesARaceIsComputedAgain(Metastore store) {
    StoredMap<String, String> map = new StoredMap<>(store, "/race/", "m");
    Bytes key = ValueCodec.encode("k");
    CompletableFuture<Optional<String>> former = new CompletableFuture<>();
    KeyBatch<String> batch =
        new KeyBatch<>(
            map,
            key,
            new KeyBatch.Call<>(m -> m.putIfAbsent(key, ValueCodec.encode("own"), 0), former));
    assertTrue(
        batch.tryAdd(
            new KeyBatch.Call<>(
                draft -> map.put(key, ValueCodec.encode("rival"), 0), new CompletableFuture<>())));
    batch.run();
    assertEquals(Optional.of("rival"), former.join());
  }
}
