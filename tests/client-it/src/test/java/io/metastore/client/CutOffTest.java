package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Election;
import io.metastore.api.InstanceRegistry;
import io.metastore.api.Keys;
import io.metastore.api.Lock;
import io.metastore.api.Metastore;
import io.metastore.api.PrefixCache;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.Link;
import io.metastore.testkit.network.LinkFault;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Test of the recipes of a client whose connection falls silent for longer than the TTL. */
@Tag("long")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class CutOffTest {
  private static final Duration TTL = Duration.ofSeconds(2);

  private static InetSocketAddress local(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  @Test
  void clientKnowsOfItsLossesInTimeAndRecovers() throws Exception {
    try (Metastore server = Patient.openServer();
        Link link = Link.open(local(0), local(server.endpoints().getFirst().getPort()));
        Metastore client = Patient.to("http://127.0.0.1:" + link.address().getPort()).connect();
        PrefixCache cache = Await.answer("a cache", () -> client.cache(Keys.prefix("/c/"), TTL));
        InstanceRegistry.Registration me =
            Await.answer("an id", () -> client.registry("/all").withTtl(TTL).register("me", "x"));
        Election.Leadership leadership =
            Await.answer("a victory", () -> client.election("/e").withTtl(TTL).campaign("me"));
        Lock.Held held = Await.answer("a lock", () -> client.lock("/l").withTtl(TTL).acquire())) {
      RecordedChanges changes = RecordedChanges.of(cache, "/c/");
      CountDownLatch told = new CountDownLatch(1);
      leadership.onLost(told::countDown);
      link.setFault(new LinkFault.Silence());
      long revision = server.put("/c/a", "1").revision();

      try (Lock.Held next = server.lock("/l").acquire()) {
        assertFalse(held.isHeld(), "two holders");
        assertTrue(next.fencingToken() > held.fencingToken());
      }
      told.await();
      changes.await("out of touch");
      Await.until("out of touch", () -> !cache.isInTouch());
      Await.until("the instance is gone", () -> server.registry("/all").instances().isEmpty());

      link.setFault(new LinkFault.None());
      changes.await("in touch");
      assertTrue(cache.awaitRevision(revision, Duration.ofMinutes(2)));
      assertEquals("1", cache.get("/c/a").orElseThrow().valueText());
      Await.until(
          "the instance is back",
          () -> me.isRegistered() && server.registry("/all").instances().equals(Map.of("me", "x")));
      assertFalse(held.isHeld() || leadership.isLeading(), "a loss is final");
    }
  }
}
