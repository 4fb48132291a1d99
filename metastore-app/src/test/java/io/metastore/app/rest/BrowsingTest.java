package io.metastore.app.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.app.grpc.stub.OverviewGrpc;
import io.metastore.app.rest.RestServer.Answer;
import io.metastore.core.message.KeySizesRequest;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Test of the routes that the console needs, and of its files. */
final class BrowsingTest {
  @TempDir Path folder;

  /**
   * Returns the status and the body, with single quotes with T for each time, and without the line
   * feed.
   */
  private static String text(Answer answer) {
    return answer.text().strip().replace('"', '\'').replaceAll("'time':'[-\\d]+T[\\d:.]+Z'", "T");
  }

  private static void put(RestServer server, String... keys) throws IOException {
    for (String key : keys) {
      assertEquals(204, server.sendText("PUT", "/kv/" + key, "value").status());
    }
  }

  private static String[] login(RestServer server, String user) throws IOException {
    String body = "{\"name\":\"" + user + "\",\"password\":\"p\"}";
    String login = server.sendText("POST", "/v3/auth/authenticate", body).text();
    return new String[] {
      "authorization", login.replaceFirst("(?s).*\"token\":\"([^\"]*).*", "Bearer $1")
    };
  }

  /** Enables authentication, with a user who may read app/a/ and app/c/1. */
  private static void restrict(RestServer server) throws IOException {
    for (String name : List.of("root", "ann")) {
      assertEquals(201, server.send("POST", "/roles?name=" + name).status());
      assertEquals(201, server.sendText("POST", "/users", "password=p&name=" + name).status());
      assertEquals(204, server.send("POST", "/users/" + name + "?grant=" + name).status());
    }
    assertEquals(204, server.send("POST", "/roles/ann?access=read&key=app/a/&prefix").status());
    assertEquals(204, server.send("POST", "/roles/ann?access=read&key=app/c/1").status());
    assertEquals(200, server.sendText("POST", "/v3/auth/enable", "{}").status());
  }

  @Test
  void aUserSeesOnlyTheKeysThatItMayRead() throws Exception {
    try (RestServer server = new RestServer(folder)) {
      server.send("POST", "/leases?ttl=600&id=a1");
      server.send("POST", "/leases?ttl=600&id=a2");
      put(
          server,
          "app/a/1?lease=a1",
          "app/a/2",
          "app/b/secret?lease=a1",
          "app/c/1",
          "app/c/secret");
      put(server, "secret/lock/a2?lease=a2", "app/a/lock/a1?lease=a1");
      restrict(server);
      String[] ann = login(server, "ann");
      assertEquals(401, server.send("GET", "/top").status());
      assertEquals(403, server.send("GET", "/top", ann).status());

      assertEquals(
          "200 {'revision':8,'keys':4,'children':[{'key':'app/','keys':4}]}",
          text(server.send("GET", "/tree/", ann)));
      assertEquals(
          "200 {'revision':8,'keys':4,'children':[{'key':'app/a/','keys':3}],'next':'app/c/1'}",
          text(server.send("GET", "/tree/app/?limit=1", ann)));
      assertEquals(
          "200 {'revision':8,'searched':4,'keys':[]}",
          text(server.send("GET", "/search/?text=secret&values", ann)));
      assertEquals(
          "200 {'keys':4,'complete':true,'prefixes':[{'key':'app/a/','keys':3,'bytes':42,"
              + "'history_bytes':0,'exact':true},"
              + "{'key':'app/c/','keys':1,'bytes':12,'history_bytes':0,'exact':true}],'largest':["
              + "{'key':'app/','prefix':true,'bytes':54,'history_bytes':0},"
              + "{'key':'app/a/','prefix':true,'bytes':42,'history_bytes':0},"
              + "{'key':'app/a/lock/a1','prefix':false,'bytes':18,'history_bytes':0},"
              + "{'key':'app/a/1','prefix':false,'bytes':12,'history_bytes':0},"
              + "{'key':'app/a/2','prefix':false,'bytes':12,'history_bytes':0},"
              + "{'key':'app/c/1','prefix':false,'bytes':12,'history_bytes':0}]}",
          text(server.send("GET", "/usage/", ann)));
      assertEquals(
          "200 [{'name':'app/a/lock','queue':[{'lease':'a1','revision':8,T}],"
              + "'value':'value','held_since':{'revision':8,T}}]",
          text(server.send("GET", "/locks", ann)));
      String leases = text(server.send("GET", "/leases?details", ann));
      assertTrue(leases.contains("'key_count':2") && !leases.matches(".*(secret|a2).*"), leases);
      assertTrue(text(server.send("GET", "/session", ann)).contains("'admin':false"));

      for (String request :
          List.of(
              "GET /tree/secret/",
              "GET /search/secret/?text=a",
              "GET /usage/secret/",
              "GET /history/app/b/secret",
              "GET /changes/app/",
              "GET /diff/app/b/secret?from=2",
              "GET /diff/app/?from=2&prefix",
              "POST /diff/app/b/secret?value=x",
              "GET /restore/app/?revision=2&prefix",
              "POST /restore/app/a/2?revision=2",
              "GET /users",
              "GET /roles",
              "POST /users/ann?grant=root",
              "POST /roles/ann?access=read&key=secret")) {
        String[] words = request.split(" ", -1);
        assertEquals(403, server.send(words[0], words[1], ann).status(), request);
        assertEquals(401, server.send(words[0], words[1]).status(), request);
      }
      for (String path :
          List.of("/revision?at=now", "/session", "/cluster", "/locks", "/leases?details")) {
        assertEquals(401, server.send("GET", path).status(), path);
      }
      assertTrue(text(server.send("GET", "/locks", login(server, "root"))).contains("secret/lock"));
      assertOnlyReadableSizes(server, ann[1].replace("Bearer ", ""));
      assertOnlyReadableOrigins(server);
    }
  }

