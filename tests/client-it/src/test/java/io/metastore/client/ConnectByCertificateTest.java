package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.metastore.api.Metastore;
import io.metastore.api.RemoteSetup;
import io.metastore.api.TlsSource;
import io.metastore.api.error.RefusedException;
import io.metastore.api.error.UnavailableException;
import io.metastore.app.config.ServerConfig;
import io.metastore.app.plugin.StorageEngines;
import io.metastore.app.port.PortSecurity;
import io.metastore.app.server.Server;
import io.metastore.core.tls.CertificateRequest;
import io.metastore.core.tls.CertificateRequest.Usage;
import io.metastore.core.tls.CertifiedKey;
import io.metastore.core.tls.KeyFiles;
import io.metastore.raft.Node;
import io.metastore.support.RevocationList;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * Tests of our client with certificates of every kind, its own and those of servers. The tests of
 * the server have the same kinds for other clients.
 */
@Tag("long")
final class ConnectByCertificateTest {
  private static final Duration DAY = Duration.ofDays(1);
  private static final String HERE = "127.0.0.1";

  /** Short, because a call waits this long for a server that accepts its client. */
  private static final Duration ATTEMPT = Duration.ofMillis(500);

  /** Only a failing test waits so long for a server that serves its client. */
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  /** Certificate that a client or a server shows. */
  private enum Shown {
    ECDSA("", ""),
    RSA("", ""),
    ED25519("", ""),
    EARLY("is not valid yet", "is not valid yet"),
    OTHER_AUTHORITY(
        "was not issued by a trusted authority", "was not issued by a trusted authority"),
    REVOKED("is revoked", ""),
    OTHER_HOST("is for none of the allowed hosts", "No subject alternative names matching"),
    OTHER_NAME("has none of the allowed common names", ""),
    OTHER_USE("does not permit use for TLS client", "does not permit use for TLS server");

    private final String refusedClient;
    private final String refusedServer;

    /**
     * Creates a kind of certificate.
     *
     * @param refusedClient why a server refuses a client with it; empty if it does not
     * @param refusedServer why a client refuses a server with it; empty if it does not
     */
    Shown(String refusedClient, String refusedServer) {
      this.refusedClient = refusedClient;
      this.refusedServer = refusedServer;
    }

    private KeyPair key() throws GeneralSecurityException {
      return switch (this) {
        case RSA -> KeyPairGenerator.getInstance("RSA").generateKeyPair();
        case ED25519 -> KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
        default -> CertifiedKey.newKey();
      };
    }

    private CertificateRequest request(Usage right, Usage wrong) {
      Instant now = Instant.now();
      return new CertificateRequest(
          this == OTHER_NAME ? "guest" : "right",
          List.of(this == OTHER_HOST ? "10.0.0.1" : HERE),
          Set.of(this == OTHER_USE ? wrong : right),
          this == EARLY ? now.plus(DAY) : now.minus(DAY).minus(DAY),
          now.plus(DAY.multipliedBy(40)));
    }
  }

  @TempDir private static Path folder;

  private static final List<Server> SERVERS = new ArrayList<>();
  private static CertifiedKey authority;
  private static CertifiedKey stranger;
  private static Path trusted;

  @BeforeAll
  static void makeAuthorities() throws IOException {
    authority = authority("own");
    stranger = authority("other");
    trusted = write("authority", authority).certificate();
  }

  @AfterAll
  static void stop() {
    SERVERS.forEach(Server::close);
  }

  private static CertifiedKey authority(String name) {
    return CertifiedKey.selfSigned(
        CertifiedKey.newKey(),
        CertificateRequest.of(name, List.of(), Set.of(Usage.AUTHORITY), DAY));
  }

  private static KeyFiles write(String name, CertifiedKey key) throws IOException {
    KeyFiles files = new KeyFiles(folder.resolve(name + ".crt"), folder.resolve(name + ".key"));
    key.write(files);
    return files;
  }

  private static CertifiedKey issue(Shown shown, Usage right, Usage wrong)
      throws GeneralSecurityException {
    return (shown == Shown.OTHER_AUTHORITY ? stranger : authority)
        .issue(shown.key(), shown.request(right, wrong));
  }

  private static KeyFiles server(Shown shown) throws Exception {
    return write("server-" + shown, issue(shown, Usage.SERVER, Usage.CLIENT));
  }

  /** Starts a server. Returns its URL, with the scheme that a client uses. */
  private static String start(String scheme, String... flags) throws Exception {
    Map<String, List<String>> settings = new HashMap<>();
    settings.put("listen-client-urls", List.of(scheme + "://" + HERE + ":" + FreePorts.next()));
    settings.put("listen-peer-urls", List.of("http://" + HERE + ":" + FreePorts.next()));
    settings.put("request-timeout", List.of("60000"));
    settings.put("data-dir", List.of(folder.resolve("data" + SERVERS.size()).toString()));
    for (String flag : flags) {
      int equals = flag.indexOf('=');
      settings.put(flag.substring(0, equals), List.of(flag.substring(equals + 1)));
    }
    ServerConfig config = ServerConfig.of(settings, Map.of());
    SERVERS.add(
        Server.start(
            config, StorageEngines.installed(config).named("memory", "memory"), Node::start));
    return "https://" + config.member().clientUrls().getFirst().getAuthority();
  }

  private static String start(KeyFiles own, String... more) throws Exception {
    List<String> flags = new ArrayList<>(List.of(more));
    flags.add("cert-file=" + own.certificate());
    flags.add("key-file=" + own.key());
    return start("https", flags.toArray(String[]::new));
  }

