package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Election;
import io.metastore.api.Metastore;
import io.metastore.api.Put;
import io.metastore.api.Watch;
import io.metastore.api.WatchOptions;
import io.metastore.api.WatchOutcome;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.recipe.RecipeStore;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

/** Tests of elections on a store whose calls fail now and then. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ElectionTest {
  private static final long SOON_SECONDS = 60;
  private static final String NAME = "/leader";

  private Metastore store;
  // True when the next range must fail.
  private final AtomicBoolean rangeFails = new AtomicBoolean();
  // Replaces the next call of watch, if present.
  private final AtomicReference<Optional<Function<WatchOptions, Watch>>> nextWatch =
      new AtomicReference<>(Optional.empty());

  @BeforeEach
  void open() {
    store = Patient.inMemory().open();
  }

  @AfterEach
  void close() {
    store.close();
  }

  /** Returns the store behind a proxy that adds the failures. */
  private Metastore flaky() {
    return (Metastore)
        Proxy.newProxyInstance(
            Metastore.class.getClassLoader(),
            new Class<?>[] {RecipeStore.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("range") && rangeFails.getAndSet(false)) {
                throw new UnavailableException(ErrorCode.NO_LEADER, "not now");
              }
              if (method.isDefault() && !method.getName().equals("get")) {
                return InvocationHandler.invokeDefault(proxy, method, arguments);
              }
              if (method.getName().equals("watch")
                  && arguments[0] instanceof WatchOptions options) {
                return nextWatch.getAndSet(Optional.empty()).orElse(store::watch).apply(options);
              }
              try {
                return method.invoke(store, arguments);
              } catch (InvocationTargetException e) {
                throw e.getTargetException();
              }
            });
  }

  /** Returns the result of a call on another thread; fails if the call does not return soon. */
  private static <T> T soon(Supplier<T> call) throws Exception {
    CompletableFuture<T> result = new CompletableFuture<>();
    Thread thread =
        Thread.ofVirtual()
            .start(
                () -> {
                  try {
                    result.complete(call.get());
                  } catch (RuntimeException e) {
                    result.completeExceptionally(e);
                  }
                });
    try {
      return result.get(SOON_SECONDS, TimeUnit.SECONDS);
    } finally {
      thread.interrupt();
    }
  }

  private void stand(String value) {
    long lease = store.leases().isEmpty() ? store.grantLease(1, Duration.ofHours(1)) : 1;
    store.put(Put.of(NAME + "/1", value).withLease(lease));
  }

  @Test
  void leaderChangeIsNotLostWhenARangeFails() throws Exception {
    try (Election.Leaders leaders = flaky().election(NAME).observe()) {
      stand("one");
      rangeFails.set(true);
      assertThrows(UnavailableException.class, leaders::hasNext);
      assertEquals("one", soon(leaders::next).valueText());
    }
  }

  @Test
  void observationContinuesAfterACompaction() throws Exception {
    stand("zero");
    stand("one");
    store.compact(store.status().revision());
    nextWatch.set(Optional.of(options -> store.watch(options.from(1))));
    try (Election.Leaders leaders = flaky().election(NAME).observe()) {
      assertEquals("one", leaders.next().valueText());
      rangeFails.set(true);
      assertThrows(UnavailableException.class, leaders::hasNext);
      stand("two");
      assertEquals("two", soon(leaders::next).valueText());
      stand("three");
      assertEquals("three", soon(leaders::next).valueText());
    }
  }

  @Test
  void closedObservationHasNoMoreLeaders() {
    Election.Leaders leaders = store.election(NAME).observe();
    leaders.close();
    assertFalse(leaders.hasNext());
  }

  @Test
  void refusedWatchReportsItsCause() {
    MetastoreException cause = MetastoreException.of(ErrorCode.PERMISSION_DENIED);
    nextWatch.set(Optional.of(options -> endedWatch(new WatchOutcome.Failed(cause))));
    try (Election.Leaders leaders = flaky().election(NAME).observe()) {
      for (Executable call : List.<Executable>of(leaders::hasNext, leaders::next)) {
        RefusedException thrown = assertThrows(RefusedException.class, call);
        assertEquals(cause.code(), thrown.code());
        assertTrue(Arrays.toString(thrown.getStackTrace()).contains("Succession.hasNext"));
      }
    }
  }

  private static Watch endedWatch(WatchOutcome outcome) {
    return (Watch)
        Proxy.newProxyInstance(
            Watch.class.getClassLoader(),
            new Class<?>[] {Watch.class},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "hasNext" -> false;
                  case "outcome" -> Optional.of(outcome);
                  default -> null;
                });
  }
}
