package io.metastore.core.tls;

import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Check of the limits that Go applies to a certificate's authorities, and the JDK does not: the
 * extended key usage of each one, and the path length and validity of the trusted one. It also
 * applies all {@link NameConstraints}, and follows the JDK's check. One path within all limits is
 * enough, because an authority may have several certificates. For one check, on one thread.
 */
final class AuthorityLimits {
  /** Extended key usages. */
  enum Use {
    SERVER("serverAuth", "1.3.6.1.5.5.7.3.1"),
    CLIENT("clientAuth", "1.3.6.1.5.5.7.3.2");

    private static final String ANY = "2.5.29.37.0";

    private final String label;
    private final String identifier;

    Use(String label, String identifier) {
      this.label = label;
      this.identifier = identifier;
    }

    boolean isPermittedBy(X509Certificate certificate) throws CertificateException {
      List<String> uses = certificate.getExtendedKeyUsage();
      return uses == null || uses.contains(identifier) || uses.contains(ANY);
    }
  }

  /** Bounds the search in a chain that was made to have many paths. */
  private static final int SIGNATURES_MAX = 100;

  private final List<X509Certificate> shown;
  private final List<X509Certificate> trusted;
  private final List<Use> uses;
  private final @Nullable String commonHost;
  private int signatures;
  // Why the last complete path was refused.
  private @Nullable String exceeded;

  private AuthorityLimits(
      List<X509Certificate> shown,
      List<X509Certificate> trusted,
      List<Use> uses,
      @Nullable String commonHost) {
    this.commonHost = commonHost;
    this.shown = shown;
    this.trusted = trusted;
    this.uses = uses;
  }

  /**
   * Returns why a chain is refused, as the end of a sentence about its first certificate.
   *
   * @param commonHost a host for which a common name stands; null for none
   * @param unknown the answer if no path leads to one of the trusted authorities; null to accept
   *     the chain
   */
  static Optional<String> refusal(
      List<X509Certificate> shown,
      List<X509Certificate> trusted,
      List<Use> uses,
      @Nullable String commonHost,
      @Nullable String unknown)
      throws CertificateException {
    AuthorityLimits search = new AuthorityLimits(shown, trusted, uses, commonHost);
    if (search.completes(List.of(shown.getFirst()))) {
      return Optional.empty();
    }
    if (search.signatures > SIGNATURES_MAX) {
      return Optional.of("has too many authorities");
    }
    return Optional.ofNullable(search.exceeded != null ? search.exceeded : unknown);
  }

  /** Returns true if a path leads on to a trusted authority within all limits. */
  private boolean completes(List<X509Certificate> path) throws CertificateException {
    X509Certificate last = path.getLast();
    if (trusted.contains(last)) {
      exceeded = exceededIn(path);
      return exceeded == null;
    }
    Stream<X509Certificate> offered = shown.stream().filter(one -> one.getBasicConstraints() >= 0);
    List<X509Certificate> issuers =
        Stream.concat(trusted.stream(), offered)
            .filter(one -> one.getSubjectX500Principal().equals(last.getIssuerX500Principal()))
            .filter(one -> !path.contains(one))
            .toList();
    for (X509Certificate issuer : issuers) {
      List<X509Certificate> longer = new ArrayList<>(path);
      longer.add(issuer);
      if (++signatures <= SIGNATURES_MAX && hasSigned(issuer, last) && completes(longer)) {
        return true;
      }
    }
    return false;
  }

  private @Nullable String exceededIn(List<X509Certificate> path) throws CertificateException {
    for (int i = 0; i < path.size(); i++) {
      Optional<String> limit = limit(path.get(i), path.subList(0, i));
      if (limit.isPresent()) {
        return i == 0
            ? limit.get()
            : "is beyond the limits of its authority %s, which %s; get one from another authority"
                .formatted(path.get(i).getSubjectX500Principal().getName(), limit.get());
      }
    }
    return null;
  }

  /** Returns what a certificate forbids, for itself and for the certificates below it. */
  private Optional<String> limit(X509Certificate certificate, List<X509Certificate> below)
      throws CertificateException {
    try {
      certificate.checkValidity();
    } catch (CertificateException e) {
      return Optional.of("has expired or is not valid yet");
    }
    for (Use use : uses) {
      if (!use.isPermittedBy(certificate)) {
        return Optional.of("lacks the extended key usage " + use.label);
      }
    }
    int lengthMax = certificate.getBasicConstraints();
    if (lengthMax >= 0 && below.size() - 1 > lengthMax) {
      return Optional.of("allows only " + lengthMax + " authorities below it");
    }
    return NameConstraints.forbidden(certificate, below, commonHost)
        .map(name -> "may not issue for " + name);
  }

  /** Returns true if a certificate has the signature of an authority's key. */
  static boolean hasSigned(X509Certificate authority, X509Certificate certificate) {
    try {
      certificate.verify(authority.getPublicKey());
      return true;
    } catch (GeneralSecurityException otherKey) {
      return false;
    }
  }
}