  private static void assertOnlyReadableSizes(RestServer server, String token) {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
    ManagedChannel channel =
        Grpc.newChannelBuilderForAddress(
                "127.0.0.1", server.address().getPort(), InsecureChannelCredentials.create())
            .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
            .build();
    try {
      var overview = OverviewGrpc.newBlockingStub(channel);
      var request = KeySizesRequest.newBuilder().setKey(ByteString.copyFromUtf8("app/a/1"));
      assertEquals(1, overview.keySizes(request.build()).getSizesCount());
      KeySizesRequest wide = request.setRangeEnd(ByteString.copyFromUtf8("app0")).build();
      var refused = assertThrows(StatusRuntimeException.class, () -> overview.keySizes(wide));
      assertEquals(Status.Code.PERMISSION_DENIED, refused.getStatus().getCode());
    } finally {
      channel.shutdownNow();
    }
  }

  private static void assertOnlyReadableOrigins(RestServer server) throws IOException {
    server.send("DELETE", "/kv/app/?prefix", login(server, "root"));
    assertEquals(
        "200 {'versions':[{'revision':9,'deleted':true,T,'user':'root'}],'oldest_revision':1}",
        text(server.send("GET", "/history/app/a/2?user=root", login(server, "ann"))));
    try (Metastore ann =
        Metastore.remote(server.url())
            .asUser("ann", "p")
            .connect()
            .withTimeout(Duration.ofMinutes(1))) {
      List<Long> all = LongStream.range(-1000, 1000).boxed().toList();
      assertEquals(Set.of(2L, 3L, 8L, 9L), ann.origins(Keys.prefix("app/a/"), all).keySet());
      assertEquals(
          ErrorCode.PERMISSION_DENIED,
          assertThrows(RefusedException.class, () -> ann.origins(Keys.prefix("app/"), all)).code());
    }
  }