  private static void assertServed(RemoteSetup options) {
    try (Metastore store = options.withRequestTimeout(PATIENCE).connect()) {
      store.put("/a", "1");
      assertEquals("1", store.get("/a").orElseThrow().valueText());
    }
  }

  /** Waits until the error of a call has the reason. */
  private static void assertRefused(String reason, RemoteSetup options) {
    try (Metastore store = options.withRequestTimeout(ATTEMPT).connect()) {
      Await.until(
          "the client says: " + reason,
          () -> {
            UnavailableException refused =
                assertThrows(UnavailableException.class, () -> store.get("/a"));
            String message = String.valueOf(refused.getMessage());
            assertEquals(1, message.lines().count(), message);
            return message.contains(reason);
          });
    }
  }

  @TestFactory
  Stream<DynamicTest> onlyServersWithTheRightCertificateAreUsed() {
    // A client has no list of revoked certificates and no allowed names.
    Set<Shown> others = Set.of(Shown.REVOKED, Shown.OTHER_NAME);
    return Stream.concat(
        Arrays.stream(Shown.values())
            .filter(shown -> !others.contains(shown))
            .map(
                shown ->
                    DynamicTest.dynamicTest(
                        shown.toString(),
                        () -> {
                          RemoteSetup options =
                              Metastore.remote(start(server(shown)))
                                  .withTls(TlsSource.trustingPem(trusted));
                          if (shown.refusedServer.isEmpty()) {
                            assertServed(options);
                          } else {
                            assertRefused(shown.refusedServer, options);
                          }
                        })),
        Stream.of(
            DynamicTest.dynamicTest(
                "--auto-tls",
                () -> {
                  String url = start("https", "auto-tls=true");
                  Path made =
                      folder.resolve("data" + (SERVERS.size() - 1) + "/fixtures/client/cert.pem");
                  assertServed(Metastore.remote(url).withTls(TlsSource.trustingPem(made)));
                }),
            DynamicTest.dynamicTest(
                "no TLS",
                () ->
                    assertRefused(
                        "not an SSL/TLS record",
                        Metastore.remote(start("http")).withTls(TlsSource.trustingPem(trusted))))));
  }

  @TestFactory
  Stream<DynamicTest> onlyClientsWithTheRightCertificateAreServed() throws Exception {
    Map<Shown, KeyFiles> clients = new HashMap<>();
    Path revocations = folder.resolve("revoked.crl");
    for (Shown shown : Shown.values()) {
      CertifiedKey client = issue(shown, Usage.CLIENT, Usage.SERVER);
      clients.put(shown, write("client-" + shown, client));
      if (shown == Shown.REVOKED) {
        Files.write(
            revocations,
            RevocationList.of(authority.certificate(), authority.key(), client.certificate()));
      }
    }
    String url =
        start(
            server(Shown.ECDSA),
            "trusted-ca-file=" + trusted,
            "client-cert-auth=true",
            "client-crl-file=" + revocations,
            "client-cert-allowed-cn=right",
            "client-cert-allowed-hostname=" + HERE);
    RemoteSetup options = Metastore.remote(url).withTls(TlsSource.trustingPem(trusted));
    return Stream.concat(
        clients.entrySet().stream()
            .map(
                client ->
                    DynamicTest.dynamicTest(
                        client.getKey().toString(),
                        () ->
                            assertClient(
                                client.getKey().refusedClient,
                                options.withTls(
                                    TlsSource.ofPem(
                                        client.getValue().certificate(),
                                        client.getValue().key(),
                                        trusted))))),
        Stream.of(
            DynamicTest.dynamicTest(
                "no certificate", () -> assertClient("Empty client certificate", options))));
  }

  @Test
  void unusableFilesAreRefusedAtOnce() throws Exception {
    KeyFiles right = write("right", issue(Shown.ECDSA, Usage.CLIENT, Usage.SERVER));
    Path encrypted = folder.resolve("encrypted.key");
    Files.writeString(
        encrypted, Files.readString(right.key()).replace("PRIVATE KEY", "ENCRYPTED PRIVATE KEY"));
    assertUnusable(
        encrypted + ": must be a key without a password",
        new KeyFiles(right.certificate(), encrypted));
    Instant now = Instant.now();
    KeyFiles late =
        write(
            "late",
            authority.issue(
                CertifiedKey.newKey(),
                new CertificateRequest(
                    "late", List.of(), Set.of(Usage.CLIENT), now.minus(DAY), now.minusSeconds(1))));
    assertUnusable(late.certificate() + ": the certificate expired at", late);
  }

  private static void assertUnusable(String reason, KeyFiles files) {
    RemoteSetup options =
        Metastore.remote("https://" + HERE + ":1")
            .withTls(TlsSource.ofPem(files.certificate(), files.key()));
    RefusedException refused =
        assertThrows(RefusedException.class, () -> options.connect().close());
    assertTrue(String.valueOf(refused.getMessage()).startsWith(reason), refused::toString);
  }

  /**
   * Checks what the client and the server say.
   *
   * @param refusal reason in the server's log; empty if the client is served
   */
  private static void assertClient(String refusal, RemoteSetup options) {
    if (refusal.isEmpty()) {
      assertServed(options);
      return;
    }
    Logger log = (Logger) LoggerFactory.getLogger(PortSecurity.class);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    // The server adds lines while the test reads them.
    lines.list = new CopyOnWriteArrayList<>();
    lines.start();
    log.addAppender(lines);
    try {
      assertRefused("certificate", options);
      Await.until(
          "the reason is in the log",
          () ->
              lines.list.stream()
                  .anyMatch(line -> line.getKeyValuePairs().toString().contains(refusal)));
    } finally {
      log.detachAppender(lines);
    }
  }
}
