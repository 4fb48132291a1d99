package io.metastore.core.tls;

import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Finds the trusted authority whose end an operator must know of. Stateless. */
final class AuthorityExpiry {
  private AuthorityExpiry() {}

  /**
   * Returns the earliest end among a file's authorities. Any of them may have issued the
   * certificate of a client. One that has expired counts only if none is left, or if it has issued
   * a certificate of this process. One that the file also has in a renewed form never counts.
   *
   * @return the end by the file; empty if the file has no authority
   */
  static Map<Path, Instant> of(
      Path file, List<X509Certificate> listed, List<X509Certificate> own, Instant now) {
    boolean noneLeft = listed.stream().noneMatch(one -> end(one).isAfter(now));
    return listed.stream()
        .filter(one -> listed.stream().noneMatch(other -> renews(other, one)))
        .filter(one -> noneLeft || end(one).isAfter(now) || hasIssued(one, own))
        .map(AuthorityExpiry::end)
        .min(Instant::compareTo)
        .map(end -> Map.of(file, end))
        .orElse(Map.of());
  }

  private static Instant end(X509Certificate certificate) {
    return certificate.getNotAfter().toInstant();
  }

  private static boolean renews(X509Certificate newer, X509Certificate older) {
    return end(newer).isAfter(end(older))
        && newer.getSubjectX500Principal().equals(older.getSubjectX500Principal())
        && newer.getPublicKey().equals(older.getPublicKey());
  }

  private static boolean hasIssued(X509Certificate authority, List<X509Certificate> certificates) {
    return certificates.stream().anyMatch(one -> hasIssued(authority, one));
  }

  /** A new authority often has the name of the old one, so the signature decides. */
  private static boolean hasIssued(X509Certificate authority, X509Certificate certificate) {
    try {
      certificate.verify(authority.getPublicKey());
      return true;
    } catch (GeneralSecurityException otherKey) {
      return false;
    }
  }
}