  @Test
  @Tag("long")
  void aDeletedPrefixIsFoundAndRestoredUnlessAKeyChangesAfterThePreview() throws Exception {
    try (RestServer server = new RestServer(folder)) {
      put(server, "a/1", "a/2");
      server.send("DELETE", "/kv/a/?prefix");
      for (int i = 0; i < 150; i++) { // more than the first window of the search for changes
        put(server, "other");
      }
      assertEquals(
          "200 {'changes':[{'revision':4,'puts':0,'deletes':2,'key':'a/1',T},"
              + "{'revision':3,'puts':1,'deletes':0,'key':'a/2',T}],'next':2,'oldest_revision':1}",
          text(server.send("GET", "/changes/a/?limit=2")));
      assertEquals(
          "200 {'versions':[{'revision':4,'deleted':true,T},"
              + "{'revision':2,'deleted':false,'version':1,'bytes':5,T}],'oldest_revision':1}",
          text(server.send("GET", "/history/a/1")));
      assertTrue(text(server.send("GET", "/changes/?limit=1")).contains("'revision':154"));
      // Only a plus sign that was not encoded may be that of an offset.
      assertEquals(200, server.send("GET", "/changes/a/?since=2020-01-01%2009:00+10:00").status());
      assertEquals(
          400, server.send("GET", "/changes/a/?since=2020-01-01%2009:00%2010:00").status());
      String preview = text(server.send("GET", "/restore/a/?prefix&revision=3"));
      assertTrue(preview.startsWith("200 {'base':154,'create':2,"), preview);

      server.sendText("PUT", "/kv/a/2", "newer");
      assertEquals(409, server.send("POST", "/restore/a/?prefix&revision=3&base=154").status());
      assertEquals("200 a/2\n", server.send("GET", "/kv/a/?keys").text());
      assertEquals(
          "200 {'restored':2,'transactions':1,'revision':156}",
          text(server.send("POST", "/restore/a/?prefix&revision=3&base=155")));
      assertEquals("200 value", server.send("GET", "/kv/a/2").text());

      server.sendText("POST", "/v3/kv/compaction", "{\"revision\":156}");
      for (String method : List.of("GET", "POST")) {
        String refusal = text(server.send(method, "/restore/a/?prefix&revision=3"));
        assertTrue(refusal.matches("(?s)410 .*metastore restore --from.*"), refusal);
      }
    }
  }

  @Test
  void historyCountsTowardsItsPrefixAcrossPages() throws Exception {
    try (RestServer server = new RestServer(folder)) {
      put(server, "a/1", "a/2", "z/1");
      for (int i = 0; i < 7; i++) { // a page ends after five
        server.send("PUT", "/kv/s/k", new byte[1_000_000]);
      }
      server.send("PUT", "/kv/gone", new byte[100_000]);
      server.send("DELETE", "/kv/gone");
      assertEquals(
          "200 {'keys':4,'complete':true,'prefixes':["
              + "{'key':'a/','keys':2,'bytes':16,'history_bytes':0,'exact':true},"
              + "{'key':'s/','keys':1,'bytes':1000003,'history_bytes':6000018,'exact':true},"
              + "{'key':'z/','keys':1,'bytes':8,'history_bytes':0,'exact':true}],'largest':["
              + "{'key':'s/k','prefix':false,'bytes':1000003,'history_bytes':6000018},"
              + "{'key':'gone','prefix':false,'bytes':0,'history_bytes':100008}]}",
          text(server.send("GET", "/usage/")));
    }
  }

  @Test
  void aLockIsHeldSinceTheLastOlderKeyWasDeleted() throws Exception {
    try (RestServer server = new RestServer(folder)) {
      for (String lease : List.of("a", "b", "c")) {
        server.send("POST", "/leases?ttl=600&id=" + lease);
        put(server, "job/" + lease + "?lease=" + lease);
      }
      server.send("DELETE", "/leases/b"); // revision 5: a waiter gives up
      put(server, "other");
      server.send("DELETE", "/locks/job?lease=a"); // revision 7
      put(server, "job/a?lease=a", "other", "other", "other");
      assertEquals(
          "200 [{'name':'job','queue':[{'lease':'c','revision':4,T},{'lease':'a','revision':8,T}],"
              + "'value':'value','held_since':{'revision':7,T}}]",
          text(server.send("GET", "/locks")));

      server.sendText("POST", "/v3/kv/compaction", "{\"revision\":10}");
      assertEquals(
          "200 [{'name':'job','queue':[{'lease':'c','revision':4},{'lease':'a','revision':8}],"
              + "'value':'value'}]",
          text(server.send("GET", "/locks")));
    }
  }

