package io.metastore.app.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.app.port.Http2Client;
import io.metastore.testkit.network.FreePorts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Test that the ports of a server with default settings keep web pages out. */
final class ForeignPagesTest {
  @TempDir private Path folder;

  private static int status(int port, String path, String name, String value) throws Exception {
    try (Http2Client.Call call =
        Http2Client.connect(port).get(path, "user-agent", "Mozilla/5.0", name, value)) {
      return call.status();
    }
  }

  @Test
  void onlyTheOwnOriginIsServed() throws Exception {
    int metrics = FreePorts.next();
    Map<String, List<String>> settings =
        Map.of(
            "listen-metrics-urls", List.of("http://127.0.0.1:" + metrics),
            "advertise-client-urls", List.of("http://own.example:2379,http://app_store_1:2379"));
    try (RestServer server = new RestServer(folder, settings)) {
      server.sendText("PUT", "/kv/a", "secret");
      for (var door : Map.of(server.address().getPort(), "/kv/a", metrics, "/metrics").entrySet()) {
        int port = door.getKey();
        String path = door.getValue();
        assertEquals(403, status(port, path, "origin", "http://page.example"), path);
        assertEquals(421, status(port, path, ":authority", "page.example"), path);
        assertEquals(200, status(port, path, ":authority", "own.example:2379"), path);
        assertEquals(200, status(port, path, ":authority", "app_store_1:2379"), path);
      }
    }
  }
}
