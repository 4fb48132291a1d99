package io.metastore.app.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.app.TestServer;
import io.metastore.app.rest.RestServer.Answer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Comparison of the OpenAPI document with a running server: each documented path, status and header
 * occurs, and nothing else does.
 */
final class OpenApiTest {
  /** Headers of HTTP itself, which the document does not repeat. */
  private static final Set<String> GENERAL =
      Set.of(
          "cache-control",
          "connection",
          "content-length",
          "content-type",
          "date",
          "transfer-encoding",
          "vary",
          "x-content-type-options");

  @TempDir Path folder;
  private final Set<String> seen = new ConcurrentSkipListSet<>();

  /** Sends a request, and compares the response with the document. */
  private Answer check(
      OpenApi document,
      RestServer server,
      int status,
      String request,
      byte[] body,
      String... headers)
      throws IOException {
    String method = request.substring(0, request.indexOf(' '));
    String target = request.substring(method.length() + 1);
    Answer answer = server.send(method, target, body, headers);
    assertEquals(status, answer.status(), () -> request + ": " + answer.text());
    String path = target.replaceFirst("\\?.*", "");
    Route route =
        RestApi.ROUTES.stream()
            .filter(each -> each.match(path).matches())
            .findFirst()
            .orElseThrow();
    String operation = method.toLowerCase(Locale.ROOT) + " " + route.path();
    Map<String, Object> responses =
        document.member(
            document.member(
                document.member(document.paths(), route.path()), method.toLowerCase(Locale.ROOT)),
            "responses");
    assertTrue(responses.containsKey("" + status), () -> operation + " " + status);
    seen.add(operation + " " + status);
    Map<String, Object> response = document.member(responses, "" + status);
    Set<String> documented = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    documented.addAll(document.member(response, "headers").keySet());
    for (String header : answer.headers().keySet()) {
      if (!GENERAL.contains(header)) {
        assertTrue(documented.contains(header), () -> operation + " " + status + ": " + header);
        seen.add(operation + " " + status + " " + header);
      }
    }
    if (answer.body().length > 0) {
      String type = answer.header("content-type").replaceFirst(";.*", "");
      Map<String, Object> content = document.member(response, "content");
      assertTrue(content.containsKey(type), () -> operation + " " + status + ": " + type);
      if (type.endsWith("json")) {
        document.validate(
            document.member(document.member(content, type), "schema"),
            OpenApi.parse(answer.body()));
      }
      seen.add(operation + " " + status + " " + type);
    }
    return answer;
  }

  private static Set<String> documented(OpenApi document) {
    Set<String> all = new TreeSet<>();
    for (String path : document.paths().keySet()) {
      Map<String, Object> item = document.member(document.paths(), path);
      for (String method : item.keySet()) {
        if (method.equals("parameters")) {
          continue;
        }
        Map<String, Object> responses = document.member(document.member(item, method), "responses");
        for (String status : responses.keySet()) {
          if (!status.equals("default")) {
            String response = method + " " + path + " " + status;
            Map<String, Object> details = document.member(responses, status);
            all.add(response);
            for (String header : document.member(details, "headers").keySet()) {
              all.add(response + " " + header.toLowerCase(Locale.ROOT));
            }
            document
                .member(details, "content")
                .keySet()
                .forEach(type -> all.add(response + " " + type));
          }
        }
      }
    }
    return all;
  }

  @Test
  void theServerDoesWhatTheDocumentSaysAndNothingElse() throws Exception {
    try (RestServer server = new RestServer(folder)) {
      OpenApi document = new OpenApi(server.send("GET", "/openapi.json").body());
      byte[] none = {};
      byte[] value = {1};
      check(document, server, 200, "GET /openapi.json", none);
      keys(document, server, none, value);
      leases(document, server, none, value);
      locks(document, server, none);
      members(document, server, none);
      history(document, server, none, value);
      users(document, server, none);
      quotas(document, server, none);
      try (BufferedReader events = server.lines("/kv/a?watch")) {
        assertTrue(events.readLine().startsWith("id: "));
        seen.add("get /kv/{key} 200 text/event-stream");
      }
      try (TestServer fake = new TestServer()) { // because promotion needs a second running member
        assertEquals(204, fake.http("POST", "/members/1/promote").status());
        seen.add("post /members/{id}/promote 204");
      }
      assertEquals(documented(document), seen);
    }
  }

