package io.metastore.app.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.net.Urls;
import io.metastore.core.tls.KeyFiles;
import io.metastore.core.tls.ProtocolOptions;
import io.metastore.core.tls.TlsOptions;
import io.metastore.core.tls.TrustOptions;
import io.metastore.core.tls.TrustOptions.Verified;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of the settings for TLS on the ports for clients and metrics. */
final class ClientSecurityTest {
  private static final String SECURE = "listen-client-urls=https://127.0.0.1:1";
  private static final KeyFiles KEYS = new KeyFiles(Path.of("/c"), Path.of("/k"));

  @TempDir private Path folder;

  private static ServerConfig config(String... flags) throws ConfigException {
    Map<String, List<String>> parsed = new HashMap<>();
    for (String flag : flags) {
      int equals = flag.indexOf('=');
      parsed
          .computeIfAbsent(flag.substring(0, equals), name -> new ArrayList<>())
          .add(flag.substring(equals + 1));
    }
    return ServerConfig.of(parsed, Map.of());
  }

  private static TlsOptions tls(String... flags) throws ConfigException {
    return config(flags).service().tls().clients().tls().orElseThrow();
  }

  @Test
  void certificateAloneProvesTheServerOnly() throws Exception {
    assertEquals(
        TlsOptions.of(KEYS, TrustOptions.of(Verified.SERVER)),
        tls(SECURE, "cert-file=/c", "key-file=/k"));
  }

  @Test
  void trustedAuthorityDemandsCertificatesOfClients() throws Exception {
    ServerConfig config = config(SECURE, "cert-file=/c", "key-file=/k", "trusted-ca-file=/ca");
    ClientSecurity security = config.service().tls().clients();
    assertEquals(Verified.BOTH, security.tls().orElseThrow().trust().verified());
    assertEquals(false, security.identifiesUsers());
  }

  @Test
  void etcdsFileHasAMappingForTls() throws Exception {
    Path file =
        Files.writeString(
            folder.resolve("etcd.yaml"),
            """
            listen-client-urls: https://127.0.0.1:1
            client-transport-security:
              cert-file: /c
              key-file: /k
              client-cert-auth: true
              trusted-ca-file: /ca
              allowed-cn: [a, b]
              allowed-hostname:
              auto-tls: false
            """);
    ClientSecurity security = config("config-file=" + file).service().tls().clients();
    assertEquals(
        new TrustOptions(
            Verified.BOTH,
            Optional.of(Path.of("/ca")),
            Optional.empty(),
            List.of("a", "b"),
            List.of()),
        security.tls().orElseThrow().trust());
    assertTrue(security.identifiesUsers());
  }

  @Test
  void versionsAndCipherSuitesAreEtcds() throws Exception {
    String[] flags = {
      SECURE,
      "cert-file=/c",
      "key-file=/k",
      "tls-max-version=TLS1.2",
      "cipher-suites=TLS_RSA_WITH_AES_128_CBC_SHA,TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305"
    };
    assertEquals(
        new ProtocolOptions(
            List.of("TLSv1.2"), List.of("TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256")),
        tls(flags).protocols());
  }

