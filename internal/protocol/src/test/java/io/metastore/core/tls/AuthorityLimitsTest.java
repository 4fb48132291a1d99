package io.metastore.core.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.core.tls.TrustOptions.Verified;
import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Certificates at the limits of their authorities, with the verdicts of Go's crypto/x509. */
final class AuthorityLimitsTest {
  private static final byte[] AUTHORITY = extension("551d13", hex("30030101ff"));
  private static final byte[] LAST_AUTHORITY = extension("551d13", hex("30060101ff020100"));
  private static final byte[] FOR_SERVERS = extension("551d25", hex("300a06082b06010505070301"));
  private static final byte[] FOR_CLIENTS = extension("551d25", hex("300a06082b06010505070302"));
  private static final byte[] NO_AUTHORITY = extension("551d13", hex("3000"));
  private static final TrustOptions RULES = TrustOptions.of(Verified.BOTH, Path.of("ca.crt"));

  private Instant end = Instant.now().plus(Duration.ofDays(1));

  private static byte[] hex(String text) {
    return HexFormat.of().parseHex(text);
  }

  private static byte[] extension(String identifier, byte[] value) {
    return Der.sequence(Der.identifier(identifier), Der.value(Der.OCTET_STRING, value));
  }

  private CertifiedKey issue(@Nullable CertifiedKey issuer, String name, byte[]... extensions)
      throws Exception {
    return issue(issuer, CertifiedKey.newKey(), name, extensions);
  }

