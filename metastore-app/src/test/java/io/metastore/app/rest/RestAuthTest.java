package io.metastore.app.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Test of the HTTP API with authentication on. */
final class RestAuthTest {
  @TempDir Path folder;

  private static String auth(RestServer server, String path, String json) throws IOException {
    RestServer.Answer answer = server.sendText("POST", "/v3/auth/" + path, json);
    assertEquals(200, answer.status(), answer.text());
    return answer.text();
  }

  private static String[] token(RestServer server, String user) throws IOException {
    String login = auth(server, "authenticate", "{\"name\":\"" + user + "\",\"password\":\"p\"}");
    int start = login.indexOf("\"token\":\"") + 9;
    String token = login.substring(start, login.indexOf('"', start));
    return new String[] {"authorization", "Bearer " + token};
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSignOutEndsOnlyItsOwnToken(boolean signed) throws Exception {
    Path key = Files.writeString(folder.resolve("key"), "k".repeat(32));
    String kind = signed ? "jwt,sign-method=HS256,priv-key=" + key : "simple";
    Path data = Files.createDirectory(folder.resolve("data"));
    try (RestServer server = new RestServer(data, Map.of("auth-token", List.of(kind)))) {
      server.sendText("POST", "/users", "name=root&password=p");
      server.send("POST", "/users/root?grant=root");
      auth(server, "enable", "{}");
      String[] ended = token(server, "root");
      String[] other = token(server, "root");
      assertEquals(204, server.send("DELETE", "/session", ended).status());
      assertEquals(401, server.sendText("PUT", "/kv/a", "x", ended).status());
      assertEquals(401, server.send("GET", "/session", ended[0], ended[1] + "=").status());
      assertEquals(401, server.send("DELETE", "/session", ended).status());
      assertEquals(204, server.sendText("PUT", "/kv/a", "x", other).status());
    }
  }

  @Test
  void aTokenGivesTheRightsOfItsUser() throws Exception {
    try (RestServer server = new RestServer(folder)) {
      auth(server, "role/add", "{\"name\":\"root\"}");
      auth(server, "role/add", "{\"name\":\"reader\"}");
      // Keys from a to b, in Base64.
      auth(
          server,
          "role/grant",
          "{\"name\":\"reader\",\"perm\":{\"key\":\"YQ==\",\"range_end\":\"Yg==\"}}");
      for (String user : new String[] {"root", "reader"}) {
        auth(server, "user/add", "{\"name\":\"" + user + "\",\"password\":\"p\"}");
        auth(server, "user/grant", "{\"user\":\"" + user + "\",\"role\":\"" + user + "\"}");
      }
      auth(server, "enable", "{}");
      String[] root = token(server, "root");
      String[] reader = token(server, "reader");

      RestServer.Answer anonymous = server.send("GET", "/kv/a");
      assertEquals(401, anonymous.status());
      assertEquals("Bearer", anonymous.header("www-authenticate"));
      assertTrue(anonymous.text().contains("etcdserver: user name is empty"), anonymous.text());
      assertEquals(204, server.sendText("PUT", "/kv/a1", "x", root).status());
      assertEquals("200 x", server.send("GET", "/kv/a1", reader).text());
      assertEquals(403, server.sendText("PUT", "/kv/a1", "y", reader).status());
      assertEquals("200 a1\n", server.send("GET", "/kv/a?keys", reader).text());
      assertEquals(403, server.send("GET", "/kv/?keys", reader).status());
      assertEquals(403, server.send("GET", "/kv/?watch", reader).status());
      assertEquals(403, server.send("DELETE", "/members/1", reader).status());
      assertEquals(200, server.send("GET", "/members", reader).status());

      assertEquals(403, server.send("GET", "/top", reader).status());
      assertEquals(403, server.send("POST", "/roles/reader?allow=top", reader).status());
      assertEquals(400, server.send("POST", "/roles/reader?allow=fly", root).status());
      assertEquals(400, server.send("POST", "/roles/reader?allow=top&key=a", root).status());
      assertEquals(204, server.send("POST", "/roles/reader?allow=top", root).status());
      assertTrue(server.send("GET", "/roles", root).text().contains("\"operations\":[\"top\"]"));
      assertTrue(
          server.send("GET", "/session", reader).text().contains("\"operations\":[\"top\"]"));
      assertTrue(server.send("GET", "/top", reader).text().contains("\"users\":[{\"user\":"));
      assertEquals(204, server.send("POST", "/roles/reader?disallow=top", root).status());
      assertEquals(403, server.send("GET", "/top", reader).status());
    }
  }
}
