package io.metastore.app.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.app.TestServer;
import io.metastore.app.config.ServerConfig;
import io.metastore.app.server.Server;
import io.metastore.core.tls.CertificateRequest;
import io.metastore.core.tls.CertificateRequest.Usage;
import io.metastore.core.tls.CertifiedKey;
import io.metastore.core.tls.KeyFiles;
import io.metastore.testkit.network.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests of servers that prove their identity and ask for none. Each has a certificate of another
 * kind; etcdctl, curl and jetcd connect to all of them.
 */
final class ServerCertificateIT {
  private static final Duration DAY = Duration.ofDays(1);

  /** Time after which etcdctl gives up a server that it does not trust. */
  private static final String REFUSED_AFTER = "300ms";

  private static final String ACCEPTED_WITHIN = "60s";

  @TempDir private static Path folder;

  private static final List<Server> SERVERS = new ArrayList<>();
  private static Authority authority;

  @BeforeAll
  static void createAuthority() throws Exception {
    authority = new Authority(folder, "authority");
  }

  @AfterAll
  static void stop() {
    SERVERS.forEach(Server::close);
  }

  /** Starts a server. Returns its URL, with the scheme that a client uses. */
  private static String start(String scheme, String... flags) throws Exception {
    Map<String, List<String>> settings = new HashMap<>();
    settings.put("listen-client-urls", List.of(scheme + "://127.0.0.1:" + FreePorts.next()));
    settings.put("listen-peer-urls", List.of("http://127.0.0.1:" + FreePorts.next()));
    settings.put("data-dir", List.of(folder.resolve("data").toString()));
    for (String flag : flags) {
      int equals = flag.indexOf('=');
      settings.put(flag.substring(0, equals), List.of(flag.substring(equals + 1)));
    }
    ServerConfig config = ServerConfig.of(settings, Map.of());
    SERVERS.add(TestServer.start(config));
    return "https://" + config.member().clientUrls().getFirst().getAuthority();
  }

  private static String start(KeyFiles own) throws Exception {
    return start("https", "cert-file=" + own.certificate(), "key-file=" + own.key());
  }

  private static KeyFiles issue(String name, String host, Usage usage, Instant start)
      throws Exception {
    return authority.issue(
        CertifiedKey.newKey(),
        new CertificateRequest(
            name, List.of(host), Set.of(usage), start, Instant.now().plus(DAY.multipliedBy(40))));
  }

  /**
   * Returns a test for each client.
   *
   * @param refusal pattern for the reason why clients refuse the server; empty if they do not
   */
  private static Stream<DynamicTest> clients(
      String name, String url, Path trusted, String refusal) {
    TlsClients clients = new TlsClients(url, trusted, Optional.empty());
    // etcdctl tries again until its time is over, and does not say why.
    String time = refusal.isEmpty() ? ACCEPTED_WITHIN : REFUSED_AFTER;
    String[] get = {"--dial-timeout=" + time, "--command-timeout=" + time, "get", "a"};
    return Stream.of(
        DynamicTest.dynamicTest(
            name + ", etcdctl",
            () -> assertEquals(refusal.isEmpty(), clients.etcdctl(get).startsWith("0"))),
        DynamicTest.dynamicTest(name + ", curl", () -> assertResult(refusal, clients.curl())),
        DynamicTest.dynamicTest(name + ", jetcd", () -> assertResult(refusal, clients.jetcd())));
  }

  private static void assertResult(String refusal, String result) {
    assertEquals(refusal.isEmpty(), result.startsWith("0 "), result);
    assertTrue(Pattern.compile(refusal).matcher(result).find(), result);
  }

  private static Stream<DynamicTest> clients(String name, KeyFiles own, String refusal)
      throws Exception {
    return clients(name, start(own), authority.certificate(), refusal);
  }

  @TestFactory
  Stream<DynamicTest> validCertificatesOfEveryKindAreAccepted() throws Exception {
    Stream<DynamicTest> tests = Stream.of();
    for (String algorithm : List.of("EC", "RSA", "Ed25519")) {
      KeyFiles own =
          authority.issue(
              Authority.key(algorithm), Authority.request("server-" + algorithm, Usage.SERVER));
      tests = Stream.concat(tests, clients(algorithm, own, ""));
    }
    String auto = start("https", "auto-tls=true");
    Path made = folder.resolve("data/fixtures/client/cert.pem");
    return Stream.concat(tests, clients("--auto-tls", auto, made, ""));
  }

  @TestFactory
  Stream<DynamicTest> otherServersAreRefusedWithTheReason() throws Exception {
    Instant now = Instant.now();
    return Stream.of(
            clients(
                "not valid yet",
                issue("early", "127.0.0.1", Usage.SERVER, now.plus(DAY)),
                "not yet valid|NotBefore"),
            clients(
                "another host",
                issue("elsewhere", "10.0.0.1", Usage.SERVER, now.minus(DAY)),
                "valid for 10.0.0.1|target host name|matching IP address"),
            clients(
                "another usage",
                issue("client", "127.0.0.1", Usage.CLIENT, now.minus(DAY)),
                "incompatible key usage|certificate purpose|does not permit use"),
            clients(
                "another authority",
                new Authority(folder, "stranger")
                    .issue(
                        CertifiedKey.newKey(), Authority.request("unknown-server", Usage.SERVER)),
                "unknown authority|issuer certificate|valid certification path"),
            clients(
                "no TLS",
                start("http"),
                authority.certificate(),
                "look like a TLS|wrong version|not an SSL/TLS"))
        .flatMap(tests -> tests);
  }

  @TestFactory
  Stream<DynamicTest> serverStartsWithAnExpiredCertificateWhichClientsRefuse() throws Exception {
    Instant now = Instant.now();
    KeyFiles late =
        authority.issue(
            CertifiedKey.newKey(),
            new CertificateRequest(
                "late",
                List.of("127.0.0.1"),
                Set.of(Usage.SERVER),
                now.minus(DAY.multipliedBy(2)),
                now.minus(DAY)));
    return clients("expired", late, "expired|NotAfter");
  }
}
