package io.metastore.app.cli;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.app.config.ServerConfig;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class BannerTest {
  private static String banner(Map<String, List<String>> flags) throws Exception {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Banner.print(
        ServerConfig.of(flags, Map.of()),
        false,
        new PrintStream(out, true, StandardCharsets.UTF_8));
    return out.toString(StandardCharsets.UTF_8);
  }

  private static void assertContains(String text, String part) {
    assertTrue(text.contains(part), text);
  }

  @Test
  void namesTheAddressesThatServeHttp() throws Exception {
    assertContains(
        banner(Map.of()),
        "clients  http://127.0.0.1:2379  (etcd v3 API over gRPC; HTTP: /health, /metrics, ...)");
    assertContains(
        banner(Map.of("listen-client-http-urls", List.of("http://127.0.0.1:2381"))),
        """
          clients  http://127.0.0.1:2379  (etcd v3 API over gRPC)
          http     http://127.0.0.1:2381  (HTTP: /health, /metrics, ...)
        """);
  }
}
