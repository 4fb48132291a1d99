package io.metastore.spring.actuate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metastore.api.Codec;
import io.metastore.api.Metastore;
import io.metastore.api.TypedKeys;
import io.metastore.api.WorkQueue;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class CallTimersIT {
  @Test
  void transactionsTypedKeysAndQueuesAreTimedOnceEach() throws Exception {
    CallTimers timers = new CallTimers();
    MeterRegistry meters = new SimpleMeterRegistry();
    try (Metastore store =
        timers.decorate(Metastore.inMemory().withRequestTimeout(Duration.ofMinutes(2)).open())) {
      timers.bindTo(meters);
      TypedKeys<Long> numbers = store.namespace("/app/").typed("numbers/", Codec.DECIMAL);
      store.transactWithoutResult(
          tx -> {
            if (tx.get(numbers, "a").isEmpty()) {
              CompletableFuture.runAsync(() -> numbers.put("a", 1L)).join();
            }
            tx.put(numbers, "a", 2L);
          });
      assertEquals(3, numbers.update("a", old -> old.orElseThrow() + 1));
      assertEquals(3, numbers.get("a").orElseThrow());
      assertThrows(NumberFormatException.class, () -> store.transact(tx -> Long.parseLong("x")));
      WorkQueue<String> queue = store.queue("/jobs", Codec.TEXT);
      queue.offer("job");
      queue.take().acknowledge();
    }
    assertEquals(
        Map.of(
            "transact success", 1L,
            "transact error", 1L,
            "put success", 1L,
            "update success", 1L,
            "get success", 1L,
            "offer success", 1L,
            "acknowledge success", 1L),
        meters.get("metastore.calls").timers().stream()
            .collect(
                Collectors.toMap(
                    timer ->
                        timer.getId().getTag("operation") + " " + timer.getId().getTag("outcome"),
                    Timer::count)));
    assertEquals(5, meters.get("metastore.transaction.runs").counter().count());
    assertEquals(1, meters.get("metastore.transaction.conflicts").counter().count());
  }
}
