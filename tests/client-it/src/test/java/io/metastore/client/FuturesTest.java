package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.AsyncMetastore;
import io.metastore.api.Compare;
import io.metastore.api.Delete;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Put;
import io.metastore.api.Range;
import io.metastore.api.Txn;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.host.RecipeSlot;
import io.metastore.api.recipe.RecipeStore;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import io.metastore.testkit.network.Link;
import io.metastore.testkit.network.LinkFault;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of the guarantees of {@link AsyncMetastore}. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class FuturesTest {
  /** Longer than the timeout of a test. */
  private static final Duration ENDLESS = Duration.ofMinutes(10);

  private static Metastore server;
  private static Metastore connected;

  @BeforeAll
  static void open() {
    server = Patient.openServer();
    connected = Patient.connect(server);
  }

  @AfterAll
  static void close() {
    connected.close();
    server.close();
  }

  private static Metastore connect(int port) {
    return Patient.to("http://127.0.0.1:" + port).withRequestTimeout(ENDLESS).connect();
  }

  private static ErrorCode failure(CompletableFuture<?> call) {
    Throwable cause = assertThrows(CompletionException.class, call::join).getCause();
    return assertInstanceOf(MetastoreException.class, cause).code();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void futuresHaveTheResultsAndErrorsOfTheBlockingCalls(boolean remote) {
    AsyncMetastore async = (remote ? connected : server).async();
    long revision = async.put("/f/a", "1").join().revision();
    assertEquals("1", async.get("/f/a").join().orElseThrow().valueText());
    Txn create = Txn.when(Compare.missing("/f/b")).then(Put.of("/f/b", "2"));
    assertTrue(async.txn(create).join().succeeded());
    Range all = Range.of(Keys.prefix("/f/"));
    assertEquals(server.range(all), async.range(all).join());
    assertEquals(ErrorCode.FUTURE_REV, failure(async.range(all.at(revision + 1000))));
    assertTrue(async.delete("/f/a").join());
    assertFalse(async.delete("/f/a").join());
    assertEquals(1, async.delete(Delete.of(Keys.prefix("/f/"))).join().deleted());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void dependentStageRunsOnAThreadOfItsOwnAndMayBlock(boolean remote) {
    Metastore store = remote ? connected : server;
    Thread caller = Thread.currentThread();
    // A stage that is added to a completed future runs on the caller's thread.
    Await.until(
        "a stage is added in time",
        () ->
            store
                .async()
                .put("/stage", "1")
                .thenApply(
                    put -> {
                      Thread own = Thread.currentThread();
                      assertTrue(
                          own.equals(caller) || own.getName().equals("metastore/call"),
                          own::toString);
                      // This would never return on the apply thread or on the event loop.
                      store.put("/stage", "2");
                      return !own.equals(caller);
                    })
                .join());
  }

  @Test
  void callsReturnWithoutAConnectionAndFailAtTheClose() {
    Metastore store = connect(FreePorts.next());
    assertEquals(
        ErrorCode.TIMEOUT, failure(store.withTimeout(Duration.ofMillis(50)).async().get("/a")));
    List<CompletableFuture<?>> calls =
        List.of(store.async().get("/a"), store.async().put("/a", "1"), store.async().delete("/a"));
    assertFalse(calls.stream().anyMatch(CompletableFuture::isDone));
    store.close();
    calls.forEach(call -> assertEquals(ErrorCode.STOPPED, failure(call)));
    assertEquals(ErrorCode.STOPPED, failure(store.async().get("/a")));
  }

  @Test
  void closeOfAnEmbeddedStoreCompletesTheCallsInFlight() {
    Metastore store = Patient.inMemory().withRequestTimeout(ENDLESS).open();
    List<CompletableFuture<?>> calls =
        Stream.<CompletableFuture<?>>generate(() -> store.async().put("/a", "1"))
            .limit(500)
            .toList();
    store.close();
    for (CompletableFuture<?> call : calls) {
      assertTrue(call.handle((put, e) -> put != null || e instanceof MetastoreException).join());
    }
  }

  @Test
  void cancelledWriteIsStillExecuted() throws Exception {
    URI url = server.endpoints().getFirst();
    try (Link link =
            Link.open(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                new InetSocketAddress(url.getHost(), url.getPort()));
        Metastore store = connect(link.address().getPort())) {
      link.setFault(new LinkFault.Silence());
      CompletableFuture<?> put = store.async().put("/cancelled", "1");
      assertTrue(put.cancel(true));
      link.setFault(new LinkFault.None());
      Await.until("the write arrives", () -> store.async().get("/cancelled").join().isPresent());
      assertTrue(put.isCancelled());
    }
  }

  @Test
  void callAboveTheLimitFailsAtOnceUntilOthersHaveEnded() {
    CompletableFuture<Boolean> answer = new CompletableFuture<>();
    InvocationHandler hanging =
        (store, method, arguments) ->
            switch (method.getName()) {
              case "async" -> InvocationHandler.invokeDefault(store, method, arguments);
              case "recipeSlot" -> new RecipeSlot(time -> new CompletableFuture<>());
              default -> answer.join();
            };
    Class<?>[] type = {RecipeStore.class};
    AsyncMetastore async =
        ((Metastore) Proxy.newProxyInstance(Metastore.class.getClassLoader(), type, hanging))
            .async();
    List<CompletableFuture<Boolean>> calls =
        Stream.generate(() -> async.delete("/a")).limit(AsyncMetastore.IN_FLIGHT_MAX).toList();
    CompletableFuture<Boolean> refused = async.delete("/a");
    answer.complete(true);
    assertEquals(ErrorCode.REQUEST_TOO_MANY_REQUESTS, failure(refused));
    calls.forEach(call -> assertTrue(call.join()));
    assertTrue(async.delete("/a").join());
  }
}
