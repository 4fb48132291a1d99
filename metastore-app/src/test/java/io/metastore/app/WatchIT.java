package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Test of a watch with jetcd on a server that restarts. */
final class WatchIT {
  private static final long DEADLINE_SECONDS = 300;

  @TempDir private Path folder;

  @Test
  void jetcdGoesOnBehindARestart() throws Exception {
    ByteSequence key = ByteSequence.from("a", StandardCharsets.UTF_8);
    BlockingQueue<WatchEvent> events = new LinkedBlockingQueue<>();
    int port;
    try (ServerProcess server = ServerProcess.start(folder)) {
      port = Integer.parseInt(server.endpoint().substring("127.0.0.1:".length()));
      Client client = Client.builder().endpoints("http://" + server.endpoint()).build();
      try (Watch.Watcher watcher =
          client
              .getWatchClient()
              .watch(
                  key,
                  // From the first revision, because the put below may happen before the watch
                  // exists.
                  WatchOption.builder().withRevision(1).withPrevKV(true).build(),
                  response -> events.addAll(response.getEvents()))) {
        put(client, key, "1");
        assertEquals("1", next(events).getKeyValue().getValue().toString());
        server.terminate();
        assertEquals(0, server.exitCode());
        try (ServerProcess again = ServerProcess.launch(folder, port, Map.of())) {
          put(client, key, "2");
          WatchEvent event = next(events);
          assertEquals("2", event.getKeyValue().getValue().toString());
          assertEquals("1", event.getPrevKV().getValue().toString());
          assertTrue(events.isEmpty());
          assertFalse(watcher.isClosed());
          again.terminate();
        }
      } finally {
        client.close();
      }
    }
  }

  private static void put(Client client, ByteSequence key, String value) throws Exception {
    client
        .getKVClient()
        .put(key, ByteSequence.from(value, StandardCharsets.UTF_8))
        .get(DEADLINE_SECONDS, TimeUnit.SECONDS);
  }

  private static WatchEvent next(BlockingQueue<WatchEvent> events) throws Exception {
    WatchEvent event = events.poll(DEADLINE_SECONDS, TimeUnit.SECONDS);
    assertTrue(event != null, "no event came");
    return event;
  }
}
