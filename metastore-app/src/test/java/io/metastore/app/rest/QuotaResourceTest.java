package io.metastore.app.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Quotas over HTTP, in the metrics and in the audit log. */
final class QuotaResourceTest {
  @TempDir private static Path folder;
  private static RestServer server;

  @BeforeAll
  static void start() throws Exception {
    String log = folder.resolve("audit.log").toString();
    server = new RestServer(folder.resolve("data"), Map.of("audit-log", List.of(log)));
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static void expect(int status, String text, RestServer.Answer answer) {
    assertEquals(status, answer.status(), answer::text);
    assertTrue(answer.text().replace('"', '\'').contains(text), answer::text);
  }

  private static String auditLog() {
    try {
      return Files.readString(folder.resolve("audit.log")).replace('"', '\'');
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void aRefusalHasAStatusThatClientsDoNotRetry() throws Exception {
    expect(200, "'keys_max':1", server.sendText("POST", "/quotas/app/", "keys=1"));
    expect(204, "", server.sendText("PUT", "/kv/app/a", "1"));
    expect(507, "quota exceeded: the prefix", server.sendText("PUT", "/kv/app/b", "1"));
    expect(201, "", server.send("POST", "/leases?ttl=600&id=a1"));
    expect(507, "quota exceeded", server.send("POST", "/locks/app/lock?lease=a1"));
    expect(200, "app/ uses 100 % of its quota of keys", server.send("GET", "/cluster"));
    expect(200, "'health':'healthy'", server.send("GET", "/cluster"));
  }

  @Test
  void prefixesOfAnyBytesHaveGaugesOfTheirOwn() throws Exception {
    // Lenient decoding would give the first two the same label, and bare escapes the last two.
    for (String prefix : List.of("%fe", "%ff", "%5cxff")) {
      expect(200, "'bytes_max':2048", server.send("POST", "/quotas/" + prefix + "?bytes=2k"));
    }
    expect(204, "", server.sendText("PUT", "/kv/%ff", "12"));
    expect(200, "'prefix_base64':'/w==','bytes':35,", server.send("GET", "/quotas"));

    RestServer.Answer metrics = server.send("GET", "/metrics");
    expect(200, "metastore_quota_used_bytes{prefix='\\\\xff'} 35.0", metrics);
    expect(200, "metastore_quota_used_keys{prefix='\\\\xff'} 1.0", metrics);
    expect(200, "metastore_quota_limit_bytes{prefix='\\\\xfe'} 2048.0", metrics);
    expect(200, "metastore_quota_used_bytes{prefix='\\\\\\\\xff'} 0.0", metrics);
    assertFalse(metrics.text().contains("metastore_quota_limit_keys{prefix=\"\\"));

    expect(204, "", server.send("DELETE", "/quotas/%fe"));
    assertFalse(server.send("GET", "/metrics").text().contains("xfe"));
  }

  @Test
  void strangersLearnNoPrefixAndNoExactSize(@TempDir Path data) throws Exception {
    try (RestServer guarded = new RestServer(data, Map.of("bcrypt-cost", List.of("4")))) {
      expect(200, "", guarded.send("POST", "/quotas/acme/?bytes=2000"));
      expect(200, "", guarded.send("POST", "/quotas/acme-idle/?bytes=1MiB&keys=4"));
      expect(204, "", guarded.sendText("PUT", "/kv/acme/k", "x".repeat(1679)));
      expect(200, "used_bytes{prefix='acme/'} 1717.0", guarded.send("GET", "/metrics"));
      String root = "{\"name\":\"root\",\"password\":\"secret\"}";
      expect(200, "", guarded.sendText("POST", "/v3/auth/user/add", root));
      expect(
          200,
          "",
          guarded.sendText("POST", "/v3/auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}"));
      expect(200, "", guarded.sendText("POST", "/v3/auth/enable", "{}"));

      assertEquals(
          List.of("limit_bytes 2000.0", "limit_keys 4.0", "used_bytes 1700.0", "used_keys 0.0"),
          guarded
              .send("GET", "/metrics")
              .text()
              .lines()
              .filter(line -> line.startsWith("metastore_quota_"))
              .map(line -> line.substring("metastore_quota_".length()))
              .toList());
      for (String page :
          "metrics debug/vars health?explain=true readyz?verbose livez?verbose version cluster events quotas"
              .split(" ", -1)) {
        assertFalse(guarded.send("GET", "/" + page).text().contains("acme"), page);
      }
      assertFalse(guarded.sendText("POST", "/v3/maintenance/status", "{}").text().contains("acme"));
    }
  }

  @Test
  void changesAreInTheAuditLog() throws Exception {
    expect(200, "", server.send("POST", "/quotas/seen/?bytes=1MiB&keys=7"));
    expect(200, "", server.send("GET", "/quotas"));
    expect(204, "", server.send("DELETE", "/quotas/seen/"));

    Await.until(
        "the removal", () -> auditLog().contains("'QuotaRemove','key':'seen/','outcome':'ok'"));
    String set = "'QuotaSet','key':'seen/','outcome':'ok','bytes_max':1048576,'keys_max':7";
    assertTrue(auditLog().contains(set), QuotaResourceTest::auditLog);
    assertFalse(auditLog().contains("List"));
  }
}
