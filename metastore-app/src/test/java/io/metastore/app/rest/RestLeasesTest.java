package io.metastore.app.rest;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.testkit.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Test of how long the leases of the HTTP API and their keys last. */
final class RestLeasesTest {
  @TempDir Path folder;

  /** Writes the key {@code a}, and returns the status and the key's lease. */
  private static String put(RestServer server, String query, String... headers) throws IOException {
    int status = server.sendText("PUT", "/kv/a" + query, "x", headers).status();
    return status + " " + server.send("GET", "/kv/a").header("metastore-lease");
  }

  @Test
  void aKeyKeepsItsLeaseUnlessAParameterSaysOtherwise() throws Exception {
    try (RestServer server = new RestServer(folder)) {
      server.sendText("POST", "/leases", "ttl=3600&id=abc");
      assertEquals("204 ", put(server, "", "if-none-match", "99"));
      assertEquals("204 abc", put(server, "?lease=abc"));
      assertEquals("204 abc", put(server, ""));
      assertEquals("204 abc", put(server, "", "if-match", "*"));
      assertEquals("204 abc", put(server, "", "if-none-match", "99"));
      assertEquals("412 abc", put(server, "", "if-match", "99"));
      assertEquals("400 abc", put(server, "?no_lease&lease=abc"));
      assertEquals("6", server.send("GET", "/kv/a").header("metastore-mod-revision"));
      assertEquals("204 ", put(server, "?no_lease"));
    }
  }

  private RestServer withSmallRequests() throws Exception {
    return new RestServer(folder, Map.of("max-request-bytes", List.of("4096")));
  }

  /** Writes the key {@code a} with the largest value that a plain put takes. Returns its size. */
  private static int largestValue(RestServer server, String... headers) throws IOException {
    int size = 4096;
    while (server.send("PUT", "/kv/a?no_lease", new byte[size], headers).status() == 413) {
      size--;
    }
    return size;
  }

  @Test
  void theLargestValueIsWrittenButTakesNoKeyOffItsLease() throws Exception {
    try (RestServer server = withSmallRequests()) {
      int size = largestValue(server);
      assertEquals(204, server.send("PUT", "/kv/a", new byte[size]).status());
      assertEquals(204, server.send("PUT", "/kv/b", new byte[size]).status());
      assertEquals(413, server.send("PUT", "/kv/a", new byte[size + 1]).status());

      server.sendText("POST", "/leases", "ttl=3600&id=abc");
      assertEquals("204 abc", put(server, "?lease=abc"));
      assertEquals(204, server.send("PUT", "/kv/a", new byte[size]).status());
      assertEquals("abc", server.send("GET", "/kv/a").header("metastore-lease"));
    }
  }

  private static String auth(RestServer server, String path, String json) throws IOException {
    RestServer.Answer answer = server.sendText("POST", "/v3/auth/" + path, json.replace('\'', '"'));
    assertEquals(200, answer.status(), answer.text());
    return answer.text();
  }

  private static String[] token(RestServer server, String user) throws IOException {
    String login = auth(server, "authenticate", "{'name':'" + user + "','password':'p'}");
    return new String[] {"authorization", login.replaceFirst("(?s).*\"token\":\"(.*?)\".*", "$1")};
  }

  @Test
  void aUserWhoMayNotReadCreatesAKeyAndKeepsItsLease() throws Exception {
    try (RestServer server = withSmallRequests()) {
      for (String user : new String[] {"root", "writer"}) {
        auth(server, "role/add", "{'name':'" + user + "'}");
        auth(server, "user/add", "{'name':'" + user + "','password':'p'}");
        auth(server, "user/grant", "{'user':'" + user + "','role':'" + user + "'}");
      }
      // The key a, in Base64.
      auth(server, "role/grant", "{'name':'writer','perm':{'permType':'WRITE','key':'YQ=='}}");
      server.sendText("POST", "/leases", "ttl=3600&id=abc");
      auth(server, "enable", "{}");
      String[] root = token(server, "root");
      String[] writer = token(server, "writer");

      assertEquals(204, server.sendText("PUT", "/kv/a", "created", writer).status());
      byte[] largest = new byte[largestValue(server, writer)];
      assertEquals(204, server.sendText("PUT", "/kv/a?lease=abc", "leased", root).status());
      assertEquals(204, server.send("PUT", "/kv/a", largest, writer).status());
      assertEquals("abc", server.send("GET", "/kv/a", root).header("metastore-lease"));
    }
  }

  private static long secondsLeft(RestServer server) {
    String lease = assertDoesNotThrow(() -> server.send("GET", "/leases/abc")).text();
    return Long.parseLong(lease.replaceFirst("(?s).*\"ttl\":(\\d+).*", "$1"));
  }

  @Test
  @Tag("long")
  void aLeaseKeepsItsAgeThroughARestart() throws Exception {
    try (RestServer server = new RestServer(folder)) {
      server.sendText("POST", "/leases", "ttl=3600&id=abc");
      Await.until("the lease has aged", () -> secondsLeft(server) <= 3594);
    }
    try (RestServer server = new RestServer(folder)) {
      long left = secondsLeft(server);
      assertTrue(left <= 3597, left + " s are left");
    }
  }
}
