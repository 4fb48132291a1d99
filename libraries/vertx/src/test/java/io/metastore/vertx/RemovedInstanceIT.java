package io.metastore.vertx;

import static io.metastore.vertx.TestNodes.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.AutoCluster;
import io.metastore.api.EmbeddedSetup;
import io.metastore.api.Metastore;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node whose store is removed from a cluster with automatic membership, and joins again. */
@Tag("examples")
final class RemovedInstanceIT {
  @Test
  void nodeKeepsItsConsumersAndSeesLaterChanges() {
    List<String> addresses =
        List.of("127.0.0.1:" + FreePorts.next(), "127.0.0.1:" + FreePorts.next());
    EmbeddedSetup setup =
        Metastore.inMemory()
            .withRequestTimeout(TestNodes.LONG)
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

  @Test
  void nodeWhoseStoreStopsForGoodIsNotActive() {
    URI own = URI.create("http://127.0.0.1:" + FreePorts.next());
    URI second = URI.create("http://127.0.0.1:" + FreePorts.next());
    try (Metastore store = Metastore.inMemory().asMember("a", own, "t").open();
        Metastore other = Metastore.inMemory().asMember("b", second, "t").joining(own).open();
        TestNodes nodes = new TestNodes()) {
      TestNodes.Node node = nodes.start(store);
      assertTrue(node.manager().isActive());

      Await.until(
          "two voters",
          () ->
              Await.answer("members", other.admin()::members).stream()
                      .filter(member -> !member.learner())
                      .count()
                  == 2);
      long id = store.status().member().id();
      Await.answer(
          "the removal",
          () -> {
            if (other.admin().members().size() > 1) {
              other.admin().removeMember(id);
            }
            return id;
          });

      Await.until("the end", () -> store.failure().isPresent());
      assertFalse(node.manager().isActive());
    }
  }
}
