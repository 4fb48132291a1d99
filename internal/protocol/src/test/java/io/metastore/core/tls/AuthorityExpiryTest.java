package io.metastore.core.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.core.tls.CertificateRequest.Usage;
import io.metastore.core.tls.TrustOptions.Verified;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AuthorityExpiryTest {
  private final KeyPair oldKey = CertifiedKey.newKey();
  private final CertifiedKey old = authority(oldKey, 1);
  private final CertifiedKey next = authority(CertifiedKey.newKey(), 100);

  @TempDir private Path folder;
  private Instant now = Instant.now();

  private static CertificateRequest request(String name, int days) {
    return CertificateRequest.of(name, List.of(), Set.of(Usage.AUTHORITY), Duration.ofDays(days));
  }

  private static CertifiedKey authority(KeyPair key, int days) {
    return CertifiedKey.selfSigned(key, request("ca", days));
  }

  private String pem(CertifiedKey... keys) throws Exception {
    StringBuilder text = new StringBuilder();
    for (CertifiedKey key : keys) {
      text.append(Files.readString(new TestFiles(folder).trust(key)));
    }
    return text.toString();
  }

  private TlsCredentials side(KeyFiles own, CertifiedKey... listed) throws Exception {
    Path trusted = Files.writeString(folder.resolve("trusted.crt"), pem(listed));
    TlsOptions options = TlsOptions.of(own, TrustOptions.of(Verified.BOTH, trusted));
    return TlsCredentials.load("tests", options, () -> now);
  }

  private KeyFiles issuedBy(CertifiedKey issuer, String name) throws Exception {
    return new TestFiles(folder).write(name, TestFiles.member(issuer, name));
  }

  private TlsCredentials server(CertifiedKey issuer, CertifiedKey... listed) throws Exception {
    return side(issuedBy(issuer, "server"), listed);
  }

  private void assertCounts(CertifiedKey expected, TlsCredentials server) {
    assertEquals(
        Map.of(folder.resolve("trusted.crt"), expected.certificate().getNotAfter().toInstant()),
        server.authorityExpiries());
  }

  @Test
  void theIssuerOfTheOwnCertificateCountsUnlessItIsRenewed() throws Exception {
    assertCounts(old, server(old, next, old));
    CertifiedKey renewed = authority(oldKey, 50);
    assertCounts(renewed, server(old, old, renewed));
  }

  @Test
  void anotherOneCountsFromItsFirstClientOn() throws Exception {
    TlsCredentials server = server(next, next, old);
    Handshake.run(server, side(issuedBy(next, "client"), next, old), "localhost");
    assertCounts(next, server);
    Handshake.run(server, side(issuedBy(old, "client"), next, old), "localhost");
    assertCounts(old, server);

    // The client's connection outlasts a renewal of the server's certificate.
    var _ = issuedBy(next, "server");
    server.follow();
    server.follow();
    assertCounts(old, server);
  }

  @Test
  void anExpiredOneCountsWhileItIsNeeded() throws Exception {
    now = now.plus(Duration.ofDays(2));
    assertCounts(next, server(next, next, old));
    assertCounts(old, server(old, next, old));
    assertCounts(old, server(next, old));
  }

  @Test
  void anExpiredOneThatHasOnlyCrossSignedTheRootIsNotNeeded() throws Exception {
    CertifiedKey root = TestFiles.authority("root");
    KeyFiles own = issuedBy(root, "server");
    String crossSigned = pem(old.issue(TestFiles.keys(root), request("root", 100)));
    Files.writeString(own.certificate(), Files.readString(own.certificate()) + crossSigned);
    now = now.plus(Duration.ofDays(2));
    assertCounts(root, side(own, old, root));
  }
}
