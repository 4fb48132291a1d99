package io.metastore.app.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.core.tls.KeyFiles;
import io.metastore.core.tls.TlsOptions;
import io.metastore.core.tls.TrustOptions;
import io.metastore.core.tls.TrustOptions.Verified;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PeerSecurityTest {
  private static final String SECURE = "listen-peer-urls=https://127.0.0.1:1";

  private static PeerSecurity security(String... flags) throws ConfigException {
    Map<String, List<String>> given = new HashMap<>();
    for (String flag : flags) {
      int equals = flag.indexOf('=');
      given.put(flag.substring(0, equals), List.of(flag.substring(equals + 1)));
    }
    return ServerConfig.of(given, Map.of()).service().tls().peers();
  }

  @Test
  void flagsAreThoseOfEtcd() throws Exception {
    PeerSecurity security =
        security(
            SECURE,
            "peer-cert-file=/c",
            "peer-key-file=/k",
            "peer-client-cert-file=/cc",
            "peer-client-key-file=/ck",
            "peer-trusted-ca-file=/ca",
            "peer-crl-file=/crl",
            "peer-cert-allowed-cn=member");
    TlsOptions options = security.port().options().orElseThrow();
    assertEquals(Optional.of(new KeyFiles(Path.of("/c"), Path.of("/k"))), options.identity());
    assertEquals(
        Optional.of(new KeyFiles(Path.of("/cc"), Path.of("/ck"))), options.clientIdentity());
    assertEquals(
        new TrustOptions(
            Verified.BOTH,
            Optional.of(Path.of("/ca")),
            Optional.of(Path.of("/crl")),
            List.of("member"),
            List.of(),
            true,
            false),
        options.trust());
  }

  @Test
  void certificateOfItsOwnEncryptsAndProvesNothing() throws Exception {
    PeerSecurity security = security(SECURE, "peer-auto-tls=true", "data-dir=/d");
    TlsOptions options = security.port().options().orElseThrow();
    assertEquals(Verified.NONE, options.trust().verified());
    assertEquals(
        Path.of("/d/fixtures/peer/cert.pem"), options.identity().orElseThrow().certificate());
  }

  @Test
  void aMemberWithoutHttpsKeepsItsCertificateForMembersThatHaveSwitched() throws Exception {
    String mixed = "initial-cluster=default=http://127.0.0.1:2380,b=https://h:1";
    assertTrue(
        security("peer-cert-file=/c", "peer-key-file=/k", mixed).port().options().isPresent());
  }

  @Test
  void certificateOfAClientIsNoneOfAMember() throws Exception {
    assertTrue(
        security(SECURE, "peer-cert-file=/c", "peer-key-file=/k", "peer-trusted-ca-file=/ca")
            .port()
            .options()
            .orElseThrow()
            .trust()
            .serversOnly());
  }

  @Test
  void certificateIsAcceptedFromAnyHostOnlyIfTheOperatorSaysSo() throws Exception {
    assertFalse(
        security(
                SECURE,
                "peer-cert-file=/c",
                "peer-key-file=/k",
                "peer-trusted-ca-file=/ca",
                "peer-skip-client-san-verification=true")
            .port()
            .options()
            .orElseThrow()
            .trust()
            .sourceChecked());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "listen-peer-urls=https://h:1|needs a certificate: set --peer-cert-file and --peer-key-file,"
            + " or --peer-auto-tls, or use http://",
        "initial-advertise-peer-urls=https://h:1|must have http:// like --listen-peer-urls",
        "initial-cluster=default=http://127.0.0.1:2380,b=https://h:1|must have http:// like"
            + " --listen-peer-urls",
      })
  void urlsThatCannotWorkAreRefused(String flag, String reason) {
    ConfigException refused = assertThrows(ConfigException.class, () -> security(flag));
    assertEquals("--" + flag + ": " + reason, refused.getMessage());
  }

  @ParameterizedTest
  @CsvSource({"https,http,new", "http,https,existing"})
  void theOwnEntryInTheListMustHaveTheSchemeOfThePort(String port, String entry, String state) {
    String list = "initial-cluster=default=" + entry + "://localhost:2380";
    String[] flags = {
      "listen-peer-urls=" + port + "://127.0.0.1:2380",
      "peer-cert-file=/c",
      "peer-key-file=/k",
      "initial-cluster-state=" + state,
      list
    };
    assertEquals(
        "--" + list + ": must have " + port + ":// like --listen-peer-urls",
        assertThrows(ConfigException.class, () -> security(flags)).getMessage());
  }
}