  private void keys(OpenApi document, RestServer server, byte[] none, byte[] value)
      throws IOException {
    check(document, server, 201, "POST /leases?ttl=100&id=a1", none);
    String first =
        check(document, server, 201, "PUT /kv/a?lease=a1", value, "if-none-match", "*")
            .header("etag");
    check(document, server, 204, "PUT /kv/a?lease=a1", value, "if-match", first);
    check(document, server, 412, "PUT /kv/a", value, "if-match", first);
    check(document, server, 400, "PUT /kv/a?lease=0", value);
    check(document, server, 404, "PUT /kv/a?lease=b1", value);
    check(document, server, 413, "PUT /kv/a", new byte[1_600_000]);
    check(document, server, 415, "PUT /kv/a", value, "content-encoding", "gzip");
    check(document, server, 204, "PUT /kv/b", value);
    check(document, server, 200, "GET /kv/a", none);
    check(document, server, 200, "GET /kv/a", none, "accept", "application/json");
    check(document, server, 200, "GET /kv/?prefix", none);
    check(document, server, 200, "GET /kv/?keys&limit=1", none);
    check(document, server, 200, "GET /kv/?count", none);
    check(document, server, 304, "GET /kv/b", none, "if-none-match", "*");
    check(document, server, 400, "GET /kv/a?limit=0", none);
    check(document, server, 404, "GET /kv/c", none);
    check(document, server, 412, "GET /kv/a", none, "if-match", first);
    assertEquals(200, server.sendText("POST", "/v3/kv/compaction", "{\"revision\":3}").status());
    check(document, server, 410, "GET /kv/a?revision=1", none);
    check(document, server, 412, "DELETE /kv/a", none, "if-match", first);
    check(document, server, 400, "DELETE /kv/a?prefix", none, "if-match", first);
    check(document, server, 200, "DELETE /kv/b", none);
  }

  private void leases(OpenApi document, RestServer server, byte[] none, byte[] value)
      throws IOException {
    check(document, server, 200, "GET /leases", none);
    check(document, server, 400, "POST /leases", none);
    check(document, server, 409, "POST /leases?ttl=100&id=a1", none);
    check(document, server, 415, "POST /leases", value, "content-type", "application/json");
    check(document, server, 200, "GET /leases/a1?keys", none);
    check(document, server, 400, "GET /leases/x", none);
    check(document, server, 404, "GET /leases/b1", none);
    check(document, server, 200, "POST /leases/a1/renew", none);
    check(document, server, 404, "POST /leases/b1/renew", none);
    check(document, server, 204, "DELETE /leases/a1", none);
    check(document, server, 404, "DELETE /leases/a1", none);
  }