  @Test
  void serverMakesItsCertificateWhereEtcdDoes() throws Exception {
    ServerConfig config =
        config(SECURE, "auto-tls=true", "data-dir=/d", "self-signed-cert-validity=2");
    assertEquals(
        Optional.of(Duration.ofDays(730)), config.service().tls().clients().autoValidity());
    assertEquals(
        Path.of("/d/fixtures/client/cert.pem"),
        config
            .service()
            .tls()
            .clients()
            .tls()
            .orElseThrow()
            .identity()
            .orElseThrow()
            .certificate());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "cert-file=/c|needs --key-file too",
        "client-key-file=/k|needs --client-cert-file too",
        "listen-client-urls=https://h:1|needs a certificate: set --cert-file and --key-file, or"
            + " --auto-tls, or use http://",
        "client-cert-auth=true|has no effect without --cert-file and --key-file",
        "tls-min-version=1.2|must be TLS1.2 or TLS1.3",
        "cipher-suites=AES|must name cipher suites such as TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,"
            + " not AES",
        "cipher-suites=TLS_RSA_WITH_AES_128_CBC_SHA|must name a secure cipher suite",
        "client-crl-file=/r|needs --trusted-ca-file, because certificates are not checked without it",
        "self-signed-cert-validity=-1|must be a whole number from 1 to 100",
      })
  void settingsThatCannotWorkAreRefused(String flag, String reason) {
    ConfigException refused =
        assertThrows(ConfigException.class, () -> config("auto-tls=false", flag, with(flag)));
    assertEquals("--" + flag + ": " + reason, refused.getMessage());
  }

  /** Returns a flag that lets the refused one be looked at. */
  private static String with(String flag) {
    return flag.matches("(cert-file|client-key-file|client-cert-auth|listen).*")
        ? "auto-tls=false"
        : "auto-tls=true";
  }

  @ParameterizedTest
  @CsvSource({
    "http://127.0.0.1:1, METASTORE, '', false",
    "http://127.0.0.1:1, ETCD, '', false",
    "http://127.0.0.1:1, METASTORE, /password, false",
    "'https://127.0.0.1:1,http://127.0.0.1:2', METASTORE, '', true",
    "'https://127.0.0.1:1,http://127.0.0.1:2', ETCD, '', true",
    "'https://127.0.0.1:1,http://0.0.0.0:2', ETCD, '', false",
    "'https://127.0.0.1:1,http://0.0.0.0:2', METASTORE, /password, true",
    "'https://127.0.0.1:1,unix:///run/m', METASTORE, '', true"
  })
  void noUrlGoesAroundTheCheckOfCertificates(
      String urls, Dialect dialect, String password, boolean starts) throws Throwable {
    Map<String, List<String>> flags =
        Map.of(
            "listen-client-urls", List.of(urls),
            "cert-file", List.of("/c"),
            "key-file", List.of("/k"),
            "trusted-ca-file", List.of("/ca"),
            "initial-root-password-file", List.of(password));
    Executable start = () -> ServerConfig.of(flags, Map.of(), dialect);
    if (starts) {
      start.execute();
    } else {
      String refusal = assertThrows(ConfigException.class, start).toString();
      assertTrue(refusal.contains("checks nobody at http://"), refusal);
    }
  }

  @Test
  void theDefaultUrlDoesNotGoAroundTheCheckOfAnotherPort() {
    String http = "listen-client-http-urls=https://127.0.0.1:1";
    ConfigException refusal =
        assertThrows(
            ConfigException.class,
            () -> config(http, "cert-file=/c", "key-file=/k", "trusted-ca-file=/ca"));
    assertTrue(refusal.toString().contains("checks nobody at http://"), refusal::toString);
  }

  @Test
  void peerUrlWithoutTlsCannotDemandCertificates() {
    ConfigException refusal =
        assertThrows(
            ConfigException.class,
            () ->
                config(
                    "peer-cert-file=/c",
                    "peer-key-file=/k",
                    "peer-trusted-ca-file=/ca",
                    "peer-client-cert-auth=true"));
    assertTrue(refusal.toString().contains("checks nobody at http://"), refusal::toString);
  }

  @ParameterizedTest
  @ValueSource(strings = {"trusted-ca-file=/ca", "initial-root-password-file=/p"})
  void peerUrlWithoutTlsIsAllowedWhereThePeerKeyClosesIt(String credential) throws Exception {
    ServerConfig config =
        config(
            "listen-client-urls=https://127.0.0.1:1",
            "cert-file=/c",
            "key-file=/k",
            credential,
            "peer-cert-file=/c",
            "peer-key-file=/k",
            "peer-trusted-ca-file=/ca",
            "peer-client-cert-auth=true");
    assertEquals("http", config.member().peerUrls().getFirst().getScheme());
  }

  @Test
  void addressWithoutTlsIsWarnedOf() throws Exception {
    ServerConfig config =
        config(
            "listen-client-urls=https://127.0.0.1:1,http://127.0.0.1:2,unix:///run/m",
            "cert-file=/c",
            "key-file=/k");
    assertEquals(2, config.remarks().warnings().size());
    assertTrue(config.remarks().warnings().getFirst().contains("http://127.0.0.1:2 has no TLS"));
    assertEquals("/run/m", Urls.socketFile(config.member().clientUrls().get(2)).toString());
  }

  @Test
  void portZeroIsAnyFreePortForMembersAndClientsAlike() throws Exception {
    ServerConfig config =
        config("listen-client-urls=http://127.0.0.1:0", "listen-peer-urls=http://127.0.0.1:0");
    URI clients = config.member().clientUrls().getFirst();
    assertTrue(clients.getPort() > 0);
    assertEquals(List.of(clients), config.member().advertiseClientUrls());
    assertEquals(config.member().peerUrls(), config.cluster().initialCluster().get("default"));
  }
}
