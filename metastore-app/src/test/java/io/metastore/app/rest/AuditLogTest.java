package io.metastore.app.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.TextFormat;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.app.grpc.stub.AuthGrpc;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.tls.Authority;
import io.metastore.core.message.AuthEnableRequest;
import io.metastore.core.message.AuthUserAddRequest;
import io.metastore.core.message.AuthUserGrantRoleRequest;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.tls.KeyFiles;
import io.metastore.protocol.history.PastKeys;
import io.metastore.protocol.history.Restoration;
import io.metastore.support.Installed;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Test of the audit log of a server. An apostrophe in a text stands for a quotation mark. */
@Tag("long")
@SuppressWarnings("NullAway.Init") // each test starts the server with its own flags
final class AuditLogTest {
  private static final String NONE_LOST = "metastore_audit_lines_lost_total 0.0";

  @TempDir private Path folder;
  private RestServer server;
  private ManagedChannel channel;

  private Path log() {
    return folder.resolve("audit (a).log");
  }

  private void start(String... flags) throws Exception {
    Map<String, List<String>> settings =
        new HashMap<>(Map.of("audit-log", List.of(log().toString())));
    Stream.of(flags)
        .map(flag -> flag.split("=", 2))
        .forEach(flag -> settings.put(flag[0], List.of(flag[1])));
    server = new RestServer(folder.resolve("data"), settings);
    channel = NettyChannelBuilder.forAddress(server.address()).usePlaintext().build();
  }

  @AfterEach
  void stop() {
    if (server != null) {
      channel.shutdownNow();
      server.close();
    }
  }

  private String text() {
    try {
      return new String(Files.readAllBytes(log()), StandardCharsets.UTF_8).replace('"', '\'');
    } catch (IOException e) {
      return e.toString(); // the file is missing during a rotation
    }
  }

  private void awaitLine(String... parts) {
    Await.until(
        "a line with " + List.of(parts),
        () -> text().lines().anyMatch(line -> Stream.of(parts).allMatch(line::contains)));
  }

  private String post(String path, String json, String... headers) throws IOException {
    return server.sendText("POST", "/v3/" + path, json.replace('\'', '"'), headers).text();
  }

  private String[] login(String user) throws IOException {
    String response = post("auth/authenticate", "{'name':'" + user + "','password':'secret'}");
    return new String[] {
      "authorization", response.replaceAll("(?s).*\"token\":\"([^\"]*).*", "$1")
    };
  }

  private void txn(String text) throws IOException {
    var _ = KVGrpc.newBlockingStub(channel).txn(TextFormat.parse(text, TxnRequest.class));
  }

  private static String put(String branch, String key) {
    return branch + " { request_put { key: '" + key + "' value: 'secret' } } ";
  }

  /** Causes some 600 KB of lines, because each byte of the keys becomes six. */
  private void flood() throws IOException {
    StringBuilder puts = new StringBuilder();
    for (int i = 0; i < 100; i++) {
      puts.append(put("success", i + "\1".repeat(1000)));
    }
    txn(puts.toString());
  }

