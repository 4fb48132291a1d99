package io.metastore.vertx;

import static io.metastore.vertx.TestNodes.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metastore.api.Metastore;
import io.metastore.api.error.MetastoreException;
import io.metastore.support.Incompressible;
import io.metastore.testkit.Await;
import io.vertx.core.Promise;
import io.vertx.core.VertxOptions;
import io.vertx.core.spi.cluster.RegistrationInfo;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node that starts while the store refuses puts. */
@Tag("examples")
final class FullStoreIT {
  private static final int QUOTA_BYTES = 1 << 20;

  @Test
  void aNewNodeStartsAndIsReachedWhenThereIsSpace() {
    try (Metastore store = Metastore.inMemory().withQuota(QUOTA_BYTES).open();
        TestNodes nodes = new TestNodes()) {
      TestNodes.Node old = nodes.start(store);
      Promise<Object> received = Promise.promise();
      await(
          old.vertx()
              .eventBus()
              .consumer("old", got -> received.complete(got.body()))
              .completion());
      String large = Incompressible.text(QUOTA_BYTES);
      assertThrows(MetastoreException.class, () -> store.put("large", large));

      TestNodes.Node added =
          nodes.start(store, TestNodes.LONG, new VertxOptions().setHAEnabled(true));
      added.answer("added");
      assertEquals(added.id(), added.ask("added"));
      added.vertx().eventBus().send("old", "hello");
      assertEquals("hello", await(received.future()));
      assertEquals(List.of(old.id()), old.manager().getNodes());

      store.admin().alarms().forEach(store.admin()::disarm);
      Await.until("two nodes", () -> old.manager().getNodes().contains(added.id()));
      assertEquals(added.id(), old.ask("added"));
      Await.until(
          "its entry for failovers",
          () -> old.manager().getSyncMap("__vertx.haInfo").containsKey(added.id()));
      Promise<List<RegistrationInfo>> consumers = Promise.promise();
      added.manager().getRegistrations("added", consumers);
      assertEquals(1, await(consumers.future()).size());
    }
  }
}
