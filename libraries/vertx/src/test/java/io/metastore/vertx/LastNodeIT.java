package io.metastore.vertx;

import static io.metastore.vertx.TestNodes.await;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metastore.api.Metastore;
import io.metastore.junit.TestStore;
import io.vertx.core.VertxOptions;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node whose store has lost its quorum. */
@Tag("examples")
final class LastNodeIT {
  @Test
  void closesWithoutWaitingForTheTimeoutOfACall() {
    try (TestStore cluster = TestStore.open(2, "memory");
        TestNodes nodes = new TestNodes()) {
      Duration never = Duration.ofHours(1);
      Metastore store = cluster.members().getFirst().store().withTimeout(never);
      TestNodes.Node last = nodes.start(store, never, new VertxOptions());
      last.answer("address");
      await(last.vertx().sharedData().getLockWithTimeout("lock", never.toMillis()));
      var consumer = last.vertx().eventBus().consumer("other", message -> {});
      await(consumer.completion());
      cluster.members().getLast().stop();

      // Until the close, a call has its whole timeout.
      var removal = consumer.unregister().toCompletionStage().toCompletableFuture();
      assertThrows(TimeoutException.class, () -> removal.get(7, TimeUnit.SECONDS));
      await(last.vertx().close());
    }
  }
}