  @Test
  void aSearchContinuesWhereItEndedAndDotsHaveAParameter() throws Exception {
    try (RestServer server = new RestServer(folder)) {
      put(server, "?path=..", "Xa", "b", "xc");
      assertEquals(
          "200 {'revision':5,'searched':2,'keys':[{'key':'Xa'}],'after':'Xa'}",
          text(server.send("GET", "/search/?text=x&limit=1")));
      assertEquals(
          "200 {'revision':5,'searched':2,'keys':[{'key':'xc'}]}",
          text(server.send("GET", "/search/?text=X&after=Xa")));
      assertEquals("200 value", server.send("GET", "/kv/?path=..").text());
      assertEquals(400, server.send("DELETE", "/kv/b?path=..").status());
      assertEquals(400, server.send("DELETE", "/kv/?prefix&path=").status());
      assertEquals(400, server.send("GET", "/tree/?limit=1001").status());
    }
  }

  @Test
  void aChangeOfAnEmptyPrefixNeedsTheParameterAll() throws Exception {
    try (RestServer server = new RestServer(folder)) {
      put(server, "a");
      assertEquals(201, server.send("POST", "/roles?name=shop").status());
      for (String request :
          List.of(
              "POST /roles/shop?access=read&key=&prefix",
              "DELETE /kv/?prefix",
              "POST /restore/?prefix&revision=2")) {
        String[] parts = request.split(" ", 2);
        String before = server.send("GET", "/roles").text() + server.send("GET", "/kv/a").text();
        String refusal = server.send(parts[0], parts[1]).text();
        assertTrue(refusal.startsWith("400 ") && refusal.contains("the parameter all"), refusal);
        assertEquals(
            before, server.send("GET", "/roles").text() + server.send("GET", "/kv/a").text());
        assertEquals(2, server.send(parts[0], parts[1] + "&all").status() / 100, request);
      }
    }
  }

  @Test
  void theRootLeadsToTheConsoleWhoseFilesHaveAStrictPolicy() throws Exception {
    try (RestServer server = new RestServer(folder)) {
      Answer page = server.send("GET", "/");
      assertEquals("text/html; charset=utf-8", page.header("content-type"));
      String policy = page.header("content-security-policy");
      assertTrue(policy.startsWith("default-src 'none'; script-src 'self';"), policy);
      assertTrue(policy.contains("frame-ancestors 'none'"), policy);
      assertFalse(policy.contains("unsafe"), policy);
      assertEquals(304, server.send("GET", "/ui/", "if-none-match", page.header("etag")).status());
      for (String library : List.of("preact", "hooks", "htm")) {
        assertEquals(200, server.send("GET", "/ui/vendor/" + library + ".umd.js").status());
      }
      for (String path :
          List.of(
              "/other", "/ui/other.js", "/ui/ConsoleFiles.class", "/ui/..%2frest%2fopenapi.json")) {
        assertEquals(404, server.send("GET", path).status(), path);
      }
    }
  }

  @Test
  void aFlagTurnsTheConsoleOff() throws Exception {
    try (RestServer server = new RestServer(folder, Map.of("enable-console", List.of("false")))) {
      assertEquals(404, server.send("GET", "/").status());
      assertEquals(404, server.send("GET", "/ui/").status());
      assertEquals(200, server.send("GET", "/tree/").status());
    }
  }

  @Test
  @Tag("long")
  void aRestoreThatStopsSaysWhatItHasWritten() throws Exception {
    try (RestServer server = new RestServer(folder)) {
      for (int i = 1000; i < 1130; i++) {
        put(server, "app/a/" + i);
      }
      server.send("DELETE", "/kv/app/?prefix");
      restrict(server);
      server.send(
          "POST",
          "/roles/ann?access=write&key=app/a/1000&range_end=app/a/1129",
          login(server, "root"));

      String answer =
          text(server.send("POST", "/restore/app/a/?prefix&revision=131", login(server, "ann")));

      assertTrue(answer.matches("403 .*restored so far: 128.*revision=132 undoes.*"), answer);
    }
  }

  @Test
  void aWatchThatEndsSaysWhy() throws Exception {
    BufferedReader events;
    try (RestServer server = new RestServer(folder)) {
      events = server.lines("/kv/a?watch");
    }
    try (events) {
      assertTrue(events.lines().anyMatch(line -> line.startsWith(": the watch has ended: ")));
    }
  }
}
