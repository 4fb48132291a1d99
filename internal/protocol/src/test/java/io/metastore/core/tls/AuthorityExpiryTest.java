package io.metastore.core.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.core.tls.CertificateRequest.Usage;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class AuthorityExpiryTest {
  private static final Path FILE = Path.of("ca.crt");

  private final KeyPair oldKey = CertifiedKey.newKey();
  private final CertifiedKey old = authority(oldKey, 1);
  private final CertifiedKey next = authority(CertifiedKey.newKey(), 100);

  private static CertifiedKey authority(KeyPair key, int days) {
    return CertifiedKey.selfSigned(
        key,
        CertificateRequest.of("ca", List.of(), Set.of(Usage.AUTHORITY), Duration.ofDays(days)));
  }

  private static void assertNamed(
      CertifiedKey expected, int inDays, CertifiedKey issuer, CertifiedKey... listed) {
    assertEquals(
        Map.of(FILE, expected.certificate().getNotAfter().toInstant()),
        AuthorityExpiry.of(
            FILE,
            Stream.of(listed).map(CertifiedKey::certificate).toList(),
            List.of(TestFiles.member(issuer, "own").certificate()),
            Instant.now().plus(Duration.ofDays(inDays))));
  }

  @Test
  void theFirstToExpireCountsUnlessItIsRenewed() {
    assertNamed(old, 0, next, next, old);
    CertifiedKey renewed = authority(oldKey, 50);
    assertNamed(renewed, 0, old, old, renewed);
  }

  @Test
  void anExpiredOneCountsWhileItIsNeeded() {
    assertNamed(next, 2, next, next, old);
    assertNamed(old, 2, old, next, old);
    assertNamed(old, 2, next, old);
  }
}
