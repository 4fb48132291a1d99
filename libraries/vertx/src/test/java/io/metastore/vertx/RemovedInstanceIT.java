package io.metastore.vertx;

import static io.metastore.vertx.TestNodes.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.api.AutoCluster;
import io.metastore.api.EmbeddedSetup;
import io.metastore.api.Metastore;
import io.metastore.api.OpenOptions;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node whose store is removed from a cluster with automatic membership, and joins again. */
@Tag("vertx")
final class RemovedInstanceIT {
  @Test
  void nodeKeepsItsConsumersAndSeesLaterChanges() {
    List<String> addresses =
        List.of("127.0.0.1:" + FreePorts.next(), "127.0.0.1:" + FreePorts.next());
    EmbeddedSetup setup =
        EmbeddedSetup.of(OpenOptions.inMemory().withRequestTimeout(TestNodes.LONG))
            .inCluster(AutoCluster.of("token", addresses).withFounders(1));
    try (Metastore staying = setup.open();
        Metastore removed = setup.open();
        TestNodes nodes = new TestNodes()) {
      TestNodes.Node returning = nodes.start(removed);
      returning.answer("before");
      long former = removed.status().member().id();
      Await.answer(
          "the removal",
          () -> {
            if (staying.admin().members().stream().anyMatch(member -> member.id() == former)) {
              staying.admin().removeMember(former);
            }
            return former;
          });
      Await.until(
          "a new member", () -> Await.answer("a status", removed::status).member().id() != former);

      TestNodes.Node later = nodes.start(staying);
      Await.until("the new node", () -> returning.manager().getNodes().contains(later.id()));
      returning.answer("after");
      assertEquals(returning.id(), later.ask("before"));
      assertEquals(returning.id(), later.ask("after"));
      await(returning.vertx().sharedData().getLockWithTimeout("lock", TestNodes.LONG.toMillis()));
    }
  }
}
