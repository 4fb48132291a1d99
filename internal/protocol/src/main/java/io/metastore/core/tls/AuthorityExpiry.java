package io.metastore.core.tls;

import java.nio.file.Path;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds the trusted authority whose end an operator must know of. A file may have many that nobody
 * uses, so only those count that have issued a certificate of this process or of the other side.
 * Thread-safe.
 */
final class AuthorityExpiry {
  private final Path file;
  private final List<X509Certificate> listed;
  // By key, because a renewed authority keeps its key, and a new one often has the old name.
  private final Map<PublicKey, Instant> ends = new HashMap<>();
  private final Set<PublicKey> used = ConcurrentHashMap.newKeySet();
  private final Set<PublicKey> own;

  AuthorityExpiry(Path file, List<X509Certificate> listed, List<List<X509Certificate>> ownChains) {
    this.file = file;
    this.listed = List.copyOf(listed);
    for (X509Certificate authority : listed) {
      Instant end = authority.getNotAfter().toInstant();
      ends.merge(authority.getPublicKey(), end, (one, other) -> one.isAfter(other) ? one : other);
    }
    ownChains.forEach(this::noteUse);
    own = Set.copyOf(used);
  }

  /** Returns one for a side without a file of authorities. */
  static AuthorityExpiry none() {
    return new AuthorityExpiry(Path.of(""), List.of(), List.of());
  }

  /** Notes the first authority on the way from a certificate to its root. */
  void noteUse(List<X509Certificate> chain) {
    for (X509Certificate shown : chain) {
      List<X509Certificate> named = listed.stream().filter(one -> isNamed(one, shown)).toList();
      if (!named.isEmpty() && named.stream().allMatch(one -> used.contains(one.getPublicKey()))) {
        return; // spares most handshakes the check of a signature
      }
      for (X509Certificate authority : named) {
        if (authority.equals(shown) || AuthorityLimits.hasSigned(authority, shown)) {
          used.add(authority.getPublicKey());
          return;
        }
      }
    }
  }

  /** Takes over the uses from before a change of the files, because the connections stay open. */
  void inherit(AuthorityExpiry earlier) {
    earlier.used.stream().filter(ends::containsKey).forEach(used::add);
  }

  /**
   * Returns the earliest end of an authority in use, or else the end of the last one. One that has
   * expired counts only if it has issued a certificate of this process, or if none is left.
   *
   * @return the end by the file; empty if the file has no authority
   */
  Map<Path, Instant> next(Instant now) {
    if (ends.isEmpty()) {
      return Map.of();
    }
    return Map.of(
        file,
        ends.entrySet().stream()
            .filter(one -> used.contains(one.getKey()))
            .filter(one -> one.getValue().isAfter(now) || own.contains(one.getKey()))
            .map(Map.Entry::getValue)
            .min(Instant::compareTo)
            .orElseGet(() -> Collections.max(ends.values())));
  }

  private static boolean isNamed(X509Certificate authority, X509Certificate shown) {
    return authority.getSubjectX500Principal().equals(shown.getIssuerX500Principal())
        || authority.equals(shown);
  }
}
