package io.metastore.app.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.metastore.app.Programs;
import io.metastore.app.differential.OurNode;
import io.metastore.app.port.PortSecurity;
import io.metastore.core.tls.CertificateRequest;
import io.metastore.core.tls.CertificateRequest.Usage;
import io.metastore.core.tls.CertifiedKey;
import io.metastore.core.tls.KeyFiles;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * Tests of one server that demands certificates. Its files change during the tests. The clients are
 * etcdctl, curl, jetcd and gRPC for Java.
 */
final class TlsIT {
  /** Time after which etcdctl gives up a connection that is refused. */
  private static final String REFUSED_AFTER = "500ms";

  @TempDir private static Path folder;

  private static Authority authority;
  private static KeyFiles serverFiles;
  private static Path trusted;
  private static Path revocations;
  private static OurNode server;
  private static String url;

  @BeforeAll
  static void start() throws Exception {
    authority = new Authority(folder, "authority");
    serverFiles = authority.issue(CertifiedKey.newKey(), Authority.request("server", Usage.SERVER));
    trusted = Files.copy(authority.certificate(), folder.resolve("trusted.crt"));
    revocations = folder.resolve("revoked.crl");
    authority.revoke(revocations, authority.client("revoked"));
    url = "https://127.0.0.1:" + FreePorts.next();
    server =
        OurNode.start(
            folder,
            "memory",
            Map.of(
                "listen-client-urls", url,
                "cert-file", serverFiles.certificate().toString(),
                "key-file", serverFiles.key().toString(),
                "trusted-ca-file", trusted.toString(),
                "client-crl-file", revocations.toString(),
                "client-cert-allowed-hostname", "127.0.0.1",
                "client-cert-auth", "true"));
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static TlsClients clients(KeyFiles client) {
    return new TlsClients(url, authority.certificate(), client);
  }

  private static String etcdctl(KeyFiles client, String... arguments) throws Exception {
    return clients(client).etcdctl(arguments);
  }

  private static String curl(KeyFiles client) throws Exception {
    return clients(client).curl();
  }

  private static String http(KeyFiles client, String path, String... options) throws Exception {
    return new TlsClients(url, authority.certificate(), client).get(path, options);
  }

  @TestFactory
  Stream<DynamicTest> clientsWithAValidCertificateAreServed() {
    return Stream.of("EC", "RSA", "Ed25519")
        .map(
            algorithm ->
                DynamicTest.dynamicTest(
                    algorithm,
                    () -> {
                      KeyFiles client =
                          authority.issue(
                              Authority.key(algorithm), Authority.request(algorithm, Usage.CLIENT));
                      assertEquals("0 OK", etcdctl(client, "put", algorithm, "1"));
                      assertTrue(curl(client).startsWith("0 {\"health\":\"true\""));
                      // jetcd's library for TLS cannot read keys of the third kind.
                      assertTrue(
                          algorithm.equals("Ed25519") || clients(client).jetcd().startsWith("0 "));
                    }));
  }

  @TestFactory
  Stream<DynamicTest> clientsWithoutOneAreRefusedWithTheReasonInTheLog() throws Exception {
    Instant now = Instant.now();
    Duration day = Duration.ofDays(1);
    return Stream.of(
            refusal("revoked", new KeyFiles(file("revoked.crt"), file("revoked.key"))),
            refusal(
                "was not issued by a trusted authority",
                new Authority(folder, "other").client("stranger")),
            refusal(
                "has expired",
                issue("late", Usage.CLIENT, now.minus(day).minus(day), now.minus(day))),
            refusal(
                "is not valid yet",
                issue("early", Usage.CLIENT, now.plus(day), now.plus(day).plus(day))),
            refusal(
                "does not permit use for TLS client",
                issue("wrong-use", Usage.SERVER, now.minus(day), now.plus(day))),
            refusal(
                "is for none of the allowed hosts",
                issue("elsewhere", Usage.CLIENT, now.minus(day), now.plus(day))))
        .flatMap(tests -> tests);
  }

  private static Path file(String name) {
    return folder.resolve(name);
  }

  private static KeyFiles issue(String name, Usage usage, Instant start, Instant end)
      throws IOException {
    return authority.issue(
        CertifiedKey.newKey(), new CertificateRequest(name, List.of(), Set.of(usage), start, end));
  }

  private static Stream<DynamicTest> refusal(String reason, KeyFiles client) {
    return Stream.of(
        DynamicTest.dynamicTest(reason + ", curl", () -> assertLogged(reason, () -> curl(client))),
        // jetcd shows no certificate if the server does not name its authority.
        DynamicTest.dynamicTest(
            reason + ", jetcd", () -> assertTrue(clients(client).jetcd().startsWith("1 "))),
        DynamicTest.dynamicTest(
            reason + ", etcdctl",
            () ->
                assertLogged(
                    reason,
                    () ->
                        etcdctl(
                            client,
                            "--dial-timeout=" + REFUSED_AFTER,
                            "--command-timeout=" + REFUSED_AFTER,
                            "get",
                            "a"))));
  }

  /** Client whose connection is refused. */
  @FunctionalInterface
  private interface Refused {
    String run() throws Exception;
  }

  private static void assertLogged(String reason, Refused client) throws Exception {
    Logger log = (Logger) LoggerFactory.getLogger(PortSecurity.class);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    // The server adds lines while the test reads them.
    lines.list = new CopyOnWriteArrayList<>();
    lines.start();
    log.addAppender(lines);
    try {
      // On a busy machine, a client may give up before its certificate is checked.
      Await.until(
          "the reason is in the log",
          () -> {
            assertRefused(client);
            return lines.list.stream()
                .anyMatch(line -> line.getKeyValuePairs().toString().contains(reason));
          });
    } finally {
      log.detachAppender(lines);
    }
  }

  private static void assertRefused(Refused client) {
    String result;
    try {
      result = client.run();
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
    assertFalse(result.startsWith("0 "), result);
  }

  @Test
  @DisplayName("76: a client without a token is the user in its certificate")
  void certificateNamesTheUser() throws Exception {
    KeyFiles root = authority.client("root");
    KeyFiles alice = authority.client("alice");
    assertEquals("0 User root created", etcdctl(root, "user", "add", "--no-password", "root"));
    assertEquals(
        "0 Role root is granted to user root", etcdctl(root, "user", "grant-role", "root", "root"));
    assertEquals("0 User alice created", etcdctl(root, "user", "add", "alice:secret"));
    assertEquals("0 Authentication Enabled", etcdctl(root, "auth", "enable"));
    try {
      assertEquals("0 OK", etcdctl(root, "put", "user", "1"));
      assertTrue(etcdctl(alice, "get", "user").contains("permission denied"));
      // The token counts, not the certificate.
      assertTrue(etcdctl(root, "--user=alice:secret", "get", "user").contains("permission denied"));
      assertEquals("0 1", http(root, "/kv/user"));
      assertTrue(http(alice, "/kv/user").contains("403"));
      // The JSON gateway takes no user from a certificate.
      for (String version : List.of("--http1.1", "--http2")) {
        String answer =
            http(root, "/v3/kv/range", version, "--no-fail", "--data", "{\"key\":\"dXNlcg==\"}");
        assertTrue(answer.contains("user name is empty"), answer);
      }
      // A browser sends the user's certificate for any page.
      String foreign = http(root, "/kv/user", "--header", "Origin: https://evil.example");
      assertTrue(foreign.contains("403"), foreign);
      for (String site : List.of("cross-site", "same-site", "same-origin", "none")) {
        String answer = http(root, "/kv/user", "--header", "Sec-Fetch-Site: " + site);
        assertTrue(site.endsWith("-site") ? answer.contains("403") : answer.equals("0 1"), answer);
      }
      String linked =
          http(
              root,
              "/kv/user",
              "--header",
              "Sec-Fetch-Site: cross-site",
              "--header",
              "Sec-Fetch-Dest: document");
      assertTrue(linked.contains("401"), linked);
    } finally {
      assertEquals("0 Authentication Disabled", etcdctl(root, "auth", "disable"));
    }
  }

  @Test
  void noCallFailsWhileFilesChange() throws Exception {
    KeyFiles late = authority.client("late");
    Process watch = watchOverHttp2(late);
    try (SteadyCalls calls =
        new SteadyCalls(url, authority.certificate(), authority.client("load"))) {
      // The certificate, with another algorithm.
      replace(
          authority.issue(Authority.key("RSA"), Authority.request("next-server", Usage.SERVER)));
      calls.awaitServer("next-server");
      // The revocations, then the authority by way of both.
      authority.revoke(revocations, late);
      Authority next = new Authority(folder, "next");
      Files.writeString(trusted, Files.readString(trusted) + Files.readString(next.certificate()));
      KeyFiles newcomer = next.client("newcomer");
      Await.until("the new authority is trusted", () -> isServed(newcomer));
      assertLogged("is revoked", () -> curl(late));
      Await.until("the watch of the revoked client has ended", () -> !watch.isAlive());
      calls.assertNoneFailed();
    } finally {
      watch.destroyForcibly();
    }
  }

  /** Starts curl with a watch, and waits until the response begins. */
  private static Process watchOverHttp2(KeyFiles client) throws IOException {
    Process curl =
        new ProcessBuilder(
                Programs.require("curl").toString(),
                "-siN",
                "--cacert",
                authority.certificate().toString(),
                "--cert",
                client.certificate().toString(),
                "--key",
                client.key().toString(),
                url + "/kv/quiet?watch")
            .start();
    assertEquals("HTTP/2 200 ", curl.inputReader().readLine());
    return curl;
  }

  private static boolean isServed(KeyFiles client) {
    try {
      return curl(client).startsWith("0 ");
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  private static void replace(KeyFiles next) throws IOException {
    Files.move(next.certificate(), serverFiles.certificate(), StandardCopyOption.REPLACE_EXISTING);
    Files.move(next.key(), serverFiles.key(), StandardCopyOption.REPLACE_EXISTING);
  }
}
