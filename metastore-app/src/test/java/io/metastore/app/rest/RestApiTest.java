package io.metastore.app.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.app.rest.RestServer.Answer;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of the HTTP API over a member. Each test uses keys of its own. */
@ParameterizedClass(name = "HTTP/2: {0}")
@ValueSource(booleans = {false, true})
final class RestApiTest {
  @TempDir static Path folder;

  @SuppressWarnings("NullAway.Init") // NullAway does not know when JUnit calls start
  private static RestServer server;

  @SuppressWarnings("UnusedVariable") // JUnit passes it to start
  @Parameter
  private boolean http2;

  @BeforeParameterizedClassInvocation
  static void start(boolean http2) throws Exception {
    server = new RestServer(folder.resolve("http2-" + http2), Map.of(), http2);
  }

  @AfterParameterizedClassInvocation
  static void stop() {
    server.close();
  }

  private static String put(String key, String value) throws IOException {
    Answer answer = server.sendText("PUT", "/kv/" + key, value);
    assertEquals("204 ", answer.text());
    return answer.header("etag");
  }

  private static String get(String target, String... headers) throws IOException {
    return server.send("GET", target, headers).text();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "odd/plain",
        "odd/a/b/",
        "odd//",
        "odd/a%20b",
        "odd/%00",
        "odd/%ff%fe",
        "odd/gr%c3%bc%c3%9fe",
        "odd/a%2bb",
        "odd/a%3fb%23c%25",
        "odd/a%3bb%3dc%26d",
        "odd/%7b%22%7d"
      })
  void everyKeyIsReadAndListedAsItWasWritten(String key) throws Exception {
    put(key, "of " + key);
    assertEquals("200 of " + key, get("/kv/" + key));
    assertTrue(get("/kv/odd/?keys").lines().anyMatch(line -> line.endsWith(key)));
    assertEquals("200 1\n", server.send("DELETE", "/kv/" + key).text());
    assertEquals("200 0\n", server.send("DELETE", "/kv/" + key).text());
  }

  @Test
  void encodingsThatMeanTheSameAreOneKey() throws Exception {
    put("same/a+b", "plus");
    assertEquals("200 plus", get("/kv/same%2Fa%2Bb"));
    put("same/%C3%BC", "umlaut");
    String raw = server.raw("GET /kv/same/\u00c3\u00bc HTTP/1.1\r\nconnection: close\r\n\r\n");
    assertTrue(raw.endsWith("umlaut"), raw);
  }

  @Test
  void valuesAreBytes() throws Exception {
    byte[] value = new byte[256];
    IntStream.range(0, 256).forEach(i -> value[i] = (byte) i);
    server.send("PUT", "/kv/bytes", value);
    assertEquals(List.of(), differences(value, server.send("GET", "/kv/bytes").body()));
    assertTrue(get("/kv/bytes", "accept", "application/json").contains("\"value_base64\":\"AAEC"));
    put("empty", "");
    Answer empty = server.send("GET", "/kv/empty");
    assertEquals("200 ", empty.text());
    assertEquals("0", empty.header("content-length"));
  }

  private static List<Integer> differences(byte[] expected, byte[] actual) {
    assertEquals(expected.length, actual.length);
    return IntStream.range(0, actual.length).filter(i -> expected[i] != actual[i]).boxed().toList();
  }

  @Test
  void aValueHasItsRevisionsAndLeaseInHeaders() throws Exception {
    assertEquals(201, server.sendText("POST", "/leases", "ttl=60&id=abc").status());
    String created = put("headers", "1");
    server.sendText("PUT", "/kv/headers?lease=abc", "2");
    Answer answer = server.send("HEAD", "/kv/headers");
    assertEquals("200 ", answer.text());
    assertEquals("1", answer.header("content-length"));
    assertEquals(created, "\"" + answer.header("metastore-create-revision") + "\"");
    assertEquals(answer.header("etag"), "\"" + answer.header("metastore-mod-revision") + "\"");
    assertEquals("2", answer.header("metastore-version"));
    assertEquals("abc", answer.header("metastore-lease"));
    assertEquals("200 1", get("/kv/headers?revision=" + created.replace("\"", "")));
  }

  @Test
  void anEmptyConditionChangesNothing() throws Exception {
    put("unset", "1");
    assertEquals(400, server.sendText("PUT", "/kv/unset", "2", "if-match", "").status());
    assertEquals(400, server.sendText("PUT", "/kv/unset", "2", "if-none-match", "").status());
    assertEquals(400, server.send("DELETE", "/kv/unset", "if-match", "").status());
    assertEquals("200 1", get("/kv/unset", "if-none-match", ""));
  }

  @Test
  void conditionsCompareWithThePresentRevision() throws Exception {
    Answer created = server.sendText("PUT", "/kv/cas", "1", "if-none-match", "*");
    assertEquals(201, created.status());
    String first = created.header("etag");
    Answer exists = server.sendText("PUT", "/kv/cas", "2", "if-none-match", "*");
    assertEquals(412, exists.status());
    assertEquals(first, exists.header("etag"));
    assertEquals(304, server.send("GET", "/kv/cas", "if-none-match", first).status());
    Answer replaced = server.sendText("PUT", "/kv/cas", "2", "if-match", first);
    assertEquals(204, replaced.status());
    assertEquals(412, server.sendText("PUT", "/kv/cas", "3", "if-match", first).status());
    assertEquals(412, server.send("DELETE", "/kv/cas", "if-match", first).status());
    assertEquals("200 2", get("/kv/cas", "if-none-match", first));
    String unquoted = replaced.header("etag").replace("\"", "");
    assertEquals("200 1\n", server.send("DELETE", "/kv/cas", "if-match", unquoted).text());
    Answer missing = server.sendText("PUT", "/kv/cas", "4", "if-match", "*");
    assertEquals(412, missing.status());
    assertTrue(missing.text().contains("does not exist"), missing.text());
  }

  @Test
  void aListHasAllKeysOfItsPrefixAtOneRevision() throws Exception {
    for (int i = 10; i < 60; i++) {
      put("list/" + i, "v" + i);
    }
    put("list0", "not below");
    Answer list = server.send("GET", "/kv/list/?prefix");
    String text = list.text();
    assertTrue(text.startsWith("200 [{\"key\":\"list/10\",\"value\":\"v10\",\"create_rev"), text);
    assertTrue(text.endsWith("\"version\":1}]\n"), text);
    assertEquals(50, text.lines().count());
    assertEquals("200 50\n", get("/kv/list/?count"));
    assertEquals("200 []\n", get("/kv/list/none?prefix"));
    String revision = list.header("metastore-revision");
    assertEquals("200 50\n", server.send("DELETE", "/kv/list/?prefix").text());
    assertEquals("200 ", get("/kv/list/?keys"));
    assertEquals(50, get("/kv/list/?keys&revision=" + revision).lines().count());
    assertEquals("200 not below", get("/kv/list0"));
  }

  // A client resolves the link against its request, or appends it to the server's address.
  @ParameterizedTest
  @ValueSource(strings = {"/kv/page/", "/kv/", ""})
  void aListInPagesLinksToTheNext(String base) throws Exception {
    server.send("DELETE", "/kv/page/later");
    List<String> keys = List.of("page/%00", "page/a%20b", "page/b", "page/c", "page/%ff");
    for (String key : keys) {
      put(key, "");
    }
    List<String> found = new ArrayList<>();
    String next = "/kv/page/?keys&limit=2";
    while (!next.isEmpty()) {
      Answer page = server.send("GET", next);
      page.text().substring(4).lines().forEach(found::add);
      put("page/later", ""); // every page is of the same revision
      String link = page.header("link");
      next = link.isEmpty() ? "" : base + link.substring(1, link.indexOf('>'));
    }
    assertEquals(keys, found);
    String named = server.send("GET", "/kv/?path=page/&limit=1").header("link");
    assertTrue(named.startsWith("<?path=page/&prefix&"), named);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "GET|/kv/|400|etcdserver: key is not provided",
        "GET|/kv/missing|404|etcdserver: key not found",
        "GET|/kv/a?prefx|400|unknown parameter \\\"prefx\\\"; allowed here: prefix, keys, count,"
            + " limit, after, watch, revision",
        "GET|/kv/a?prefix=false&keys|400|unknown parameter \\\"keys\\\"; allowed here: prefix, watch,"
            + " revision",
        "GET|/kv/a?limit=many|400|parameter limit must be a number from 1 to 9223372036854775807",
        "GET|/kv/a?prefix=1|400|parameter prefix must be true or false",
        "GET|/kv/a?revision=1&revision=2|400|parameter revision must be there only once",
        "GET|/kv/a?revision=999999999|400|etcdserver: mvcc: required revision is a future revision",
        "GET|/kv/b/?after=a|400|parameter after must be a key that begins with the prefix in the path",
        "GET|/kv/?watch&prefix=false|400|etcdserver: key is not provided",
        "DELETE|/kv/|400|etcdserver: key is not provided",
        "PUT|/kv/a?lease=xyz|400|parameter lease must have 1 to 16 hexadecimal digits",
        "PUT|/kv/a?lease=7777|404|etcdserver: requested lease not found",
        "POST|/kv/a|405|allowed here: DELETE, GET, HEAD, PUT",
        "GET|/leases/xyz|400|the id in the path must have 1 to 16 hexadecimal digits",
        "GET|/leases/7777|404|etcdserver: requested lease not found",
        "POST|/leases/7777/renew|404|etcdserver: requested lease not found",
        "POST|/leases|400|parameter ttl is missing",
        "GET|/leases/7777/nothing|404|no such path; /openapi.json lists all paths",
        "GET|/kv/a?watch=maybe|400|parameter watch must be true or false",
        "POST|/locks/|400|the path must have the name of a lock, such as /locks/backup",
        "POST|/locks/a?lease=7777|404|etcdserver: requested lease not found",
        "DELETE|/locks/a|400|parameter lease is missing: the lease that has the lock",
        "DELETE|/locks/a?lease=7777|404|the lease neither has this lock nor waits for it",
        "DELETE|/members/7777|404|etcdserver: member not found"
      })
  void aProblemSaysWhatIsAllowed(String method, String target, int status, String detail)
      throws Exception {
    Answer answer = server.send(method, target);
    assertTrue(answer.text().contains(detail), answer.text());
    assertEquals(status, answer.status());
    assertEquals("application/problem+json", answer.header("content-type"));
    assertEquals(status == 405, !answer.header("allow").isEmpty());
  }

  @Test
  void aMissingKeyHasAHintWithThePathOfTheKeyWithALeadingSlash() throws Exception {
    put("/slash/a%20b", "shop");

    assertEquals(
        """
        404 {"title":"Not Found","status":404,"detail":"etcdserver: key not found","code":5,\
        "hint":"a key that begins with a slash needs two in the path: /kv//slash/a%20b"}
        """,
        get("/kv/slash/a%20b"));
    assertEquals("200 shop", get("/kv//slash/a%20b"));
    assertEquals("200 shop", get("/kv/%2Fslash/a%20b"));
    assertEquals(
        """
        404 {"title":"Not Found","status":404,"detail":"etcdserver: key not found","code":5}
        """,
        get("/kv//slash/missing"));
  }

  @Test
  void whatIsNoHttpIsAProblemToo() throws Exception {
    for (String target : List.of("/kv/%zz", "/kv/a?keys=%zz", "/kv/a#b", "/kv/?keys&after=a#b")) {
      String answer = server.raw("GET " + target + " HTTP/1.1\r\nconnection: close\r\n\r\n");
      assertTrue(answer.startsWith("HTTP/1.1 400 "), answer);
      assertTrue(answer.contains("content-type: application/problem+json"), answer);
    }
  }

  @Test
  void leasesAreRenewedAndTakeTheirKeysWithThem() throws Exception {
    Answer granted = server.sendText("POST", "/leases", "ttl=100");
    String lease = granted.header("location");
    String id = lease.substring("/leases/".length());
    assertEquals("201 {\"id\":\"" + id + "\",\"ttl\":100}\n", granted.text());
    assertTrue(get("/leases").contains("{\"id\":\"" + id + "\"}"));
    assertEquals(204, server.sendText("PUT", "/kv/leased?lease=" + id, "x").status());
    assertTrue(
        get(lease + "?keys").endsWith("\"granted_ttl\":100,\"keys\":[{\"key\":\"leased\"}]}\n"));
    assertEquals(
        granted.text().substring(3), server.send("POST", lease + "/renew").text().substring(3));
    assertEquals("204 ", server.send("DELETE", lease).text());
    assertEquals(404, server.send("GET", "/kv/leased").status());
  }

  private static long revision(Answer lock) {
    assertEquals(200, lock.status(), lock.text());
    return Long.parseLong(lock.text().replaceFirst("(?s).*\"revision\":(\\d+).*", "$1"));
  }

  @Test
  void aLockPassesFromHolderToHolderWithAGreaterRevision() throws Exception {
    for (String lease : List.of("10c1", "10c2", "10c3")) {
      server.sendText("POST", "/leases", "ttl=100&id=" + lease);
    }
    long first = revision(server.sendText("POST", "/locks/my/job", "lease=10c1"));
    // Gives up its place when it closes the connection.
    Socket impatient = server.open("POST /locks/my/job?lease=10c2 HTTP/1.1\r\n\r\n");
    server.awaitText("/locks/my/job", "10c2");
    CompletableFuture<Answer> third =
        CompletableFuture.supplyAsync(
            () -> server.sendUnchecked("POST", "/locks/my/job?lease=10c3"));
    server.awaitText("/locks/my/job", "10c3");
    assertTrue(get("/locks/my/job").startsWith("200 [{\"lease\":\"10c1\",\"revision\":" + first));
    impatient.close();
    assertEquals("204 ", server.send("DELETE", "/locks/my/job?lease=10c1").text());
    assertTrue(revision(third.join()) > first);
    assertFalse(get("/locks/my/job").contains("10c2"));
  }

  @Test
  void aWatchContinuesAfterTheLastEventThatWasSeen() throws Exception {
    String first = put("watched/a", "1").replace("\"", "");
    put("watched/b", "2");
    put("watched/a", "3");
    try (BufferedReader events = server.lines("/kv/watched/?watch", "last-event-id", first)) {
      assertEquals("id: " + first, events.readLine());
      assertEquals("", events.readLine());
      assertTrue(events.readLine().startsWith("id: "));
      String event = events.readLine();
      assertTrue(
          event.startsWith("data: {\"type\":\"put\",\"key\":\"watched/b\",\"value\":\"2\","),
          event);
      assertEquals("", events.readLine());
      server.send("DELETE", "/kv/watched/?prefix");
      String text = "";
      while (!text.contains("watched/b")) {
        text += events.readLine() + "\n";
      }
      // Both deletions have one revision, so only the last one has an id.
      assertTrue(text.contains("\n\ndata: {\"type\":\"delete\",\"key\":\"watched/a\","), text);
      assertTrue(text.contains("\nid: "), text);
    }
  }

  @Test
  void aWatchThatResumesAboveARestoredStoreSaysSoAndGoesOn() throws Exception {
    try (BufferedReader events = server.lines("/kv/restored?watch", "last-event-id", "9999999")) {
      Iterator<String> data = events.lines().filter(line -> line.startsWith("data: ")).iterator();
      assertTrue(data.next().contains("\"type\":\"compacted\""));
      put("restored", "1");
      assertTrue(data.next().contains("\"value\":\"1\""));
    }
  }

  @Test
  void aWatchThatNeedsCompactedRevisionsSaysSoAndGoesOn() throws Exception {
    String first = put("compacted", "1").replace("\"", "");
    String last = put("compacted", "2").replace("\"", "");
    put("compacted", "3");
    server.sendText("POST", "/v3/kv/compaction", "{\"revision\":" + last + "}");
    assertEquals(410, server.send("GET", "/kv/compacted?revision=" + first).status());
    try (BufferedReader events =
        server.lines("/kv/compacted?watch&prefix=false&revision=" + first)) {
      String line = "";
      while (!line.startsWith("data: ")) {
        line = events.readLine();
      }
      assertTrue(
          line.startsWith("data: {\"type\":\"compacted\",\"compact_revision\":" + last), line);
      put("compacted", "4");
      events.readLine();
      events.readLine();
      assertTrue(events.readLine().contains("\"value\":\"4\""));
    }
  }

  @Test
  void noCharacterCutsAFormShort() throws Exception {
    for (char c = ' '; c <= '~'; c++) {
      for (String value : List.of(c + "x", "x" + c + "y", "x" + c)) {
        put("form", value.replace('+', ' '));
        String answer = server.sendText("POST", "/diff/form", "value=" + value).text();
        String expected = c == '&' || c == '%' ? "--data-urlencode" : "\"hunks\":[]";
        assertTrue(answer.contains(expected), value + ": " + answer);
      }
    }
  }

  @Test
  void aSpareAmpersandIsIgnoredWhereItCutsNoText() throws Exception {
    assertEquals(201, server.sendText("POST", "/leases", "&ttl=600&&id=5a&").status());
    server.send("DELETE", "/leases/5a");
  }

  @Test
  void aQueueThatIsCutShortIsMarked() throws Exception {
    server.send("POST", "/leases?ttl=600&id=100");
    for (int i = 100; i <= 200; i++) {
      put("queue/" + i + "?lease=100", "");
    }
    Answer locks = server.send("GET", "/locks");
    server.send("DELETE", "/leases/100");
    assertEquals("true", locks.header("metastore-incomplete"));
  }
}