  private CertifiedKey issue(
      @Nullable CertifiedKey issuer, KeyPair keys, String name, byte[]... extensions)
      throws Exception {
    X500Principal subject = new X500Principal("CN=" + name + ",O=shop");
    byte[] algorithm = KeyAlgorithm.ECDSA.signatureIdentifier();
    byte[] content =
        Der.sequence(
            Der.value(Der.CONTEXT | Der.CONSTRUCTED, Der.integer(BigInteger.TWO)),
            Der.integer(BigInteger.TEN),
            algorithm,
            (issuer == null ? subject : issuer.certificate().getSubjectX500Principal())
                .getEncoded(),
            Der.sequence(Der.time(end.minus(Duration.ofDays(9))), Der.time(end)),
            subject.getEncoded(),
            keys.getPublic().getEncoded(),
            Der.value(Der.CONTEXT | Der.CONSTRUCTED | 3, Der.sequence(extensions)));
    byte[] signed =
        KeyAlgorithm.ECDSA.sign(issuer == null ? keys.getPrivate() : issuer.key(), content);
    var encoded = new ByteArrayInputStream(Der.sequence(content, algorithm, Der.bits(signed)));
    return new CertifiedKey(
        (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(encoded),
        keys.getPrivate());
  }

  private static X509Certificate[] chain(CertifiedKey... keys) {
    return Stream.of(keys).map(CertifiedKey::certificate).toArray(X509Certificate[]::new);
  }

  private static PeerCheck trusting(TrustOptions rules, CertifiedKey... authorities)
      throws Exception {
    return new PeerCheck(TlsMaterial.jdkCheck(List.of(chain(authorities))), List.of(), rules);
  }

  private static Executable client(PeerCheck check, CertifiedKey... keys) {
    return () -> check.checkClientTrusted(chain(keys), "EC");
  }

  private static Executable server(PeerCheck check, CertifiedKey... keys) {
    return () -> check.checkServerTrusted(chain(keys), "UNKNOWN");
  }

  private static void assertRefused(String reason, Executable check) {
    String message = assertThrows(CertificateException.class, check).toString();
    assertTrue(message.contains(reason), message);
  }

  @Test
  void theUsageOfEveryAuthorityCounts() throws Throwable {
    CertifiedKey root = issue(null, "ca", AUTHORITY);
    CertifiedKey web = issue(root, "web", AUTHORITY, FOR_SERVERS);
    CertifiedKey staff = issue(root, "staff", AUTHORITY, FOR_CLIENTS);
    CertifiedKey ofWeb = issue(web, "root", NO_AUTHORITY);
    CertifiedKey ofStaff = issue(staff, "ada", NO_AUTHORITY);

    for (PeerCheck check : List.of(trusting(RULES, root), trusting(RULES, web, staff))) {
      server(check, ofWeb, web).execute();
      client(check, ofStaff, staff, root).execute();
      assertRefused("clientAuth", client(check, ofWeb, web));
      assertRefused("serverAuth", server(check, ofStaff, staff));
    }
    assertRefused("serverAuth", client(trusting(RULES.withServersOnly(), root), ofStaff, staff));
  }

  @Test
  void pathLengthAndValidityOfTheTrustedAuthorityCount() throws Throwable {
    CertifiedKey root = issue(null, "ca", LAST_AUTHORITY);
    CertifiedKey middle = issue(root, "middle", AUTHORITY);
    CertifiedKey app = issue(root, "app", NO_AUTHORITY);

    client(trusting(RULES, root), app, root).execute();
    assertRefused(
        "authorities below",
        client(trusting(RULES, root), issue(middle, "app", NO_AUTHORITY), middle));

    end = Instant.now().minusSeconds(60);
    CertifiedKey expired = issue(null, TestFiles.keys(root), "ca", AUTHORITY);
    assertRefused("expired", client(trusting(RULES, expired), app));
    client(trusting(RULES, expired, root), app, expired).execute();
  }

  @Test
  void aCertificateThatIsTrustedItselfNeedsNoAuthority() throws Throwable {
    CertifiedKey own = issue(issue(null, "ca", AUTHORITY), "app", NO_AUTHORITY);

    client(trusting(RULES, own), own).execute();
    assertThrows(
        CertificateException.class, client(trusting(RULES, own), issue(own, "root", NO_AUTHORITY)));
  }

  @ParameterizedTest
  @CsvSource({
    "0, 2, shop.example, 2, app.SHOP.example, true",
    "0, 2, shop.example, 2, shop.example, true",
    "0, 2, shop.example, 2, *.shop.example, true",
    "0, 2, shop.example, 7, 10.0.0.1, true",
    "0, 2, shop.example, 2, myshop.example, false",
    "1, 2, db.shop.example, 2, app.shop.example, true",
    "1, 2, db.shop.example, 2, a.db.shop.example, false",
    "1, 2, db.shop.example, 2, *.shop.example, false",
    "1, 2, db.shop.example, 2, d*.shop.example, false",
    "1, 2, db.shop.example, 2, db.shop.example., false",
    "0, 2, .shop.example, 2, app.shop.example, true",
    "0, 2, .shop.example, 2, shop.example, false",
    "0, 7, 0a000000ffffff00, 7, 10.0.0.9, true",
    "0, 7, 0a000000ffffff00, 7, 10.0.1.9, false",
    "0, 7, 0a000000ffffff00, 7, ::1, false",
    "0, 1, shop.example, 1, ada@shop.example, true",
    "0, 1, bob@shop.example, 1, ada@shop.example, false",
    "0, 6, shop.example, 6, spiffe://shop.example/app, true",
    "0, 6, shop.example, 6, spiffe://other.example/shop.example, false",
    "0, 4, O=shop, 2, app.example, true",
    "0, 4, O=other, 2, app.example, false"
  })
  void onlyAlternativeNamesAndSubjectsAreLimitedByEachAuthority(
      int list, int kind, String base, int nameKind, String name, boolean accepted)
      throws Throwable {
    byte[] encoded =
        switch (kind) {
          case 4 ->
              Der.value(Der.CONTEXT | Der.CONSTRUCTED | kind, new X500Principal(base).getEncoded());
          case 7 -> Der.value(Der.CONTEXT | kind, hex(base));
          default -> Der.value(Der.CONTEXT | kind, base.getBytes(US_ASCII));
        };
    byte[] own = nameKind == 7 ? InetAddress.getByName(name).getAddress() : name.getBytes(US_ASCII);
    byte[] names = extension("551d11", Der.sequence(Der.value(Der.CONTEXT | nameKind, own)));
    CertifiedKey root = issue(null, "ca", AUTHORITY);
    CertifiedKey team = issue(root, "team", AUTHORITY, nameConstraints(list, encoded));
    CertifiedKey issuing = issue(team, "issuing", AUTHORITY);
    CertifiedKey app = issue(issuing, "root", names);

    for (PeerCheck check : List.of(trusting(RULES, root), trusting(RULES, team))) {
      // The JDK checks a chain in another order by other code.
      List<Executable> sides =
          new ArrayList<>(
              List.of(client(check, app, issuing, team), client(check, app, team, issuing)));
      if (nameKind == 2) {
        sides.add(server(check, app, issuing, team));
      }
      for (Executable side : sides) {
        if (accepted) {
          side.execute();
        } else {
          assertRefused("may not issue for", side);
        }
      }
    }
  }

  private static byte[] nameConstraints(int list, byte[] name) {
    byte[] limits =
        Der.sequence(Der.value(Der.CONTEXT | Der.CONSTRUCTED | list, Der.sequence(name)));
    return Der.sequence(
        Der.identifier("551d1e"), hex("0101ff"), Der.value(Der.OCTET_STRING, limits));
  }

  @Test
  void aCommonNameIsLimitedOnlyWhereItStandsForAHost() throws Throwable {
    byte[] domain = Der.value(Der.CONTEXT | 2, "shop.example".getBytes(US_ASCII));
    CertifiedKey root = issue(null, "ca", AUTHORITY);
    CertifiedKey team = issue(root, "team", AUTHORITY, nameConstraints(0, domain));
    CertifiedKey job = issue(team, "backup-job", NO_AUTHORITY);

    for (PeerCheck check : List.of(trusting(RULES, root), trusting(RULES, team))) {
      client(check, job, team).execute();
      server(check, issue(team, "db.shop.example", NO_AUTHORITY), team).execute();
      assertRefused("may not issue for backup-job", server(check, job, team));
    }
    CertifiedKey forged =
        issue(issue(null, "ca", AUTHORITY), "team", AUTHORITY, nameConstraints(0, domain));
    assertThrows(
        CertificateException.class,
        client(trusting(RULES, root), issue(forged, "backup-job", NO_AUTHORITY), forged));
  }

  /** The JDK's check of the host finds db.shop.example in each of these common names. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "db.shop.example",
        "d\u00adb.shop.example",
        "db\u3002shop.example",
        "db.shop.example+CN=app.elsewhere.example",
        // As a UniversalString.
        "#1c3c00000064000000620000002e00000073000000680000006f000000700000002e0000006500000078000000610000006d000000700000006c00000065"
      })
  void noSpellingOfACommonNameStandsForAnExcludedHost(String name) throws Throwable {
    CertifiedKey root = issue(null, "ca", AUTHORITY);
    CertifiedKey other = issue(root, "team", AUTHORITY, excluding("web.shop.example"));
    CertifiedKey team = issue(root, "team", AUTHORITY, excluding("db.shop.example"));
    PeerCheck check = trusting(RULES, root);

    handshake(check, "db.shop.example", issue(other, name, NO_AUTHORITY), other);
    CertifiedKey beyond = issue(team, name, NO_AUTHORITY);
    String refusal =
        assertThrows(SSLException.class, () -> handshake(check, "db.shop.example", beyond, team))
            .toString();
    assertTrue(refusal.contains("may not issue for db.shop.example"), refusal);
  }

  private static byte[] excluding(String host) {
    return nameConstraints(1, Der.value(Der.CONTEXT | 2, host.getBytes(US_ASCII)));
  }

  /** Makes a handshake in memory with a server that has some certificates. */
  private static void handshake(PeerCheck check, String host, CertifiedKey... keys)
      throws Exception {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setKeyEntry("own", keys[0].key(), new char[0], chain(keys));
    KeyManagerFactory own = KeyManagerFactory.getInstance("SunX509");
    own.init(store, new char[0]);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(own.getKeyManagers(), new TrustManager[] {check}, null);
    SSLEngine server = context.createSSLEngine();
    server.setUseClientMode(false);
    SSLEngine client = context.createSSLEngine(host, 443);
    client.setUseClientMode(true);
    SSLParameters parameters = client.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    client.setSSLParameters(parameters);

    ByteBuffer toServer = ByteBuffer.allocate(1 << 16);
    ByteBuffer toClient = ByteBuffer.allocate(1 << 16);
    client.beginHandshake();
    while (client.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING) {
      step(client, toClient, toServer);
      step(server, toServer, toClient);
    }
  }

  private static void step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
    switch (engine.getHandshakeStatus()) {
      case NEED_TASK -> engine.getDelegatedTask().run();
      case NEED_WRAP -> engine.wrap(ByteBuffer.allocate(0), out);
      default -> {
        engine.unwrap(in.flip(), ByteBuffer.allocate(1 << 15));
        in.compact();
      }
    }
  }
}
