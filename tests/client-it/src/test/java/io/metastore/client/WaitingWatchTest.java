package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metastore.api.EmbeddedSetup;
import io.metastore.api.Keys;
import io.metastore.api.ListeningWatch;
import io.metastore.api.Metastore;
import io.metastore.api.Watch;
import io.metastore.api.WatchOptions;
import io.metastore.api.error.UnavailableException;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Test of a program that starts its watches before its store. */
@Tag("long")
final class WaitingWatchTest {
  @Test
  void watchesBeginWhenTheStoreIsAvailable() {
    int port = FreePorts.next();
    Duration patience = Duration.ofMinutes(2);
    WatchOptions all = WatchOptions.of(Keys.all());
    EmbeddedSetup server =
        Metastore.inMemory()
            .withRequestTimeout(patience)
            .servingClients(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    try (Metastore client =
            Metastore.remote("http://127.0.0.1:" + port)
                .connect()
                .withTimeout(Duration.ofMillis(50));
        Watch watch = client.namespace("/app/").watchWhenAvailable(all);
        ListeningWatch listening = client.watchWhenAvailable(all, event -> {})) {
      assertThrows(UnavailableException.class, () -> client.watch(all));
      assertEquals(0, watch.revision());
      try (Metastore store = server.open()) {
        Await.until("both watches begin", () -> watch.revision() > 0 && listening.revision() > 0);
        long revision = store.put("/app/k", "v").revision();
        assertEquals("k", watch.poll(patience).orElseThrow().key().utf8());
        Await.until("the listener gets the change", () -> listening.revision() == revision);
      }
    }
  }
}