  private void locks(OpenApi document, RestServer server, byte[] none) throws IOException {
    check(document, server, 201, "POST /leases?ttl=100&id=a2", none);
    check(document, server, 200, "POST /locks/a?lease=a2", none);
    check(document, server, 404, "POST /locks/a?lease=b2", none);
    check(document, server, 200, "GET /locks/a", none);
    check(document, server, 400, "GET /locks/", none);
    check(document, server, 400, "DELETE /locks/a", none);
    check(document, server, 404, "DELETE /locks/b?lease=a2", none);
    // The lease of one who waits ends.
    check(document, server, 201, "POST /leases?ttl=100&id=a3", none);
    CompletableFuture<Void> waiting =
        CompletableFuture.runAsync(
            () -> {
              try {
                check(document, server, 409, "POST /locks/a?lease=a3", none);
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            });
    server.awaitText("/locks/a", "a3");
    check(document, server, 204, "DELETE /leases/a3", none);
    waiting.join();
    check(document, server, 204, "DELETE /locks/a?lease=a2", none);
  }

  private void history(OpenApi document, RestServer server, byte[] none, byte[] value)
      throws IOException {
    check(document, server, 201, "POST /leases?ttl=100&id=a4", none);
    check(document, server, 200, "POST /locks/h/l?lease=a4", none);
    check(document, server, 200, "POST /locks/h/m?lease=a4", none);
    long at = Long.parseLong(server.send("PUT", "/kv/h/a", value).header("metastore-revision"));
    server.send("DELETE", "/kv/h/a");
    server.sendText("PUT", "/kv/h/a", "text");
    for (String target :
        List.of(
            "/leases?details&limit=1",
            "/leases?from=1&text=a&limit=1",
            "/locks?limit=1&after=h&text=h",
            "/tree/h/?limit=2",
            "/usage/",
            "/search/?text=a&limit=1",
            "/history/h/a?limit=2",
            "/changes/h/?limit=1",
            "/diff/h/a?from=" + at,
            "/diff/h/?prefix&from=" + at,
            "/restore/h/?prefix&revision=" + at,
            "/changes/h/?since=2020-01-01T00:00:00+01:00&until=2999-01-01&zone=Asia/Tokyo",
            "/revision?at=now",
            "/cluster",
            "/events?since=2020-01-01&zone=Asia/Tokyo&limit=1",
            "/top",
            "/session")) {
      check(document, server, 200, "GET " + target, none);
    }
    check(document, server, 204, "DELETE /session", none);
    check(document, server, 200, "POST /diff/h/a?value=%ff", none);
    check(document, server, 409, "POST /restore/h/a?revision=" + at + "&base=" + (at + 1), none);
    check(document, server, 200, "POST /restore/h/a?revision=" + at, none);
    check(document, server, 400, "GET /search/", none);
    check(document, server, 400, "GET /revision?at=1/2/2026", none);
    check(document, server, 410, "GET /revision?at=2020-01-01", none);
    check(document, server, 400, "GET /history/", none);
    check(document, server, 410, "GET /tree/?revision=1", none);
    check(document, server, 410, "GET /diff/a?from=1", none);
    check(document, server, 410, "GET /restore/a?revision=1", none);
  }

  private void users(OpenApi document, RestServer server, byte[] none) throws IOException {
    check(document, server, 201, "POST /roles?name=r", none);
    check(document, server, 204, "POST /roles/r?access=read&key=a&prefix", none);
    check(document, server, 400, "POST /roles/r?access=all&key=a", none);
    check(document, server, 201, "POST /users?name=u", none);
    check(document, server, 409, "POST /users?name=u", none);
    check(document, server, 400, "POST /users?name=v&password=p", none);
    check(document, server, 204, "POST /users/u?grant=r", none);
    check(document, server, 200, "GET /users", none);
    check(document, server, 200, "GET /roles", none);
    check(document, server, 204, "DELETE /users/u", none);
    check(document, server, 204, "DELETE /roles/r", none);
  }

  private void quotas(OpenApi document, RestServer server, byte[] none) throws IOException {
    check(document, server, 200, "POST /quotas/q/?bytes=1KiB&keys=1", none);
    check(document, server, 400, "POST /quotas/?keys=1", none);
    check(document, server, 400, "POST /quotas/q/?keys=0", none);
    check(document, server, 507, "PUT /kv/q/a", new byte[2000]);
    check(document, server, 200, "GET /quotas", none);
    check(document, server, 400, "DELETE /quotas/", none);
    check(document, server, 204, "DELETE /quotas/q/", none);
    check(document, server, 404, "DELETE /quotas/q/", none);
  }

  private void members(OpenApi document, RestServer server, byte[] none) throws IOException {
    String peer = "POST /members?learner&peer_url=";
    check(document, server, 200, "GET /members", none);
    Answer added = check(document, server, 201, peer + "http://127.0.0.1:1", none);
    check(document, server, 409, peer + "http://127.0.0.1:1", none);
    check(document, server, 400, peer + "nonsense", none);
    String id = added.text().replaceFirst(".*\"id\":\"", "").replaceFirst("(?s)\".*", "");
    check(document, server, 409, "POST /members/" + id + "/promote", none);
    check(document, server, 404, "POST /members/1/promote", none);
    check(document, server, 204, "DELETE /members/" + id, none);
    check(document, server, 404, "DELETE /members/1", none);
  }
}