  @Test
  void loginsRefusalsAndAdministrationHaveLinesWithoutSecrets() throws Exception {
    start();
    post("auth/role/add", "{'name':'root'}");
    post("auth/role/grant", "{'name':'root','perm':{'key':'YQ=='}}");
    post("auth/user/add", "{'name':'root','password':'secret'}");
    post("auth/user/add", "{'name':'eve','password':'secret'}");
    post("auth/user/grant", "{'user':'root','role':'root'}");
    post("auth/user/add", "{'name':'a\\nb','password':'other'}");
    post("auth/user/add", "{'name':'bot','options':{'no_password':true}}");
    post("auth/enable", "{}");
    post("auth/authenticate", "{'name':'root:secret'}");
    post("auth/authenticate", "{'name':'a\\nb','password':'secret'}");
    String[] root = login("root");
    String[] eve = login("eve");
    post("auth/user/get", "{'name':'quiet'}", root);
    server.sendText("PUT", "/kv/quiet", "secret", root);
    server.sendText("PUT", "/kv/p", "secret", eve);
    server.send("GET", "/kv/r", "authorization", "secret");
    server.send("GET", "/tree/t", eve);
    post("kv/txn", "{'compare':[{'key':'Yw==','target':'VALUE','value':'c2VjcmV0'}]}", eve);
    post("lock/lock", "{'name':'bA=='}", eve);
    post("lease/keepalive", "{'ID':255}", "authorization", "secret");
    post("maintenance/snapshot", "{}", eve);
    post("maintenance/snapshot", "{}", root);
    post("kv/compaction", "{'revision':2}", root);
    post("cluster/member/update", "{'ID':17,'peerURLs':['http://a:secret@127.0.0.1:1']}", root);
    server.send("GET", "/kv/w?watch", eve);
    for (String login : List.of("eve:quiet", "secret:quiet", "bot:")) {
      String encoded = Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8));
      var refusal = server.send("GET", "/events", "authorization", "Basic " + encoded);
      assertEquals(401, refusal.status());
      // The scheme Basic would make a browser ask for a password.
      assertEquals("Bearer", refusal.header("www-authenticate"));
    }

    awaitLine("'RoleGrantPermission','key':'a','outcome':'ok','role':'root','permission':'READ'");
    awaitLine("'UserAdd'", "'name':'eve'");
    awaitLine("'UserGrantRole'", "'name':'root','role':'root'");
    awaitLine("'AuthEnable'");
    awaitLine("'user':'a\\nb'", "'Login'", "'denied'");
    awaitLine("'user':'root','address':'127.0.0.1:", "'Login'", "'ok'");
    for (String refused : List.of("Put p", "Range t", "Txn c", "Lock l", "Watch w", "Snapshot ")) {
      awaitLine("'user':'eve'", refused.replace(" ", "','key':'") + "','outcome':'denied'");
    }
    awaitLine("'Range','key':'r'", "invalid auth token");
    awaitLine("'user':'eve'", "'Cluster'", "'denied'");
    awaitLine("'user':'bot'", "'Cluster'", "invalid user ID or password");
    awaitLine("'user':''", "'Cluster'", "'denied'");
    awaitLine("'LeaseKeepAlive'", "'denied','lease':'ff'");
    awaitLine("'root'", "'Snapshot'", "'ok'");
    awaitLine("'root'", "'Compact'", "'ok','revision':2");
    awaitLine("'MemberUpdate'", "'failed','member':'11'");
    for (String hidden : List.of("secret", "quiet", root[1], eve[1])) {
      assertFalse(text().contains(hidden), hidden);
    }
  }

  private void enableAuthentication() {
    AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(channel);
    auth.userAdd(AuthUserAddRequest.newBuilder().setName("root").setPassword("secret").build());
    auth.userGrantRole(
        AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
    auth.authEnable(AuthEnableRequest.getDefaultInstance());
  }

  @Test
  void watchThatLosesItsPermissionHasALine() throws Exception {
    start();
    try (Socket watch = server.open("GET /kv/w?watch HTTP/1.1\r\nhost: x\r\n\r\n")) {
      assertEquals('H', watch.getInputStream().read());
      enableAuthentication();
      server.sendText("PUT", "/kv/w", "", login("root"));
      awaitLine("'Watch','key':'w','outcome':'denied'");
    }
  }

  @Test
  void executedWritesThatOverlapAPrefixHaveLines() throws Exception {
    start("audit-log-prefixes=x/,m/");
    txn(
        put("success", "quiet")
            + put("failure", "m/quiet")
            + "success { request_txn { compare { key: 'none' version: 7 } "
            + put("success", "x/quiet")
            + put("failure", "m/nested")
            + "} }");
    txn("success { request_delete_range { key: 'a-quiet' range_end: 'm/' } }");
    txn("success { request_delete_range { key: 'a' range_end: 'n' } }");
    txn("success { request_delete_range { key: 'r' range_end: '\\0' } }");
    post("lease/grant", "{'ID':255,'TTL':600}");
    post("lock/lock", "{'name':'bQ==','lease':255}");
    post("lease/revoke", "{'ID':255}");
    txn(put("success", "m/\\377"));
    server.sendText("PUT", "/kv/m/" + "%E2%82%AC".repeat(400), "secret");
    txn(put("success", "x/" + "k".repeat(1_400_000)));

    awaitLine("'Put','key':'m/nested','outcome':'ok','revision':2");
    awaitLine("'DeleteRange','key':'a'", "'range_end':'n'");
    awaitLine("'DeleteRange','key':'r'");
    awaitLine("'key_base64':'bS//'");
    awaitLine("€','key_bytes':1202");
    awaitLine("'key_bytes':1400002");
    awaitLine("'Lock','key':'m','outcome':'ok','lease':'ff'");
    awaitLine("'LeaseRevoke'", "'lease':'ff','revision':");
    assertEquals(8, text().lines().count(), text());
    assertTrue(text().length() < 5000);
  }

  @Test
  void writeOfAClientThatHasLeftHasItsOutcome() throws Exception {
    start("audit-log-prefixes=*");
    for (int i = 0; i < 50; i++) {
      server.open("PUT /kv/k" + i + " HTTP/1.1\r\nhost: x\r\ncontent-length: 0\r\n\r\n").close();
    }
    txn(put("success", "k"));
    server
        .send("GET", "/kv/k?keys")
        .text()
        .substring("200 ".length())
        .lines()
        .forEach(key -> awaitLine("'key':'" + key + "'"));
    assertFalse(text().contains("unknown"), text());
  }

  @Test
  void restoresHaveLinesAndThoseOfClientsAreMarkedAsClaims() throws Exception {
    start();
    txn(put("success", "a/1") + put("success", "a/2"));
    server.send("DELETE", "/kv/a/1");
    server.sendText("POST", "/restore/a/?prefix&revision=2", "");
    try (Metastore client =
        Metastore.remote(server.url()).withRequestTimeout(Duration.ofMinutes(2)).connect()) {
      Restoration.of(client, Keys.prefix("a/"), PastKeys.inHistory(client, 1))
          .apply(client, done -> {});
      client.put("after", "");
    }
    // Any client can send the header of a restore.
    Metadata claim = new Metadata();
    claim.put(Metadata.Key.of("metastore-restore", Metadata.ASCII_STRING_MARSHALLER), "1");
    assertTrue(
        KVGrpc.newBlockingStub(channel)
            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(claim))
            .txn(TextFormat.parse(put("success", "other"), TxnRequest.class))
            .getSucceeded());
    post("kv/put", "{'key':'YQ=='}", "grpc-metadata-metastore-restore", "1");
    post("kv/compaction", "{'revision':2}");
    awaitLine("'Restore','key':'a/1','outcome':'ok'", "'count':1,'to_revision':2}");
    awaitLine("'Restore','key':'a/1'", "'count':2,'to_revision':1,'claimed_by':'client'");
    awaitLine("'Restore','key':'other'", "'claimed_by':'client'");
    awaitLine("'Restore','key':'a'", "'claimed_by':'client'");
    awaitLine("'Compact'");
    assertEquals(5, text().lines().count(), text());
  }

  @Test
  void newClientUrlsHaveALine() throws Exception {
    start();
    server.awaitText("/members", server.url().substring(server.url().lastIndexOf(':')));
    stop();
    start("advertise-client-urls=http://127.0.0.1:1");
    awaitLine("'MemberUpdate'", "'client_urls':'http://127.0.0.1:1'");
  }

  @Test
  void certificateOfAnUnknownUserIsARefusal() throws Exception {
    Installed.require(Path.of("/usr/bin/curl"), "curl");
    Authority authority = new Authority(folder, "ca");
    KeyFiles member = authority.member("member");
    KeyFiles ada = authority.client("ada");
    String url = "https://127.0.0.1:" + FreePorts.next();
    start(
        "listen-client-http-urls=" + url,
        "client-cert-auth=true",
        "cert-file=" + member.certificate(),
        "key-file=" + member.key(),
        "trusted-ca-file=" + authority.certificate());
    enableAuthentication();
    run(
        "curl",
        "-s",
        "--noproxy",
        "*",
        "--cacert",
        authority.certificate(),
        "--cert",
        ada.certificate(),
        "--key",
        ada.key(),
        url + "/users");
    awaitLine("'user':'ada'", "'UserList'", "'denied'");
  }

  private static void run(Object... command) throws Exception {
    assertEquals(
        0, new ProcessBuilder(Stream.of(command).map(String::valueOf).toList()).start().waitFor());
  }

  @Test
  void scheduledWorkHasLines() throws Exception {
    start("snapshot-dir=" + folder, "auto-compaction-retention=200ms");
    txn(put("success", "a"));
    awaitLine("'address':'','action':'Snapshot'", "'ok'");
    awaitLine("'address':'','action':'Compact'", "'ok'");
  }

  @Test
  void rotationKeepsTheNewestFiles() throws Exception {
    Path target = folder.resolve("linked (b).log");
    Files.createSymbolicLink(log(), target);
    start("audit-log-prefixes=*", "audit-log-max-size=1MiB", "audit-log-keep=2");
    for (int i = 0; i < 6; i++) {
      flood();
    }
    txn(put("success", "last"));
    awaitLine("'last'");
    assertTrue(Files.size(Path.of(target + ".2")) <= 1 << 20);
    assertFalse(Files.exists(Path.of(target + ".3")));
    server.awaitText("/metrics", NONE_LOST);
  }

  @Test
  void refusalsPushNoLineOutOfTheLog() throws Exception {
    start("audit-log-max-size=1MiB", "audit-log-keep=1");
    enableAuthentication();
    for (int i = 0; i < 500; i++) {
      assertEquals(401, server.send("GET", "/kv/" + "%01".repeat(1000)).status());
    }
    server.close();
    Path rotated = Path.of(log() + ".1");
    assertTrue(Files.readString(Files.exists(rotated) ? rotated : log()).contains("AuthEnable"));
  }

  @Test
  void floodsOfRefusalsHideNoOtherCallerAndAreCounted() throws Exception {
    start();
    post("auth/user/add", "{'name':'noisy','password':'secret'}");
    post("auth/user/add", "{'name':'other','password':'secret'}");
    enableAuthentication();
    for (String[] caller : List.of(login("noisy"), new String[0])) {
      // Ever shorter lines leave no rest of the budget.
      for (int length = 1000; length > 0; length /= 4) {
        for (int i = 0; i < (length == 1000 ? 200 : 10); i++) {
          server.send("GET", "/kv/" + "%01".repeat(length), caller);
        }
      }
    }
    awaitLine("'LinesLost'");
    post("auth/authenticate", "{'name':'root','password':'wrong'}");
    server.send("DELETE", "/kv/" + "k".repeat(500), login("other"));
    awaitLine("'user':'other'", "'DeleteRange'", "'denied'");
    awaitLine("'user':'root'", "'Login'", "'denied'");
  }

  @Test
  void failedWritesAreCountedAndTheLogRecovers() throws Exception {
    start("audit-log-prefixes=*");
    Files.delete(log());
    Files.createDirectory(log());
    txn(put("success", "a") + put("success", "b"));
    server.awaitText("/metrics", "metastore_audit_lines_lost_total 2.0");
    Files.delete(log());
    txn(put("success", "c"));
    awaitLine("'LinesLost'", "'count':2");
    awaitLine("'key':'c'");
  }

  @Test
  void stalledDiskHoldsNeitherRequestsNorTheStop() throws Exception {
    run("mkfifo", log());
    start("audit-log-prefixes=*");
    for (int i = 0; i < 8; i++) {
      flood();
    }
    assertFalse(server.send("GET", "/metrics").text().contains(NONE_LOST));
    post("auth/role/add", "{'name':'" + "\\u0001".repeat(1024) + "'}"); // longer than the puts
    server.close();
    String text = text();
    assertTrue(text.contains("'LinesLost'"));
    assertTrue(text.contains("'RoleAdd'"), "writes must leave room for administration");
  }

  @Test
  void badSettingsAreRefusedWithTheReason() {
    Map.of(
            "audit-log=" + folder.resolve("no/log"),
            "no such file or folder",
            "audit-log=" + folder,
            "cannot be written",
            "audit-log=" + folder.resolve("%d"),
            "percent sign",
            "audit-log=stdout",
            "must be a path",
            "audit-log-prefixes=a,,b",
            "must be prefixes",
            "audit-log-prefixes=a/*",
            "must be prefixes",
            "audit-log-max-size=100",
            "must be from 1MiB")
        .forEach(
            (flag, reason) -> {
              String message = assertThrows(Exception.class, () -> start(flag)).toString();
              assertTrue(message.contains(reason), message);
            });
    Map<String, List<String>> noFile = Map.of("audit-log-prefixes", List.of("a"));
    assertTrue(
        assertThrows(Exception.class, () -> new RestServer(folder, noFile))
            .toString()
            .contains("needs --audit-log"));
  }
}
